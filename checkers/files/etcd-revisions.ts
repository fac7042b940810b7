/**
 * Uses the revisions in etcd's answers to spare the search its work. Without them, every set of failed writes would be
 * tried at every point.
 */
import { ILLEGAL, type Operation } from 'porcupine-ts'
import { type Entry, ETCD, type EtcdRequest, type EtcdResponse } from './etcd-model.ts'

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

/** Returns the model, narrowed so that a failed write takes only a revision at which no answer contradicts it. */
export function etcdAnswering(operations: readonly EtcdOperation[]): typeof ETCD {
  const shown = operations.flatMap(({ output }) => output?.results.flatMap(({ entries }) => entries) ?? [])
  const shownAt = new Map(shown.map((entry) => [entry.revision, entry]))
  const nameOf = ({ key, value }: Pick<Entry, 'key' | 'value'>) => `${value} ${key}`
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
      if (next === ILLEGAL || response !== undefined || next.revision === state.revision) return next
      const written = next.entries.filter(({ revision }) => revision === next.revision).map(nameOf)
      const due = shownAt.get(next.revision)
      const isElsewhere = written.some(
        (name) => tries.get(name)?.length === 1 && (revisionOf.get(name) ?? next.revision) !== next.revision,
      )
      return taken.has(next.revision) || isElsewhere || (due !== undefined && !written.includes(nameOf(due)))
        ? ILLEGAL
        : next
    },
  }
}

/** Returns true if the answer shows that the operation made the revision that it names. */
function hasWritten({ input, output }: EtcdOperation): boolean {
  if (input.type !== 'txn' || output === undefined) return false
  const steps = output.hasFailed ? input.failure : input.success
  return (
    steps.some((step) => step.type === 'put' && step.lease === undefined) ||
    output.results.some(({ deleted }) => deleted > 0)
  )
}
