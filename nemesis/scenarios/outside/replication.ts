/** These scripts test how logs are compared and repaired, and how late messages are handled (Raft paper, 5.3 and 5.4.1). */

import { ANSWER_MS } from '../../../harness/contracts/outside-steps.ts'
import { ANY_CLIENT } from '../../../harness/contracts/script.ts'
import type { Step } from '../../../harness/contracts/steps.ts'
import * as steps from '../../../harness/contracts/steps.ts'
import { listed } from '../../../harness/core/listed.ts'
import { type BareMajority, cutAndSend, lead, likelyLeader, opening } from './leader.ts'
import { NEW, TAIL } from './markers.ts'
import { electionTimeout, growTail, holds, keeps, outOfReach, succeeds, warmClients } from './races.ts'
import { msSince, read, type Store, write } from './store.ts'

/** One node misses this many entries, so that a repair may begin several messages before the conflict. */
const MISSED = 150
const TAIL_ENTRIES = 20
/** The new leader appends a no-op, a read and two writes, so a tail of this length outgrows them with room to spare. */
const LONGER = 10
const ASK_MS = 200
const ROUNDS = 3
const WRITES = 4
const SENDING_MS = 15
/** Linux sends a lost segment again after 200 ms, and once more after 400 ms. */
const RESENT_MS = 700

export function* longerOlderLog(store: Store): Step<void> {
  const { leader: old, followers, others } = yield* opening(store)
  const [next = '', voter = ''] = [...followers, ...others]
  yield* store.fill([old, next], MISSED)
  yield* warmClients(store, old)
  yield* store.link()
  const cutNs = yield* steps.now()
  yield* growTail(store, old, TAIL_ENTRIES, TAIL)
  yield* store.link([next, voter])
  const isLonger = yield* holds(old, TAIL + LONGER - 1)
  yield* store.say(`${old} is cut off, and gets many writes that it cannot commit.`)
  store.note('write', yield* store.put(yield* store.commit([next, voter]), write(NEW)))
  store.mark([next, voter], 'holds')
  yield* store.say(`${next} is elected, and commits the write with ${voter}.`, ['write-acknowledged'])
  // While the voter hears its leader, it does not campaign. So the old leader gets to ask first.
  yield* store.link([next, voter], [old, voter])
  const endMs = 2.5 * (yield* msSince(cutNs))
  while ((yield* msSince(cutNs)) < endMs && !(yield* succeeds(old, read(), ASK_MS))) yield* steps.sleep(ASK_MS / 4)
  yield* store.link([old, voter])
  yield* store.commit([voter, old])
  // A follower may answer from its own state, but only the winner's state says whether the election was right.
  const pair = (yield* steps.knownLeader()).leader === old ? [old, voter] : [voter, old]
  const hasSurvived = yield* keeps(store, 'write-survives-longer-log', pair, [steps.SCRIPT_KEY], NEW)
  store.mark([old, voter], hasSurvived ? 'holds' : undefined)
  yield* store.say(`${old} meets ${voter} with its older log. Their leader has the write.`, [
    'write-survives-longer-log',
  ])
  if (!hasSurvived) return
  yield* store.link([old, next])
  const isReplaced = yield* keeps(store, 'tail-is-replaced', [old, next], [steps.SCRIPT_KEY], NEW)
  store.mark([old], isReplaced ? 'holds' : undefined)
  yield* store.say(`${old} is made the leader again, and has the write in place of its own entries.`, [
    'tail-is-replaced',
  ])
  if (isReplaced && !isLonger) throw outOfReach(`the files of ${old} do not show that its log was the longer one`)
}

export function* lateReplies(store: Store): Step<void> {
  if (store.abilities?.canDelay !== true) throw outOfReach('this host cannot delay packets')
  const timeoutMs = yield* electionTimeout(store)
  const roles = yield* opening(store)
  if (!(yield* survivesLateAppend(store, roles)) || !(yield* survivesOldLeader(store, roles))) return
  for (let round = 1; round <= ROUNDS; round++) {
    yield* store.link(store.members)
    // A leader may give up on a slow reply, so the delay shrinks from round to round.
    const { leader, keys, wasLate } = yield* cutBeforeReplies(store, Math.ceil(Math.min(300, timeoutMs / 3) / round))
    const rest = store.without(leader)
    yield* store.link(rest)
    if ((yield* keeps(store, 'write-survives-late-reply', rest, keys, NEW)) && !wasLate) continue
    return yield* store.say(
      `The leader ${leader} can no longer send, but takes more writes while slow replies still reach it. ` +
        `Then ${listed(rest)} elect a leader, which has every acknowledged write.`,
      ['write-survives-late-reply'],
    )
  }
  throw outOfReach(`in ${ROUNDS} rounds, no reply was seen to reach the leader after the cut`)
}

/** A short cut makes TCP hold an AppendEntries back. A leader with several connections overtakes it, and its kernel then delivers it. */
function* survivesLateAppend(store: Store, { leader, followers }: BareMajority): Step<boolean> {
  const rest = store.without(leader)
  yield* store.burst(leader, store.filler)
  yield* store.link()
  yield* steps.begin(leader, store.filler(), RESENT_MS, ANY_CLIENT)
  yield* steps.sleep(SENDING_MS)
  const pair = [leader, ...followers]
  const [sent = 0] = yield* cutAndSend(store, [pair], [{ node: leader, request: write(NEW), deadlineMs: ANSWER_MS }])
  // If the cut has deposed the leader, this race is lost, but the later ones can still be run.
  const isOk = (yield* steps.finish(sent)).type === 'ok'
  store.note('write', isOk ? sent : yield* store.put(yield* store.commit(pair), write(NEW)))
  yield* store.stop('pause', [leader])
  store.mark(pair, 'holds')
  const sentence = `After a short cut, the write is committed and ${leader} is paused. Its older messages may still arrive.`
  yield* store.say(sentence, ['write-acknowledged'])
  yield* steps.sleep(RESENT_MS)
  yield* store.link(rest)
  const hasSurvived = yield* keeps(store, 'write-survives-late-append', rest, [steps.SCRIPT_KEY], NEW)
  store.mark(rest, hasSurvived ? 'holds' : undefined)
  yield* store.say(`${listed(rest)} elect a leader, and it has the write.`, ['write-survives-late-append'])
  return hasSurvived
}

/** The paused leader resumes with writes waiting, and sends them to a follower of its successor. */
function* survivesOldLeader(store: Store, { leader, others }: BareMajority): Step<boolean> {
  const pair = [leader, ...others]
  yield* store.put(yield* store.commit(store.without(leader)), write(NEW, 'later'))
  yield* store.link(pair)
  for (let i = 0; i < WRITES; i++) yield* steps.begin(leader, store.filler(), RESENT_MS, ANY_CLIENT)
  yield* steps.sleep(SENDING_MS)
  yield* store.wake('resume', [leader])
  const hasSurvived = yield* keeps(store, 'write-survives-old-leader', pair, ['later'], NEW)
  const sentence = `They commit a later write. It survives when ${leader} resumes in its old term, and reaches only ${listed(others)}.`
  yield* store.say(sentence, ['write-survives-old-leader'])
  return hasSurvived
}

/** `keys` has the acknowledged writes. `wasLate` is true if one of them was acknowledged only after the cut. */
type Replies = { readonly leader: string; readonly keys: readonly string[]; readonly wasLate: boolean }

function* cutBeforeReplies(store: Store, delayMs: number): Step<Replies> {
  const guess = yield* likelyLeader(store)
  yield* warmClients(store, guess)
  yield* store.delay([guess], delayMs)
  const { leader, others } = yield* lead(store, guess)
  const open = new Map<string, number>()
  function* send(pauseMs: number): Step<void> {
    for (let i = 0; i < WRITES; i++) {
      const key = `late-${delayMs}-${open.size}`
      open.set(key, yield* steps.begin(leader, write(NEW, key), 4 * delayMs + 200, ANY_CLIENT))
      yield* steps.sleep(Math.ceil(pauseMs))
    }
  }
  yield* send(delayMs / 3)
  yield* steps.cut({ ...steps.onlyLinks(store.members, []), [leader]: others })
  yield* send(1)
  const waiting: string[] = []
  for (const [key, operation] of open) if ((yield* steps.peek(operation)) === undefined) waiting.push(key)
  const keys: string[] = []
  for (const [key, operation] of open) if ((yield* steps.finish(operation)).type === 'ok') keys.push(key)
  yield* store.delay([], 0)
  return { leader, keys, wasLate: keys.some((key) => waiting.includes(key)) }
}
