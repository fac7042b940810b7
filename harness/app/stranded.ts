/** A step ends when new inputs get results. Ordeal's next restart may then free what that step has stranded, and so hide it. */
import type { TriedStep } from '../core/results/service.ts'
import type { Feed } from './feed.ts'

export function strandedWarnings(feeds: readonly Feed[], steps: readonly Pick<TriedStep, 'name'>[]): readonly string[] {
  return steps.flatMap(({ name }, i) => {
    const count = feeds.reduce((sum, { ledger }) => sum + ledger.freedAfter(i), 0)
    if (count === 0) return []
    const inputs = count === 1 ? '1 input had its result' : `${count} inputs had their results`
    return (
      `${name === 'faults' ? 'The faults' : `The step ${name}`} stranded work: later inputs were handled, but ${inputs} only after ` +
      'ordeal had restarted the service or cut its connections. Check that the service also retries such work by itself.'
    )
  })
}
