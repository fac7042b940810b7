/** Saves logs as a run does, and reads them for crashes. The files in logs/ are the output of real programs and servers. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { CrashWatch } from '../../../../harness/run/servers/crash-watch.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'

export const LOGS = join(import.meta.dirname, 'logs')
export const ZERO_AT = '2027-01-01T00:00:00.000Z'

/** Returns the log without the engine's timestamps. */
export const sample = (name) => readFileSync(join(LOGS, `${name}.log`), 'utf8').replaceAll(/^\S+Z /gm, '')

export const stamped = (text, second = 5, fraction = '.000000000') =>
  text.replaceAll(/^(?=.*\n)/gm, `2027-01-01T00:00:${String(second).padStart(2, '0')}${fraction}Z `)

export function saveLogs(logs, folder = temporaryFolder()) {
  for (const [node, text] of Object.entries(logs)) {
    mkdirSync(join(folder, node), { recursive: true })
    writeFileSync(join(folder, node, 'server.log'), text)
  }
  return folder
}

/** Every disk fails meanwhile, so only the words of a report decide whether it is a crash. */
export function readLogs(logs, { scenario = {}, system = {} } = {}) {
  const nodes = Object.keys(logs)
  const watch = new CrashWatch({ scenario, system }, nodes)
  return watch.read(saveLogs(logs), ZERO_AT, undefined, [], [{ nodes, fromNs: 0, toNs: Infinity, failsFiles: true }])
}

export const crashesIn = (text) => readLogs({ n1: text }).crashes?.found ?? []
