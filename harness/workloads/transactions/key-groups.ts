/**
 * The bank and long-fork workloads, whose readers read a whole group of keys. They follow Jepsen's tests of the same
 * names.
 */
import type { SettingOption } from '../../contracts/options.ts'
import type { Workload } from '../../contracts/workload.ts'
import { readsOf, transactional } from './transactional.ts'

const AMOUNT_MAX = 1_000

function groupSize(usual: string): SettingOption {
  return { summary: 'keys that a transaction reads together', values: ['2', '3', '5', '10'], default: usual }
}

/**
 * The bank workload transfers money between accounts, which start at 0 and may be overdrawn. The generator's state is
 * the number of transfers.
 */
export const bank: Workload = transactional<number>({
  name: 'bank',
  cost: { finalShare: 0.004, checkFactor: 5 },
  summary: 'transactions that move money between accounts, or read all accounts',
  writes: 'inc',
  options: {
    keys: groupSize('5'),
    transfers: {
      summary: 'transfers after which fresh accounts are used',
      values: ['8', '16', '64', '256'],
      default: '16',
    },
  },
  first: () => 0,
  draw(transfers, random, settings) {
    const size = Number(settings['keys'])
    const first = Math.floor(transfers / Number(settings['transfers'])) * size
    if (random.integer(0, 1) === 0) return { statements: readsOf(first, size), state: transfers }
    const from = random.integer(0, size - 1)
    const to = (from + random.integer(1, size - 1)) % size
    const amount = random.integer(1, AMOUNT_MAX)
    return {
      statements: [
        ['inc', first + from, -amount],
        ['inc', first + to, amount],
      ],
      state: transfers + 1,
    }
  },
})

/**
 * The long-fork workload looks for two readers that see two writes in opposite orders. The generator's state is the
 * next key to write.
 */
export const longFork: Workload = transactional<number>({
  name: 'long-fork',
  cost: { checkFactor: 4.5 },
  summary: 'transactions that write one fresh key, or read the group of the latest one',
  writes: 'w',
  options: { keys: groupSize('3') },
  first: () => 0,
  draw(next, random, settings) {
    if (next === 0 || random.integer(0, 1) === 0) return { statements: [['w', next, 1]], state: next + 1 }
    const size = Number(settings['keys'])
    return { statements: readsOf(Math.floor((next - 1) / size) * size, size), state: next }
  },
})
