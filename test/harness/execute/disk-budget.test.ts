import { existsSync, statfsSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { DiskBudget } from '../../../harness/execute/disk-budget.ts'
import { sparingDisk } from '../../../harness/execute/supervised.ts'
import { run } from '../../../harness/run-from-code.ts'
import { heapAlive, heapLimit, heapUsed } from '../../../harness/runtime/host/heap.ts'
import { loadRunPreparer } from '../../../harness/scenario/prepare-run.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

vi.mock('node:fs', async (original) => ({ ...(await original()), statfsSync: vi.fn() }))
vi.mock('../../../harness/runtime/host/heap.ts', { spy: true })

const setFree = (bytes) =>
  statfsSync.mockImplementation(() => ({ blocks: 1, bsize: 1, bavail: bytes(), bfree: bytes() }))
const budgetFor = async (options) => new DiskBudget((await loadRunPreparer(options)).prepareOffline(1), '.')

describe('the forecast of a run', () => {
  it('is silent for an ordinary run, and gives the size of a large one', async () => {
    setFree(() => 1e12)
    expect((await budgetFor({ system: 'etcd' })).forecast()).toEqual([])
    expect((await budgetFor({ system: 'etcd', time: '2h' })).forecast()).toEqual([
      expect.stringMatching(/^note: at 1000 operations a second, this run may need 2\.\d GB of disk/),
    ])
  })

  it('names a --time and a --rate that get no warning, and refuses nothing', async () => {
    setFree(() => 1e9)
    const dryRun = (...args) => ordealHere(['run', 'etcd', '--nemesis', 'none', '--dry-run', ...args])
    const { exitCode, stderr } = await dryRun('--time', '8h')
    const [, time, rate] = /only 1.0 GB of disk are free.* Use --time (\w+), or --rate (\d+)/.exec(stderr)
    expect(exitCode).toBe(0)
    expect((await dryRun('--time', time)).stderr).not.toContain('disk')
    expect((await dryRun('--time', '8h', '--rate', rate)).stderr).not.toContain('disk')
  })
})

it('a run that has filled the heap leaves its searches less memory, and any other run leaves them all', async () => {
  setFree(() => 1e15)
  const room = await budgetFor({ system: 'txn-kv', workload: 'bank' })
  const budget = { steps: 1, bytes: 2 ** 40 }
  expect(room.cutAt({ bytes: 1e5, operations: 300, timeMs: 300 })).toBeUndefined()
  expect(room.limited(budget)).toEqual(budget)
  expect(room.cutAt({ bytes: 1e12, operations: 3e9, timeMs: 3e9 })).toBeDefined()
  expect(room.limited(budget).bytes).toBeLessThan(2 ** 32)
})

it('a simulated cluster takes no memory from the check, unless a plan keeps it alive', async () => {
  setFree(() => 1e15)
  const isCut = async (nemesis, heap) => {
    const room = await budgetFor({ system: 'txn-kv', workload: 'append', nemesis })
    room.forecast()
    for (const measure of [heapUsed, heapAlive]) measure.mockReturnValue(heap)
    const cut = room.cutAt({ bytes: 1e8, operations: 3e5, timeMs: 3e5 })
    for (const measure of [heapUsed, heapAlive]) measure.mockReset()
    return cut !== undefined
  }
  heapLimit.mockReturnValue(1e9)
  onTestFinished(() => void heapLimit.mockReset())
  expect(await isCut('none', 6e8)).toBe(false)
  expect(await isCut('none', 8e8)).toBe(true)
  expect(await isCut('[{ at: 1s, kill: one, for: 1s }]', 6e8)).toBe(true)
})

it.each([
  ['goes on while its logs have room', 0.8, 10, 1e12, undefined],
  ['goes on if its logs will last to the end', 0.92, 58, 1e12, undefined],
  [
    'ends before a log reaches its limit',
    0.92,
    10,
    1e12,
    expect.stringMatching(/1g. Use --time 7m, or a larger --node-log$/),
  ],
  [
    'ends while the disk can still take the copies of its logs',
    0.8,
    10,
    1e9,
    expect.stringContaining('of disk are free'),
  ],
])('a run %s', async (_, share, minutes, free, shortage) => {
  setFree(() => free)
  const room = await budgetFor({ system: 'kafka', time: '1h' })
  room.watchLogs({ loggedBytes: () => [2e8, share * 2 ** 30] })
  const cut = room.cutAt({ bytes: 1e6, operations: 3e3, timeMs: 60_000 * minutes })
  expect(cut && `${cut.shortage}. ${cut.advice}`).toEqual(shortage)
})

describe('a disk that fills up during a run', () => {
  async function filling(options) {
    let looks = 0
    setFree(() => (++looks < 5 ? 1e12 : 1e5))
    return run({ nemesis: 'none', time: '1m', seed: 1, out: temporaryFolder(), ...options })
  }

  it('ends the main phase, and leaves the run unknown although its checkers find nothing', async () => {
    const { record, directory } = await filling({})
    expect(record.durationNs).toBeLessThan(5e9)
    expect(record.reasons).toEqual([expect.stringMatching(/^length: .* only 100 kB of disk are free. Use --time/)])
    expect(existsSync(join(directory, 'report.html'))).toBe(true)
    for (const only of [[], ['--checker', 'linearizability']])
      expect((await ordealHere(['check', directory, ...only])).exitCode).toBe(5)
  })

  it('hides no violation', async () => {
    expect((await filling({ settings: { bug: 'leader-local-read' } })).record.verdict).toBe('invalid')
  })

  it("keeps its last bytes for the reports, and not for the nodes' Raft logs", async () => {
    const begun = { store: { historyBytes: 1e9 } }
    const cluster = sparingDisk({ saveRaftLogs: async () => ({}) }, begun, await budgetFor({ system: 'etcd' }))
    setFree(() => 2e9)
    expect(await cluster.saveRaftLogs('evidence')).toEqual({})
    setFree(() => 1e9)
    await expect(cluster.saveRaftLogs('evidence')).rejects.toThrow('no room')
  })
})
