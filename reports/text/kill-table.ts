/** Renders the kill table for a terminal: one line for each deliberate bug, then what went wrong, then the totals. */
import {
  isKilled,
  isKilledByClients,
  isKilledByScript,
  isKilledBySeed,
  type KillRow,
  type ScriptKill,
  type SeedKill,
} from '../../harness/core/results/kill-table.ts'
import { count, counted } from '../format.ts'
import { tableLines } from './table.ts'

const HEAD = ['', 'bug', 'script', 'seed', 'found by', 'from the history alone']
const STANDARD_NOTE = '* This seed gives a standard case, which `ordeal explore --standard --bug NAME` draws.'

export function killTableText(rows: readonly KillRow[]): string {
  const all = counted(rows.length, 'bug')
  const lines = [
    ...tableLines([HEAD, ...rows.map(cellsOf)], (column) => HEAD[column] === 'seed'),
    '',
    ...(rows.some(({ standard, seed }) => standard && seed) ? [STANDARD_NOTE] : []),
    ...rows.flatMap((row) => problemsOf(row).map((problem) => `✗ ${row.bug}: ${problem}`)),
    `${rows.filter(isKilled).length} of ${all} found, by cases that pass without the bug`,
    `${rows.filter(isKilledByClients).length} of ${all} found from the clients' history alone, without monitors or logs`,
  ]
  return lines.map((line) => `${line}\n`).join('')
}

function cellsOf(row: KillRow): readonly string[] {
  const { bug, script, seed } = row
  const sign = (killed: boolean) => (killed ? '✓' : '✗')
  return [
    sign(isKilled(row)),
    bug,
    script === undefined ? '-' : sign(isKilledByScript(script)),
    seed === undefined ? '-' : seedText(row, seed),
    seed?.caughtBy?.checker ?? '-',
    clientsText(row),
  ]
}

function clientsText(row: KillRow): string {
  const { clients, searchedForClients } = row
  if (clients === undefined) return missingText(searchedForClients)
  const seed = seedText(row, clients)
  return isKilledByClients(row) ? `seed ${seed}, ${clients.caughtBy?.checker}` : `not by seed ${seed}`
}

function seedText({ standard }: KillRow, { seed }: SeedKill): string {
  return `${standard ? '*' : ''}${seed}`
}

function missingText(searched: number | undefined): string {
  return searched === undefined ? 'no seed known' : `not in ${counted(searched, 'seed')}`
}

function problemsOf(row: KillRow): readonly string[] {
  const { script, seed, searched } = row
  const unfound = searched === undefined ? 'no seed is known' : `not found in seeds 0 to ${count(searched - 1)}`
  return [
    ...(script === undefined ? [] : scriptProblems(script)),
    ...(isKilledBySeed(row) ? [] : [seed === undefined ? unfound : seedProblem(seed)]),
  ]
}

function scriptProblems({ fired, missed, wronglyFired, firedHealthy }: ScriptKill): readonly string[] {
  const named = (text: string, checkers: readonly string[]) =>
    checkers.length === 0 ? [] : [`${text}: ${checkers.join(', ')}`]
  return [
    ...(fired.length === 0 ? ['no checker fired in its script'] : named('did not fire in its script', missed)),
    ...named('should have been silent in its script', wronglyFired),
    ...named('fired in its script without the bug', firedHealthy),
  ]
}

function seedProblem({ seed, verdict, healthy }: SeedKill): string {
  return `seed ${seed} is ${verdict} with the bug, and ${healthy} without it`
}
