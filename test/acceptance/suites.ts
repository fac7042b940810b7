/**
 * All acceptance cases, by suite and name. A case is a function that receives an empty folder and returns `{ figures, met }`,
 * where `met` is true if the figures reach the case's target.
 */

import { CASES as aimed } from './aimed.ts'
import { CASES as allFaults } from './all-faults/cases.ts'
import { CASES as ciSuites } from './ci-suites/cases.ts'
import { SIDE_BY_SIDE_CASES } from './ci-suites/side-by-side.ts'
import { CASES as clockHelper } from './clock-helper/cases.ts'
import { CASES as clockSkew } from './clock-skew.ts'
import { CASES as closing } from './closing.ts'
import { CASES as composeFiles } from './compose-files/cases.ts'
import { CASES as composeProject } from './compose-project.ts'
import { CASES as consul } from './consul.ts'
import { CASES as coordination } from './coordination.ts'
import { CASES as currentHost } from './current-host/cases.ts'
import { CASES as defaults } from './defaults.ts'
import { CASES as eachFamily } from './each-family.ts'
import { CASES as elections } from './elections.ts'
import { CASES as etcdBugs } from './etcd-bugs.ts'
import { CASES as etcdMembers } from './etcd-members.ts'
import { CASES as etcdTransactions } from './etcd-transactions.ts'
import { CASES as eventbridge } from './eventbridge.ts'
import { CASES as everyEngine } from './every-engine.ts'
import { CASES as everySetting } from './every-setting.ts'
import { CASES as failovers } from './failovers/cases.ts'
import { CASES as falseGreens } from './false-greens.ts'
import { CASES as firstStart } from './first-start.ts'
import { CASES as heldLines } from './held-lines/cases.ts'
import { CASES as installation } from './installation.ts'
import { CASES as isolation } from './isolation/cases.ts'
import { CASES as kafka } from './kafka/cases.ts'
import { CASES as laptop } from './laptop/cases.ts'
import { CASES as largeRuns } from './large-runs/cases.ts'
import { CASES as linkFaults } from './link-faults/cases.ts'
import { CASES as mishaps } from './mishaps.ts'
import { CASES as otherMachines } from './other-machines/cases.ts'
import { CASES as outages } from './outages/cases.ts'
import { CASES as ownConfiguration } from './own-configuration.ts'
import { CASES as ownRaft } from './own-raft/cases.ts'
import { CASES as planTiming } from './plan-timing.ts'
import { CASES as porcupine } from './porcupine/cases.ts'
import { CASES as powerLoss } from './power-loss/cases.ts'
import { CASES as sweeps } from './power-loss/sweeps.ts'
import { CASES as rabbitmq } from './rabbitmq/cases.ts'
import { CASES as raftGuarantees } from './raft-guarantees/cases.ts'
import { CASES as readme } from './readme.ts'
import { CASES as registerRuns } from './register-runs.ts'
import { CASES as reportPages } from './report-pages/cases.ts'
import { CASES as searchSpeed } from './search-speed/cases.ts'
import { CASES as sharedHost } from './shared-host/cases.ts'
import { CASES as shop } from './shop.ts'
import { CASES as shrink } from './shrink.ts'
import { CASES as simulator } from './simulator/cases.ts'
import { CASES as sql } from './sql.ts'
import { CASES as vendorImages } from './vendor-images/cases.ts'
import { CASES as wallClocks } from './wall-clocks/cases.ts'
import { CASES as watches } from './watches.ts'
import { CASES as writtenPlans } from './written-plans.ts'

export const SUITES = {
  aimed,
  'all-faults': allFaults,
  'ci-suites': { ...ciSuites, ...SIDE_BY_SIDE_CASES },
  'compose-files': composeFiles,
  'clock-skew': clockSkew,
  closing,
  'compose-project': composeProject,
  configuration: ownConfiguration,
  consul,
  coordination,
  'current-host': currentHost,
  defaults,
  'each-family': eachFamily,
  elections,
  'etcd-bugs': etcdBugs,
  'etcd-members': etcdMembers,
  'etcd-transactions': etcdTransactions,
  eventbridge,
  engines: everyEngine,
  'every-setting': everySetting,
  failovers,
  'false-greens': falseGreens,
  'first-start': firstStart,
  'held-lines': heldLines,
  'other-machines': otherMachines,
  installation,
  isolation,
  kafka,
  laptop,
  'large-runs': largeRuns,
  'link-faults': linkFaults,
  outages,
  mishaps,
  'own-raft': ownRaft,
  plans: { ...planTiming, ...writtenPlans, ...shrink },
  porcupine,
  'power-loss': powerLoss,
  sweeps,
  rabbitmq,
  'raft-guarantees': raftGuarantees,
  readme,
  'register-runs': registerRuns,
  reports: reportPages,
  'search-speed': searchSpeed,
  'shared-host': sharedHost,
  shop,
  simulator,
  sql,
  'vendor-images': vendorImages,
  'wall-clocks': wallClocks,
  'clock-helper': clockHelper,
  watches,
}
