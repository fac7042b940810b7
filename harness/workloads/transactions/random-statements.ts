/**
 * Random reads and writes of a few keys, after Elle's list-append and rw-register tests. Each value is written to its key once.
 * A key is replaced after some writes: lists stay short, and inserts keep racing with reads of rows that do not exist yet.
 */
import type { OptionTable, Settings } from '../../contracts/options.ts'
import type { Workload } from '../../contracts/workload.ts'
import type { Statement } from '../../core/isolation.ts'
import type { Random } from '../../core/random.ts'
import { PATTERN, patternNamed } from './patterns.ts'
import { transactional } from './transactional.ts'

const OPTIONS: OptionTable = {
  pattern: PATTERN,
  statements: { summary: 'most statements in a transaction', values: ['1', '2', '3', '4', '8', '16'], default: '4' },
  keys: { summary: 'keys in use at once', values: ['2', '3', '5', '10', '50', '400'], default: '10' },
  'writes-per-key': {
    summary: 'writes after which a fresh key replaces a key',
    values: ['1', '2', '4', '8', '16', '32', '64', '256'],
    default: '32',
  },
  'key-choice': { summary: 'hot: a few keys get most statements', values: ['uniform', 'hot'], default: 'uniform' },
}

type Slot = { readonly key: number; readonly writes: number }
type State = { readonly slots: readonly Slot[]; readonly nextKey: number }

export const append: Workload = randomStatements('append', 'append', 'transactions that append to lists and read them')
export const rwRegister: Workload = randomStatements('rw-register', 'w', 'transactions that write and read registers')

function randomStatements(name: string, writes: 'append' | 'w', summary: string): Workload {
  return transactional<State>({
    name,
    summary,
    writes,
    cost: { finalShare: 0.002, checkFactor: 4.5 },
    options: OPTIONS,
    fixed: ({ pattern }, random) => patternNamed(pattern, writes, random),
    first: ({ keys }) => freshKeys(0, Number(keys)),
    // A new value in a register would hide the loss of the old one, so the registers that met the faults stay as they are.
    ...(writes === 'w' && { resumed: ({ slots, nextKey }) => freshKeys(nextKey, slots.length) }),
    draw(state, random, settings) {
      const slots = [...state.slots]
      let { nextKey } = state
      const statements = Array.from({ length: random.integer(1, Number(settings['statements'])) }, (): Statement => {
        const at = slotOf(slots.length, random, settings)
        const { key, writes: before } = slots[at] as Slot
        if (random.integer(0, 1) === 0) return ['r', key, null]
        const value = before + 1
        slots[at] = value < Number(settings['writes-per-key']) ? { key, writes: value } : { key: nextKey++, writes: 0 }
        return [writes, key, value]
      })
      return { statements, state: { slots, nextKey } }
    },
  })
}

function freshKeys(first: number, length: number): State {
  return { slots: Array.from({ length }, (_, at) => ({ key: first + at, writes: 0 })), nextKey: first + length }
}

/**
 * Picks the position of one of the keys in use. Unless `key-choice` is uniform, each position is about half as likely
 * as the one before it.
 */
function slotOf(slots: number, random: Random, settings: Settings): number {
  if (settings['key-choice'] === 'uniform') return random.integer(0, slots - 1)
  let slot = 0
  while (slot < slots - 1 && random.integer(0, 1) === 0) slot++
  return slot
}
