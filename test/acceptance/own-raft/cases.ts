/** The forms from outside must hold on correct stores, catch planted mistakes, and find the bugs of three Raft libraries. */

import { isRetried } from '../../../harness/core/results/script-record.ts'
import { prepareAttempts } from '../../../harness/execute/guarantees/prepare-attempts.ts'
import { simulateTry } from '../../../harness/execute/guarantees/simulated-attempt.ts'
import { recordOf } from '../../../harness/run/attempt/judge-attempt.ts'
import { besideBusyLoops } from '../support/busy-loops.ts'
import { anomalyNames, recorded } from '../support/records.ts'
import { EXAMPLE_STORE_CASES } from './example-store.ts'
import { HAND_WRITTEN_CASES } from './hand-written.ts'
import { MISTAKE_CASES } from './mistakes.ts'
import { figuresOf, guarantees, STORES, storeArgs, summaryOf, TWO_GUARANTEES } from './stores.ts'

const FROM_OUTSIDE = '--by outside --power-loss'
const DEPOSED_LEADER = 'committed-write-survives:deposed-leader-reads'
const SEEDS = 1_000

const allHold = ({ attempts, held }) => attempts > 0 && held === attempts
const isClean = (figures) => allHold(figures) && figures.reached >= 0.9 * figures.tries
const isConfirmedByLogs = (figures) => isClean(figures) && figures.logsAgree > 0 && figures.logsContradict === 0

/** Returns three cases that each run `ordeal guarantees` once. The last case runs beside two busy loops. */
function threeTimes(name, systemArgs, isMet) {
  const caseOf = (around) => async (out) => {
    const args = `${systemArgs()} ${FROM_OUTSIDE} --jobs 1`
    const figures = await around(() => guarantees(args, out))
    return { figures, met: isMet(figures) }
  }
  const quiet = caseOf((work) => work())
  return { [`${name}-1`]: quiet, [`${name}-2`]: quiet, [`${name}-busy`]: caseOf(besideBusyLoops) }
}

function simulatedTries(prepared, attempt = 1) {
  const record = recordOf(simulateTry({ ...prepared, spec: { ...prepared.spec, attempt } }))
  return [summaryOf(record), ...(isRetried(record, attempt) ? simulatedTries(prepared, attempt + 1) : [])]
}

/** The command prints only counts for a simulated form, which would hide a try that the logs contradict. */
function simulated() {
  const plans = Array.from({ length: SEEDS }, (_, i) =>
    prepareAttempts([], { system: 'raft-kv', by: 'outside' }, i + 1),
  )
  const attempts = plans.flat().flatMap((prepared) => {
    const tries = simulatedTries(prepared)
    return prepared.spec.isOptional && tries.at(-1).verdict === 'unknown' ? [] : [tries]
  })
  const figures = { seeds: SEEDS, ...figuresOf(attempts) }
  return { figures, met: isConfirmedByLogs(figures) }
}

/** No form may be violated, except one that forces a known bug of the system. */
const surveys = (system, formOfBug) => (out) => {
  const figures = guarantees(`--system ${system} --by outside`, out)
  const isExpected = ({ form, verdict }) => verdict !== 'invalid' || form === formOfBug
  return { figures, met: figures.held > 0 && figures.notHeld.every(isExpected) }
}

/** An attempt must refute the fact, and the control must hold. Only a race needs several attempts. */
const findsBug =
  ({ store, snapshots, args, fact, bug, control, repeat = 1 }) =>
  (out) => {
    const command = `${args} ${storeArgs(store, snapshots)} --stop-on-violation`
    const figures = {
      bug: guarantees(`${command} --set ${bug} --repeat ${repeat}`, out),
      control: guarantees(`${command} --set ${control}`, out),
    }
    return { figures, met: figures.bug.notHeld.some((each) => each.fact === fact) && allHold(figures.control) }
  }

function droppedJournal(out) {
  const command = `run ${storeArgs('pysyncobj')} --nemesis ${STORES}/pysyncobj/kill-after-snapshot.yaml`
  const [bug, control] = ['none', 'journal'].map((fix) => {
    const { record, seconds } = recorded(`${command} --set fix=${fix}`, out)
    return { verdict: record.verdict, anomalies: anomalyNames(record), seconds }
  })
  return { figures: { bug, control }, met: bug.verdict === 'invalid' && control.verdict === 'valid' }
}

export const CASES = {
  ...MISTAKE_CASES,
  ...EXAMPLE_STORE_CASES,
  ...HAND_WRITTEN_CASES,
  ...threeTimes('outside-hashicorp', () => `${TWO_GUARANTEES} ${storeArgs('hashicorp')}`, isClean),
  ...threeTimes('outside-etcd', () => '--system etcd', isConfirmedByLogs),
  'outside-raft-kv': simulated,
  'outside-consul': surveys('consul', DEPOSED_LEADER),
  'outside-zookeeper': surveys('zookeeper'),
  'finding-hashicorp': findsBug({
    store: 'hashicorp',
    args: DEPOSED_LEADER,
    fact: 'deposed-leader-is-silent',
    bug: 'reads=verify',
    control: 'reads=log',
    repeat: 15,
  }),
  'finding-pysyncobj-rollback': findsBug({
    store: 'pysyncobj',
    args: 'uncommitted-write-rolled-back:far-behind --set ballast=1000',
    fact: 'answer-is-true',
    bug: 'fix=none',
    control: 'fix=commit-index',
  }),
  'finding-seaweedfs': findsBug({
    store: 'seaweedfs',
    snapshots: 'default',
    args: 'uncommitted-write-rolled-back:then-restart',
    fact: 'later-write-survives',
    bug: 'fix=none',
    control: 'fix=offsets',
    repeat: 3,
  }),
  'finding-pysyncobj-journal': droppedJournal,
}
