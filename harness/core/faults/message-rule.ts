/**
 * Message rules are data that decide what happens to messages between nodes. They apply to simulated messages and to a
 * real system's frames alike, so that one script runs on both. The first matching rule decides, and a message that
 * matches no rule passes.
 */
import type { MessageType, RaftMessage } from '../raft/message.ts'

/**
 * The actions that a rule can take on a message:
 * - drop: the message is lost, which Raft must tolerate.
 * - delay: the message arrives `ms` later, and others may overtake it.
 * - hold: the message waits until no rule holds it any more. Held messages of one link then arrive in order.
 * - cut: the entries after `afterIndex` are removed, and the commit index is capped there. A shorter AppendEntries is
 *   still valid, so this reaches only states that Raft allows.
 */
export type MessageAction =
  | { readonly do: 'pass' }
  | { readonly do: 'drop' }
  | { readonly do: 'delay'; readonly ms: number }
  | { readonly do: 'hold' }
  | { readonly do: 'cut'; readonly afterIndex: number }

/**
 * A rule applies its action to the messages that meet all its conditions. An omitted condition matches every message.
 */
export type MessageRule = {
  readonly from?: readonly string[]
  readonly to?: readonly string[]
  /**
   * The message types to match. `connect` stands for a new connection between real nodes. Only a rule that lists
   * `connect` matches a connection, and only `drop` affects it.
   */
  readonly types?: readonly (MessageType | 'connect')[]
  /** If set, the rule matches only messages sent from now on, not those that earlier rules are holding. */
  readonly fromNow?: true
  readonly when?: {
    readonly commitAtLeast?: number
    readonly termAtLeast?: number
    readonly termAtMost?: number
    /**
     * The rule matches only messages whose last log entry has at least this index. For a message without entries, its
     * `index` field is compared.
     */
    readonly lastIndexAtLeast?: number
  }
  readonly action: MessageAction
}

/** The action chosen for a message. `rule` is the position of the matching rule, and is absent if no rule matched. */
export type Decision = { readonly action: MessageAction; readonly rule?: number }

const PASS: MessageAction = { do: 'pass' }

export function decide(rules: readonly MessageRule[], message: RaftMessage): Decision {
  const rule = rules.findIndex((candidate) => ruleMatches(candidate, message))
  const found = rules[rule]
  return found === undefined ? { action: PASS } : { action: found.action, rule }
}

/**
 * Returns the rules without those marked `fromNow`. When new rules are set, only these decide about the messages that
 * are already being held.
 */
export function rulesForHeld(rules: readonly MessageRule[]): readonly MessageRule[] {
  return rules.filter(({ fromNow }) => fromNow !== true)
}

export function dropsConnection(rules: readonly MessageRule[], dialler: string, receiver: string): boolean {
  const rule = rules.find(
    ({ from = [dialler], to = [receiver], types = [] }) =>
      types.includes('connect') && from.includes(dialler) && to.includes(receiver),
  )
  return rule?.action.do === 'drop'
}

function ruleMatches({ from, to, types, when = {} }: MessageRule, message: RaftMessage): boolean {
  return (
    (from === undefined || from.includes(message.from)) &&
    (to === undefined || to.includes(message.to)) &&
    (types === undefined || types.includes(message.type)) &&
    message.commit >= (when.commitAtLeast ?? 0) &&
    message.term >= (when.termAtLeast ?? 0) &&
    message.term <= (when.termAtMost ?? Number.MAX_SAFE_INTEGER) &&
    lastIndexOf(message) >= (when.lastIndexAtLeast ?? 0)
  )
}

function lastIndexOf({ index, entries }: RaftMessage): number {
  return entries.at(-1)?.index ?? index
}

/**
 * Returns rules under which only `candidates` can win an election. The other nodes' vote requests are dropped, but
 * their votes still pass.
 */
export function onlyMayCampaign(candidates: readonly string[], nodes: readonly string[]): readonly MessageRule[] {
  const others = nodes.filter((node) => !candidates.includes(node))
  return others.length === 0 ? [] : [{ from: others, types: ['pre-vote', 'vote'], action: { do: 'drop' } }]
}
