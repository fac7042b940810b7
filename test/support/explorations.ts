/** Builds the entries and journals of an exploration, as its runner would write them. */
import { combine } from '../../harness/suite/combine.ts'
import { judgedDraw } from '../../harness/suite/exploration/judged-draw.ts'

export const SCOPE = {
  subject: 'store 1.0',
  workloads: ['register', 'watch'],
  faults: ['kill', 'partition', 'members'],
  events: ['a node took a snapshot', 'a node installed a snapshot'],
  untested: [{ what: ['power', 'disk'], why: 'To allow them, add --power-loss.' }],
}

export const TEST = {
  workload: 'register',
  nodes: 3,
  rate: 100,
  timeMs: 40_000,
  faults: ['kill', 'partition'],
  settings: ['snapshots=often'],
}
export const UNDECIDED = { code: 'no-final-read', sentence: 'the final reads are missing' }
export const SMALLEST = {
  plan: 'steps: [{ kill: leader }]\n',
  faults: 1,
  settings: [],
  steps: ['kill leader at 2s'],
  runs: { hits: 2, tries: 3 },
  needed: 'This plan showed it in 2 of 3 runs.',
  folder: 'shrunk/1',
  command: 'ordeal run --nemesis ./plan.yaml',
}

export function finding(name, more = {}) {
  const kind = name.startsWith('crash') ? 'crash' : 'anomaly'
  const rows = [{ label: 'what', text: `It was ${name}.` }]
  return {
    name,
    kind,
    headline: `Seen: ${name}`,
    rank: kind === 'crash' ? 2000 : 10,
    rows,
    evidence: `log of ${name}`,
    faultsBefore: 2,
    bugs: [],
    ...more,
  }
}

/** `more` changes the draw, but its `known` and `scope` say how the draw is judged. */
export function drawEntry(seed, findings = [], { known, scope = SCOPE, seconds = 60, ...more } = {}) {
  const draw = {
    test: TEST,
    subject: SCOPE.subject,
    command: `ordeal run --seed ${seed}`,
    inForce: ['kill'],
    events: ['a node took a snapshot'],
    clientSeconds: 40,
    bytes: 1e6,
    findings,
    ...more,
  }
  const { kinds: _, ...run } = judgedDraw({ seed, verdict: findings.length > 0 ? 'invalid' : 'valid' }, draw, {
    scope,
    known,
  })
  return { cell: 0, ...run, folder: `run-${seed}`, seconds }
}

export function journalOf(attempts, { id = 'a', shard = { index: 1, total: 1 }, scope = SCOPE, ...cell } = {}) {
  const plan = {
    name: 'night',
    file: 'explore.yaml',
    identity: {},
    cells: [{ name: 'store', line: 1, explores: scope, ...cell }],
  }
  return { id, directory: id, plan, shard, attempts, isFinished: true }
}

export const resultOf = (attempts, cell) => combine([journalOf(attempts, cell)])
