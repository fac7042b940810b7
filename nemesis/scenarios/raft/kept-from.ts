/** Message rules that withhold log entries from nodes. */
import type { MessageRule } from '../../../harness/core/faults/message-rule.ts'

/**
 * Returns a rule that removes all entries after `afterIndex` from the appends that `from` sends to the nodes in `to`.
 */
export function keepFrom(from: string, to: readonly string[], afterIndex: number): MessageRule {
  return { from: [from], to, types: ['append'], action: { do: 'cut', afterIndex } }
}

/**
 * Restricts a rule to messages of this term or earlier. The rule can then stay in force after the sender dies, to catch
 * its messages that are still in flight, without affecting later terms.
 */
export function upToTerm(termAtMost: number, rule: MessageRule): MessageRule {
  return { ...rule, when: { ...rule.when, termAtMost } }
}
