/**
 * Writes and reads the folder of a case. Besides the files of any run, it holds the case, its result, and the
 * fingerprints of its events.
 */

import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { CaseParts } from '../../campaign/case-parts.ts'
import { recordOf, scenarioOf } from '../../campaign/case-record.ts'
import { decodePrints, EventPrints, encodePrints } from '../../campaign/event-prints.ts'
import { recordInside } from '../../campaign/record-inside.ts'
import type { StoredRunOfCase } from '../../campaign/replay-case.ts'
import { runCase } from '../../campaign/run-case.ts'
import { withoutTurns } from '../../campaign/turns.ts'
import { declaredBy } from '../../contracts/declared-by.ts'
import { type Case, parseCase } from '../../core/case.ts'
import { UsageError } from '../../core/errors.ts'
import type { Json } from '../../core/json.ts'
import { nodeNames } from '../../core/node-names.ts'
import { quoted } from '../../core/replay-command.ts'
import type { CaseResult } from '../../core/results/case-result.ts'
import { keepSigned } from '../../plugins/signature.ts'
import { withInside } from '../../run/judge/judge.ts'
import { storeFailures } from '../../run/store/failures.ts'
import { readParsed } from '../../run/store/reader.ts'
import { HISTORY_FILE, RunStore, SCHEDULE_FILE } from '../../run/store/store.ts'
import { refuseUnknownKnobs } from '../../runtime/sim/options.ts'
import { RoleRecorder } from '../../trace/role-recorder.ts'
import { displayPath } from '../display-path.ts'
import { type FinishedRun, withRecheck } from '../finished-run.ts'
import { ownVersions } from '../version.ts'

const CASE_FILE = 'case.json'
const RESULT_FILE = 'result.json'
const PRINTS_FILE = 'event-prints.txt'

/** Runs the case again, and writes all its files except the reports into a new folder below `out`. */
export function keepCase(planned: Case, parts: CaseParts, out: string, name: string): FinishedRun {
  const startedAt = new Date()
  const prints = new EventPrints()
  const roles = parts.system.raft && new RoleRecorder(parts.system.raft, nodeNames(planned.nodes))
  const run = runCase(planned, {
    ...parts,
    ...(roles && { observe: roles }),
    onEvent: (cluster) => prints.note(cluster),
  })
  const store = RunStore.create(out, scenarioOf(planned, name), startedAt)
  try {
    for (const op of run.history.ops()) store.append(op)
    store.writeJson(CASE_FILE, withoutTurns(planned, run.history) as unknown as Json)
    store.writeJson(SCHEDULE_FILE, planned.faults as unknown as Json)
    store.writeJson(RESULT_FILE, run.result as unknown as Json)
    store.writeText(PRINTS_FILE, encodePrints(prints.all))
    storeFailures(store, run.cluster.failures())
    keepSigned(store, { plugins: [] })
  } finally {
    store.close()
  }
  const circumstances = {
    versions: { ...ownVersions(), ...run.cluster.versions },
    startedAt: startedAt.toISOString(),
    replay: `ordeal replay ${quoted(displayPath(store.directory))}`,
  }
  const record = recordOf(planned, name, run, circumstances)
  const inside = record.verdict === 'invalid' ? recordInside(planned, run, record, parts) : undefined
  const whole = {
    ...withRecheck({ ...record, declared: declaredBy(parts, planned) }, run.history),
    ...(roles && { nodeRoles: roles.finish(run.cluster.startUs, record.durationNs) }),
  }
  return { directory: store.directory, history: run.history, record: inside ? withInside(whole, inside) : whole }
}

/** Returns true if the folder holds a stored case. */
export function isCaseRun(directory: string): boolean {
  return existsSync(join(directory, CASE_FILE))
}

function wholeCase(json: unknown): Case {
  const planned = parseCase(json)
  const { nodes, settings, seed, world } = planned
  refuseUnknownKnobs({ nodes, settings, seed, ...world })
  return planned
}

/**
 * Reads a stored campaign case with its result and history. Throws UsageError NOT_A_CASE or CASE_FORMAT, or
 * UNKNOWN_OPTION if the case has an unknown simulator parameter.
 */
export function readCaseRun(directory: string): StoredRunOfCase {
  if (!isCaseRun(directory)) {
    throw new UsageError('NOT_A_CASE', `${directory} is not the folder of a case: it has no ${CASE_FILE}`, {
      hint: 'Give a folder that `ordeal explore` or `ordeal shrink` wrote, such as runs/latest.',
      facts: { directory },
    })
  }
  const text = (file: string) => readFileSync(join(directory, file), 'utf8')
  return {
    planned: readParsed(join(directory, CASE_FILE), wholeCase),
    result: JSON.parse(text(RESULT_FILE)) as CaseResult,
    prints: decodePrints(text(PRINTS_FILE)),
    historyText: text(HISTORY_FILE),
  }
}
