/**
 * Two serializable transactions each read the key that the other writes, so one must fail. PostgreSQL commits both if many others
 * commit while one of them is open: docs/findings/postgres.md. Each step waits for the one before it, so the order is fixed.
 */
import type { ClientRequest } from '../../../harness/contracts/client.ts'
import {
  type DirectedScenario,
  NotReached,
  type ScenarioForm,
  type Script,
  type ScriptContext,
} from '../../../harness/contracts/script.ts'
import { begin, finish, now, sleep, succeed } from '../../../harness/contracts/script-steps.ts'
import { TRANSACTION } from '../../../harness/core/history/op.ts'
import type { Statement } from '../../../harness/core/isolation.ts'
import { HOLDING_FUNCTIONS } from '../../../harness/workloads/transactions/holding-functions.ts'
import { facts } from './write-skew-after-many-commits-facts.ts'

/**
 * The number of unrelated commits in each variant of the scenario. A default PostgreSQL server tracks 1360 serializable
 * transactions, ten for each of its 136 backends. `many` exceeds that, and `few` does not.
 */
const COMMITS = { many: 2_000, few: 1_000 }
const [X, Y] = [0, 1]
const DEADLINE_MS = 30_000
const POLLS_MAX = 200

const transaction = (...value: Statement[]): ClientRequest => ({ f: TRANSACTION, value })
const READ_BOTH = transaction(['r', X, null], ['r', Y, null])

export const writeSkewAfterManyCommits: DirectedScenario = {
  name: 'write-skew-after-many-commits',
  summary: 'SERIALIZABLE refuses write skew, however many others commit meanwhile (PostgreSQL, Transaction Isolation)',
  systems: ['postgres', 'postgres-local'],
  forms: Object.entries(COMMITS).map(
    ([name, commits]): ScenarioForm => ({
      name,
      nodes: 1,
      by: 'clients',
      summary: `${commits} unrelated transactions commit while one of the two is open`,
      settings: { isolation: 'serializable', hold: 'until-released' },
    }),
  ),
  workload: 'append',
  object: { checkers: ['isolation'], ready: READ_BOTH, closing },
  functions: [TRANSACTION, ...Object.keys(HOLDING_FUNCTIONS)],
  schema: HOLDING_FUNCTIONS,
  script,
  facts,
}

function* script({ nodes: [node = ''], form, tell }: ScriptContext): Script {
  yield* succeed(node, transaction(['append', X, 1], ['append', Y, 1]), DEADLINE_MS)
  const long = yield* begin(node, transaction(['r', Y, null], ['append', X, 2]), 2 * DEADLINE_MS)
  tell.operation('long', long)
  yield* untilHeld(node)
  tell.moment('long one has read', yield* now())
  const short = yield* succeed(node, transaction(['append', Y, 2], ['r', X, null]), DEADLINE_MS)
  tell.operation('short', short.operation)
  tell.moment('short one committed', yield* now())
  const release = { f: 'release-after', value: COMMITS[form as keyof typeof COMMITS] }
  tell.operation('others', (yield* succeed(node, release, DEADLINE_MS)).operation)
  yield* finish(long)
}

function* untilHeld(node: string): Script {
  for (let polls = 0; polls < POLLS_MAX; polls++) {
    yield* sleep(50)
    const { completion } = yield* succeed(node, { f: 'count-held', value: null }, DEADLINE_MS)
    if (completion.value === 1) return
  }
  throw new NotReached('the long transaction did not wait after its read')
}

function* closing({ nodes: [node = ''], tell }: Pick<ScriptContext, 'nodes' | 'tell'>): Script {
  tell.operation(`final-${node}`, (yield* succeed(node, READ_BOTH, DEADLINE_MS)).operation)
}
