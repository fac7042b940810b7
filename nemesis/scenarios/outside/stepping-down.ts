/**
 * Deposes a leader while its client waits, and lets the next leader commit the write (Raft paper, 5.4.2). A leader without CheckQuorum
 * steps down only when it hears a later term. The other forms kill it before that, and so never see what it tells its client then.
 */
import { ANY_CLIENT, NotReached } from '../../../harness/contracts/script.ts'
import type { Step } from '../../../harness/contracts/steps.ts'
import * as steps from '../../../harness/contracts/steps.ts'
import { listed } from '../../../harness/core/listed.ts'
import { opening } from './leader.ts'
import { NEW } from './markers.ts'
import { electionTimeout, holds } from './races.ts'
import { msSince, STEP_TIMEOUT_MS, type Store, write } from './store.ts'

const SENDING_MS = 100
/** An isolated follower has campaigned after this many of the shortest election timeouts. */
const CAMPAIGN_TIMEOUTS = 3
const POLL_MS = 50

export function* leaderStepsDown(store: Store): Step<void> {
  const campaignMs = CAMPAIGN_TIMEOUTS * (yield* electionTimeout(store))
  const { leader, followers, others } = yield* opening(store)
  const follower = followers[0] as string
  const [written = 0] = yield* steps.cutAndBegin({ ...steps.onlyLinks(store.members, []), [follower]: others }, [
    { node: leader, request: write(NEW), deadlineMs: STEP_TIMEOUT_MS, client: ANY_CLIENT },
  ])
  store.note('write', written, false)
  yield* steps.sleep(SENDING_MS)
  yield* store.link()
  store.mark([leader, follower], undefined)
  if ((yield* steps.peek(written))?.type === 'ok')
    throw new NotReached(`${leader} acknowledged the write before it could be deposed`)
  yield* store.say(`${leader} gets a write when no reply can reach it any more. Then all nodes are isolated.`)

  // A leader that awaits an earlier reply may not send the write. Then only it can win, once the follower's term has deposed it.
  const isPassedOn = yield* holds(follower, NEW)
  const voters = isPassedOn ? store.without(leader) : [leader, follower]
  if (!isPassedOn) yield* steps.sleep(campaignMs)
  yield* store.link(voters)
  yield* store.commit(voters)
  if ((yield* store.get('write-committed-later', voters)) !== NEW)
    throw new NotReached('the next leader did not commit the write, which no client was promised')
  store.mark(voters, 'holds')
  yield* store.say(`${listed(voters)} are linked, and commit the write.`, ['write-committed-later'])

  // This pair can commit only once the old leader has learnt of the later term.
  const pair = [follower, leader]
  yield* store.link(pair)
  yield* store.commit(pair)
  const committedNs = yield* steps.now()
  while ((yield* steps.peek(written)) === undefined && (yield* msSince(committedNs)) < campaignMs)
    yield* steps.sleep(POLL_MS)
  if (!isPassedOn && (yield* steps.peek(written))?.type !== 'fail')
    throw new NotReached(`nothing shows that ${leader} stepped down, because the write was not found at ${follower}`)
  store.show('write')
  yield* store.say(`${leader} is part of a majority again. Its client must not have reported the write as failed.`, [
    'failure-is-final',
  ])
}
