/**
 * Uses the revisions in etcd's responses to prune the linearizability search. Otherwise it would try, at every point,
 * every subset of the writes that returned an error and may still have taken effect.
 */
import { ILLEGAL, type Operation } from 'porcupine-ts'
import { ETCD, type EtcdEntry, type EtcdRequest, type EtcdResponse, type EtcdStep, NOT_READ } from './etcd-model.ts'

type EtcdOperation = Operation<EtcdRequest, EtcdResponse>

/** Returns an answered operation, and one that began after it and has a lower revision. The operations are in order of call. */
export function revisionGoingBack<Each extends EtcdOperation>(
  operations: readonly Each[],
): readonly [Each, Each] | undefined {
  const answered = operations.filter(({ input, output }) => output !== undefined && input.type !== 'grant')
  const byReturn = answered.toSorted((a, b) => Number(a.return) - Number(b.return))
  const revisionOf = (operation: Each | undefined) => operation?.output?.revision ?? 0
  let highest: Each | undefined
  let ended = 0
  for (const operation of answered) {
    for (; Number(byReturn[ended]?.return) < operation.call; ended++)
      if (revisionOf(byReturn[ended]) > revisionOf(highest)) highest = byReturn[ended]
    if (highest !== undefined && revisionOf(operation) < revisionOf(highest)) return [highest, operation]
  }
  return undefined
}

/**
 * Gives one placeholder value to all failed puts whose values nobody read. No answer can tell them apart, and the
 * search tries only one of several equal operations. Real values are quoted, so none equals the placeholder.
 */
export function withUnreadValuesAlike(operations: readonly EtcdOperation[]): readonly EtcdOperation[] {
  const read = new Set(entriesShown(operations).map(({ value }) => value))
  const alike = (step: EtcdStep): EtcdStep =>
    step.type === 'put' && !read.has(step.value) ? { ...step, value: 'unread' } : step
  return operations.map((operation) => {
    const { input, output } = operation
    if (output !== undefined || input.type !== 'txn') return operation
    return { ...operation, input: { ...input, success: input.success.map(alike), failure: input.failure.map(alike) } }
  })
}

function entriesShown(operations: readonly EtcdOperation[]): readonly EtcdEntry[] {
  return operations.flatMap(({ output }) => output?.results.flatMap(({ entries }) => entries) ?? [])
}

/** Returns an etcd model in which a write that returned an error may take effect only at a revision that fits the other responses. */
export function etcdAnswering(operations: readonly EtcdOperation[]): typeof ETCD {
  const shown = entriesShown(operations)
  const shownAt = new Map<number, EtcdEntry>()
  for (const entry of shown)
    if (entry.value !== NOT_READ || !shownAt.has(entry.revision)) shownAt.set(entry.revision, entry)
  const nameOf = ({ key, value }: Pick<EtcdEntry, 'key' | 'value'>) => `${value} ${key}`
  const revisionOf = new Map(shown.map((entry) => [nameOf(entry), entry.revision]))
  const puts = operations.flatMap(({ input }) => (input.type === 'txn' ? [...input.success, ...input.failure] : []))
  const tries = Map.groupBy(
    puts.filter((step) => step.type === 'put'),
    nameOf,
  )
  const taken = new Set(operations.filter(hasWritten).map(({ output }) => output?.revision))
  return {
    ...ETCD,
    step(state, request, response) {
      const next = ETCD.step(state, request, response)
      if (next === ILLEGAL || response !== undefined || next === state) return next
      // A failed lease grant whose id nobody learned, or a failed revocation that deleted nothing, cannot explain any response.
      if (next.revision === state.revision) return request.type === 'grant' && request.lease !== '0' ? next : ILLEGAL
      const written = next.entries.filter(({ revision }) => revision === next.revision)
      const due = shownAt.get(next.revision)
      const isElsewhere = written
        .map(nameOf)
        .some((name) => tries.get(name)?.length === 1 && (revisionOf.get(name) ?? next.revision) !== next.revision)
      const isDue = ({ key, value }: EtcdEntry) => key === due?.key && (due.value === NOT_READ || value === due.value)
      return taken.has(next.revision) || isElsewhere || (due !== undefined && !written.some(isDue)) ? ILLEGAL : next
    },
  }
}

/** Returns true if the response proves that this operation wrote, and so created the revision in the response. */
function hasWritten({ input, output }: EtcdOperation): boolean {
  if (input.type !== 'txn' || output === undefined) return false
  const steps = output.hasFailed ? input.failure : input.success
  return (
    steps.some((step) => step.type === 'put' && step.lease === undefined) ||
    output.results.some(({ deleted }) => deleted > 0)
  )
}
