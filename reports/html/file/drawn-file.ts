/**
 * Joins the result of a check with the operations of its file, for the page. A file's times have
 * no known unit and may be absent, so events have positions instead, which only order them, and are named by their lines.
 */
import type { CheckedFile, LegalOrder, ShownAnomaly } from '../../checked-file.ts'
import { type DamageLabel, damageLabel } from '../../damage.ts'
import { asSentence } from '../../format.ts'

export type DrawnOperation = {
  /** The name by which the check's result refers to this operation. */
  readonly name: string
  /** The place in the file, such as 'lines 7 to 9'. */
  readonly place: string
  readonly process: string | undefined
  readonly key: string | undefined
  /** The keys that the operation touches: `key`, or those in the statements of a transaction. */
  readonly keys: readonly string[]
  readonly asked: string
  readonly result: string
  readonly outcome: 'ok' | 'fail' | 'info'
  readonly call: number
  /** The completion's rank in the order of the file's events, or undefined if the operation never completed. */
  readonly end: number | undefined
  /** The line of each event, such as '7', or '7:35' with the column if events share the line. */
  readonly lines: readonly [invoked: string, completed?: string]
}

/** An operation of the nemesis. */
export type FileFault = {
  readonly f: string
  readonly value: string
  readonly line: number
  readonly at: number
  /** This is set if the operation's name says that it ends a fault. */
  readonly isEnding: boolean
  readonly endedBy?: Pick<FileFault, 'f' | 'line' | 'at'>
}

/** `operations` is empty if the witness cannot be drawn. */
export type FileFinding = Omit<ShownAnomaly, 'operations' | 'misfit'> & {
  readonly title: string
  readonly operations: readonly DrawnOperation[]
  readonly misfit: DrawnOperation | undefined
}

/** The linearization that the checker found for one key's operations, or its longest legal prefix. */
export type FileOrder = LegalOrder<DrawnOperation>

/** The contents of a file of Jepsen's operations, in order of invocation. */
export type FileContents = {
  readonly operations: readonly DrawnOperation[]
  readonly faults: readonly FileFault[]
  /** This is false if the file does not say when all operations began. Such a file gets no timeline. */
  readonly hasRealTime: boolean
}

export type FileDamage = DamageLabel & { readonly operations: readonly DrawnOperation[] }

export type DrawnFile = Omit<CheckedFile, 'findings' | 'orders'> & {
  readonly findings: readonly FileFinding[]
  readonly contents: FileContents | undefined
  readonly orders: readonly FileOrder[]
  readonly damages: readonly FileDamage[]
}

/** `read` is the contents of the file, or a note on why they are missing. */
export function drawnFile(result: CheckedFile, read: FileContents | string | undefined): DrawnFile {
  const contents = typeof read === 'string' ? undefined : read
  const byName = new Map<string | undefined, DrawnOperation>(contents?.operations.map((each) => [each.name, each]))
  // An anomaly may list an operation twice, because the checker splits a queue's drain into several operations of the same name.
  const named = (names: readonly string[]) => [...new Set(names)].flatMap((name) => byName.get(name) ?? [])
  const findings = result.findings.map(({ transactions, ...finding }): FileFinding => {
    const all = transactions?.all.map((each) => ({
      ...each,
      facts: each.facts.concat(byName.get(each.name)?.place ?? []),
    }))
    return {
      title: finding.name,
      ...finding,
      sentence: asSentence(finding.sentence),
      operations: named(finding.operations),
      misfit: byName.get(finding.misfit),
      ...(transactions && all && { transactions: { ...transactions, all } }),
    }
  })
  const orders = ((contents && result.orders?.()) ?? []).flatMap(({ failed, ...order }): readonly FileOrder[] => {
    const [operations, operation] = [named(order.operations), byName.get(failed?.operation)]
    if (failed === undefined && result.reading === 'keyed')
      return [...Map.groupBy(operations, ({ keys }) => keys[0]).values()].map((ofKey) => ({ operations: ofKey }))
    return [{ ...order, operations, failed: failed && operation && { ...failed, operation } }]
  })
  const { totals } = result
  const damages = (result.damaged?.() ?? []).flatMap(([kind, names]) => {
    const operations = named(names)
    if (!totals?.[kind]?.count || operations.length === 0) return []
    return { ...damageLabel(totals, kind, operations.length), operations }
  })
  const notes = [result.notes, result.choice ?? [], typeof read === 'string' ? read : []].flat()
  if (contents?.hasRealTime === false)
    notes.push('The file does not say when all of its operations began, so there is no timeline.')
  return { ...result, findings, contents, orders, damages, notes }
}
