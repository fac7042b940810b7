/** Runs the workloads with steps through Kafka's real client code, on a small broker in memory, and checks their histories. */
import { describe, expect, it } from 'vitest'
import { logChecker } from '../../../checkers/log/log.ts'
import { DEFAULT_BUDGET } from '../../../harness/contracts/checker.ts'
import { schemaProblem } from '../../../harness/core/history/op-schema.ts'
import { Random } from '../../../harness/core/random.ts'
import { historyFrom } from '../../../harness/vitest/given-ops.ts'
import { workloadNamed } from '../../../harness/workloads/index.ts'
import { StepClient } from '../../../systems/kafka/step-client.ts'

const WORKERS = [0, 1, 2]

/** A transaction never times out, as if the coordinator's clock had been set back. A dropped one stays open until it is fenced. */
class Broker {
  logs = {}
  offsets = {}
  members = []
  generation = 0
  /** For each transactional id, its latest transaction. */
  latest = new Map()

  producer(transactions) {
    let open = { state: transactions === undefined ? 'commit' : 'open', offsets: {} }
    const end = async (how) => {
      if (open.state !== 'open') return
      open.state = how
      if (how === 'commit') Object.assign(this.offsets, open.offsets)
    }
    return {
      begin: async () => {
        const before = this.latest.get(transactions.id)
        if (before?.state === 'open') before.state = 'abort'
        open = { state: 'open', offsets: {} }
        this.latest.set(transactions.id, open)
      },
      send: async (log, value) => {
        this.logs[log] ??= []
        return this.logs[log].push({ value, of: open }) - 1
      },
      sendOffsets: async (offsets) => void Object.assign(open.offsets, offsets),
      end,
      close: async () => {},
    }
  }

  consumer() {
    const own = { logs: undefined, generation: 0, positions: {} }
    const regroup = (members) => Object.assign(this, { members, generation: this.generation + 1 })
    return {
      assign: async (logs) => {
        own.positions = Object.fromEntries(logs.map((log) => [log, own.positions[log] ?? 0]))
      },
      subscribe: async (logs) =>
        void regroup([...this.members.filter((each) => each !== own), Object.assign(own, { logs })]),
      poll: async () => ({ rebalances: this.#rebalance(own), records: this.#fetch(own.positions) }),
      seek: async (offsets) => void Object.assign(own.positions, offsets),
      commit: async (offsets) => {
        if (own.generation !== this.generation) throw new Error('ILLEGAL_GENERATION')
        Object.assign(this.offsets, offsets)
      },
      close: async () => void (own.logs && regroup(this.members.filter((each) => each !== own))),
    }
  }

  #rebalance(own) {
    if (own.logs === undefined || own.generation === this.generation) return []
    const revoked = Object.keys(own.positions)
    const assigned = own.logs.filter((log) => this.members.find(({ logs }) => logs.includes(log)) === own)
    own.positions = Object.fromEntries(assigned.map((log) => [log, this.offsets[log] ?? 0]))
    own.generation = this.generation
    return Object.entries({ revoked, assigned }).filter(([, logs]) => logs.length > 0)
  }

  #fetch(positions) {
    const records = {}
    for (const log of Object.keys(positions))
      for (const { value, of } of (this.logs[log] ?? []).slice(positions[log])) {
        if (of.state === 'open') break
        if (of.state === 'commit') records[log] = [...(records[log] ?? []), [positions[log], value]]
        positions[log]++
      }
    return records
  }
}

/** With `leavesOpen`, a worker that has abandoned a transaction rests until the final phase. */
async function checked(name, settings, { ticks = 3_000, leavesOpen = false } = {}) {
  const { generator, finalGenerator, schema } = workloadNamed(name)
  const context = { random: Random.stream(1, 'workload'), concurrency: WORKERS.length, settings }
  const broker = new Broker()
  const open = (id) => new StepClient(broker, { group: 'g', transactions: () => ({ id }) })
  const clients = WORKERS.map((process) => ({ process, client: open(process) }))
  const phases = [generator(context), finalGenerator(context)]
  const ops = []
  let busy = WORKERS
  for (let tick = 0, phase = 0; ; tick++, phase = tick < ticks ? 0 : 1) {
    const timeNs = tick * 1e7
    const step = phases[phase].next({ timeNs, free: phase === 0 ? busy : WORKERS, workers: WORKERS })
    if (step.type === 'done') break
    phases[phase] = step.next
    if (step.type === 'pending') continue
    const { worker, f, value } = step.op
    const { process, client } = clients[worker]
    for (const event of [{ type: 'invoke', value }, await client.invoke({ f, value }, 60_000)]) {
      if (/invoke|ok/.test(event.type)) expect(schemaProblem(schema, f, event.type, event.value)).toBeUndefined()
      ops.push({ process, f, ...event })
      for (const i of [0, 1]) phases[i] = phases[i].update({ ...event, f, worker, timeNs })
    }
    if (leavesOpen && ops.at(-1).error?.code === 'ABANDONED') busy = busy.filter((each) => each !== worker)
    if (ops.at(-1).type !== 'info') continue
    await client.close()
    clients[worker] = { process: process + WORKERS.length, client: open(worker) }
  }
  const facts = { schema, requestedFaults: [], expectsFinalPhase: false }
  const { verdict, reason, anomalies } = logChecker.check(historyFrom(ops), facts, DEFAULT_BUDGET)
  const happened = new Set(ops.map(({ f, error }) => error?.code ?? f))
  return { verdict, reason, found: [...new Set(anomalies.map(({ name }) => name))], happened: [...happened], ops }
}

describe('the workloads with transactions and groups, on a correct broker,', () => {
  it.each([
    ['log-transactions', {}, ['txn', 'assign', 'ABORTED', 'ABANDONED']],
    ['log-transactions', { consumers: 'subscribe' }, ['txn', 'subscribe', 'ABORTED']],
    ['log-transactions', { consumers: 'subscribe', transactions: 'off' }, ['send', 'subscribe']],
    ['exactly-once', {}, ['txn', 'ABORTED']],
  ])('are valid for %s with %j', async (name, settings, happened) => {
    const result = await checked(name, settings)
    expect(result).toMatchObject({ verdict: 'valid', found: [], happened: expect.arrayContaining(happened) })
  })

  it('are valid if the main phase ends with an open transaction', async () => {
    const { found, happened } = await checked('log-transactions', {}, { ticks: 500, leavesOpen: true })
    expect({ found, happened }).toEqual({ found: [], happened: expect.arrayContaining(['ABANDONED']) })
  })

  it('let a member fence its former producer before it polls, since open offsets would hold it up', async () => {
    const { ops } = await checked('exactly-once', {})
    const ended = ops.filter(({ type, process }) => type !== 'invoke' && process === 1)
    const next = ended.filter((_, i) => ended[i - 1]?.f === 'subscribe' || ended[i - 1]?.error?.code === 'ABANDONED')
    expect(next.length).toBeGreaterThan(1)
    expect(new Set(next.map(({ f }) => f))).toEqual(new Set(['txn']))
  })

  it('process records twice without transactions', async () => {
    expect((await checked('exactly-once', { transactions: 'off' })).found).toEqual(['processed-twice'])
  })
})
