/** Reads a plan of faults from YAML or JSON. Every function throws UsageError PLAN_MISTAKE, with the file and the line. */
import { statSync } from 'node:fs'
import { parse } from 'node:path'
import { FAULT_FAMILIES, MISHAPS } from '../../nemesis/index.ts'
import type { FaultFamily } from '../contracts/nemesis.ts'
import { UsageError } from '../core/errors.ts'
import { planMistake } from '../core/plan/mistake.ts'
import { vocabularyOf } from '../core/plan/parameters.ts'
import { familyFilesOf, readPlan } from '../core/plan/read.ts'
import type { FaultPlan } from '../core/plan/step.ts'
import type { PlaceOf } from '../core/plan/written.ts'
import { restoreSecrets, spellsOutSecret } from '../core/secrets.ts'
import { parseData, type RefuseFile, readUsersText } from './data-file.ts'

/** A plan is read in two stages, because its steps can be validated only after the user's fault definitions that it lists are loaded. */
export type ParsedPlan = {
  /** The paths of the fault family files that the plan lists under `families`, exactly as written. */
  readonly families: readonly string[]
  /** `own` has the user's unregistered fault families. The plan is named after its file by default. */
  read(own?: readonly FaultFamily[], name?: string): FaultPlan
}

export function isPlanFile(path: string): boolean {
  return /\.(ya?ml|jsonc?)$/i.test(path)
}

/** Returns true if an item of `--nemesis` is a plan's own text, such as `[{ kill: leader, for: 2s }]`. */
export function isInline(item: string): boolean {
  return /^\s*[[{]/.test(item)
}

/** Reads a fault plan from a file. Any user-defined kinds of fault that it uses must already be loaded. */
export function loadPlanFile(path: string, own: readonly FaultFamily[] = []): FaultPlan {
  return parsePlanText(readPlanText(path), path).read(own)
}

/** Throws UsageError NEMESIS_FILE_MISSING if there is no such file. */
export function readPlanText(path: string): string {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true)
    throw new UsageError('NEMESIS_FILE_MISSING', `there is no file ${path}`, {
      hint: '`ordeal new plan NAME` writes a plan to begin with.',
      facts: { file: path },
    })
  return readUsersText(path, refusal(path))
}

/** `file` is the file name to use in error messages and in the locations of steps. */
export function parsePlanText(text: string, file: string): ParsedPlan {
  const { value, lineOf } = parseData(text, file, 'core', refusal(file))
  if (value === null)
    throw planMistake({ file }, 'the plan is empty', 'Write one step a line, such as `- { kill: leader, for: 3s }`.')
  return parsedPlan(value, parse(file).name, (path) => ({ file, line: lineOf(path) }))
}

export function parsedPlan(value: unknown, defaultName: string, placeOf: PlaceOf): ParsedPlan {
  return {
    families: familyFilesOf(value, placeOf),
    read: (own = [], name = defaultName) =>
      readPlan(value, name, vocabularyOf([...own, ...FAULT_FAMILIES, ...MISHAPS]), placeOf),
  }
}

function refusal(file: string): RefuseFile {
  return (message, line, hint) => planMistake({ file, ...(line !== undefined && { line }) }, message, hint)
}

/** Throws if a shell command in a plan contains a password, because the run's schedule and reports quote each command. */
export function requireStorable(command: string): void {
  if (spellsOutSecret(command, process.env))
    throw planMistake(
      undefined,
      'the command seems to contain a password, which the run would store',
      'Write {secret:NAME} in its place, and set the environment variable NAME. In YAML, put that text in quotes.',
    )
  restoreSecrets(command, process.env)
}
