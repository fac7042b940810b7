/** Puts what a script waits for into words, for the reason why an attempt did not reach its situation. */
import { listed } from '../core/listed.ts'
import type { MessagePattern } from '../core/raft/message.ts'
import type { Condition } from './script.ts'

/**
 * Returns the words that follow "waited for".
 * @example
 * conditionText({ is: 'ready', nodes: ['n1', 'n2'] }) // 'n1 and n2 to serve'
 */
export function conditionText(condition: Condition): string {
  switch (condition.is) {
    case 'leader':
      return `a leader among ${condition.among.join(', ')} in a term above ${condition.termAbove}`
    case 'messages':
      return listed(condition.all.map(patternText))
    case 'ready':
      return `${listed(condition.nodes)} to serve`
    case 'caught-up':
      return `${listed(condition.nodes)} to apply the same index, ${condition.indexAtLeast} or later`
  }
}

function patternText({
  type,
  from,
  to,
  termAtLeast,
  termAtMost,
  indexAtLeast,
  commitAtLeast,
  ...more
}: MessagePattern): string {
  const parts = [
    `${more.reject ? 'a rejecting' : 'a'} message '${type}'`,
    from && `from ${listed(from, 'or')}`,
    to && `to ${listed(to, 'or')}`,
    termAtLeast !== undefined && `in term ${termAtLeast} or later`,
    termAtMost !== undefined && `in term ${termAtMost} or earlier`,
    indexAtLeast !== undefined && `at index ${indexAtLeast} or later`,
    commitAtLeast !== undefined && `with a commit index of at least ${commitAtLeast}`,
    more.withEntries && 'with entries',
    more.fates && `that is ${listed(more.fates, 'or')}`,
  ]
  return parts.filter(Boolean).join(' ')
}
