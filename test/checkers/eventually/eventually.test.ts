import { describe, expect, it } from 'vitest'
import { compose } from '../../../checkers/compose.ts'
import { checkerNamed } from '../../../checkers/index.ts'
import { DEFAULT_BUDGET, type RunFacts } from '../../../harness/contracts/checker.ts'
import { effectRulesOf } from '../../../harness/core/eventually.ts'
import { historyFrom } from '../../../harness/vitest/given-ops.ts'

const FINAL = { process: 'nemesis', type: 'info', f: 'phase', value: { phase: 'final' } } as const

/**
 * Builds a history in which every step takes one second. `+1` is an accepted input, `-1` a refused one and `?1` one of
 * unknown outcome. `[1,2]` is a read, and `|` begins the final phase. The suffixes `@n2`, `#k2` and `/2` name a node, a
 * key and a consumer. An operation that ends in `~` stays open during the next one. `kill` and `pause` begin a
 * fault, and `heal` ends it.
 */
function written(steps: string) {
  let fault = 0
  const ops = steps.split(' ').flatMap((step, process): { time: number }[] => {
    const time = process * 1e9
    if (step === '|') return [{ ...FINAL, time }]
    if (['kill', 'pause', 'heal'].includes(step)) {
      const [phase, id] = step === 'heal' ? ['healed', fault++] : ['applied', fault]
      return [{ ...FINAL, time, f: step, value: { fault: id, phase, target: 'one', nodes: ['n1'], detail: null } }]
    }
    const part = (pattern: RegExp) => pattern.exec(step)?.[1]
    const list = part(/^(\[.*\])/)
    const value = list === undefined ? Number(part(/^.(\d+)/)) : Number(part(/\/(\d)/)) || null
    const op = { process, f: list ? 'read' : 'add', value, node: part(/@(\w+)/) ?? 'n1', key: part(/#(\w+)/) ?? 'k' }
    const end = { type: { '-': 'fail', '?': 'info' }[step.charAt(0)] ?? 'ok', ...(list && { value: JSON.parse(list) }) }
    return [
      { ...op, type: 'invoke', time },
      { ...op, ...end, time: time + (step.endsWith('~') ? 1.5e9 : 1e8) },
    ] as never
  })
  return historyFrom(ops.sort((a, b) => a.time - b.time) as never)
}

function factsOf(settings: string, more: Partial<RunFacts> = {}): RunFacts {
  const given = Object.fromEntries(settings.split(' ').map((setting) => setting.split('=')))
  const effects = effectRulesOf({ quiet: '500ms', ...given })
  return { schema: {}, requestedFaults: [], expectsFinalPhase: true, effects, ...more }
}

function judged(steps: string, settings = '', more: Partial<RunFacts> = {}) {
  return checkerNamed('eventually').check(written(steps), factsOf(settings, more), DEFAULT_BUDGET)
}

describe('the checker eventually', () => {
  it.each([
    ['lost-input', '+1 +2 | +9 [2,9] [2,9]', '', 'input 1 was accepted at 0.100 s, but a read by process 5 (5.000 s'],
    ['lost-input', '+1 | +9 [9] [9]', 'each=at-least-once', 'nothing had changed for 500ms'],
    ['lost-input', '+1 | +9 [9] [9] [9]', 'within=4s', 'lacks its effect'],
    ['lost-input', '+1 | +9 [1,9]/1 [9]/2 [1,9]/1 [9]/2', 'consumers=2', 'at consumer 2'],
    ['lost-input', '+1 | +9 [1,9] [9]@n2 [1,9] [9]@n2', '', 'calling n2'],
    ['overdue-effect', '+1 | +9 [] []', 'within=3s', 'input 1 was accepted at 0.100 s'],
    ['overdue-effect', '+1 | +9 [9] [9,1] [9,1]', 'within=2s', 'after the limit of 2s'],
    ['overdue-effect', '+1 | +9 [1] [1] [1]', 'within=2s', 'input 9'],
    ['duplicate-effect', '+1 [1,1,1]', '', 'input 1 had its effect 3 times'],
    ['duplicate-effect', '?1 [1,1]', 'each=at-most-once', '2 times'],
    ['refused-effect', '-1 [1]', 'each=at-least-once', 'input 1 was refused at 0.100 s'],
    ['refused-effect', '-1~ [1]', '', 'refused at 1.500 s'],
    ['unexpected-effect', '+1 [1,7]', '', 'input 7, which no client had sent by then'],
    ['unexpected-effect', '[1] +1', '', 'no client had sent by then'],
    ['unexpected-effect', '+1#a [1]#b', '', 'belongs to key a'],
    ['vanished-effect', '+1 +2 [1] [2]', '', 'input 1 was shown at 2.100 s'],
    ['vanished-effect', '?1 [1] [] [1]', 'each=at-most-once', 'lacks it'],
    ['reordered-effect', '+1 +2 +3 [3,1]', 'order=per-key', 'before input 3 was sent'],
    ['reordered-effect', '+1 ?2 [2,1,2]', 'order=per-key each=at-least-once', 'opposite order'],
  ])('finds %s in "%s" with the settings "%s", as does its recheck', (name, steps, settings, words) => {
    const [result] = compose(['eventually'], written(steps), factsOf(settings))
    expect(result?.verdict, result?.reason).toBe('invalid')
    expect(result?.anomalies).toMatchObject([{ name, sentence: expect.stringContaining(words) }])
  })

  it.each([
    ['an effect that comes after the probes', '+1 [] | +9 [9] [9,1] [9,1]', ''],
    ['unknown inputs with and without an effect', '?1 ?2 -3 +4 | +9 [1,4,9] [1,4,9]', ''],
    ['a duplicate, at least once', '+1 | +9 [1,1,9] [1,1,9]', 'each=at-least-once'],
    ['a loss, even of a probe, at most once', '+1 | +8 +9 [9] [9]', 'each=at-most-once within=1s'],
    ['an effect before the answer', '+1~ [1] | +9 [1,9] [1,9]', ''],
    ['a slow read that lacks what a quick one shows', '+1 []~ [1] | +9 [1,9] [1,9]', ''],
    ['a read that lacks what an overlapping one shows', '+1 [1]~ [] | +9 [1,9] [1,9]', ''],
    ['a node that lags', '+1 [1] []@n2 | +9 [1,9] [1,9]@n2 [1,9] [1,9]@n2', ''],
    ['a consumer that lags', '+1 [1]/1 []/2 | +9 [1,9]/1 [1,9]/2 [1,9]/1 [1,9]/2', 'consumers=2'],
    ['any order by default', '+1 +2 | +9 [9,2,1] [9,2,1]', ''],
    ['either order of overlapping inputs', '+1~ +2 | +9 [2,1,9] [2,1,9]', 'order=per-key'],
    ['an unknown input that comes late', '?1 +2 | +9 [2,9,1] [2,9,1]', 'order=per-key'],
    ['a late redelivery', '+1 +2 | +9 [1,2,1,9] [1,2,1,9]', 'order=per-key each=at-least-once'],
    ['an effect just within the limit', '+1 [] [] [] | +9 [9] [9,1] [9,1]', 'within=2001ms'],
  ])('allows %s', (_, steps, settings) => {
    expect(judged(steps, settings)).toMatchObject({ verdict: 'valid' })
    expect(checkerNamed('eventually').twin?.(written(steps), factsOf(settings))).toEqual([])
  })

  it.each([
    ['+1 [] []', '', 'the final phase was never reached'],
    ['+1 | [] []', '', 'no probe was accepted after'],
    ['+1 | ?9 [9] [9]', '', 'no probe was accepted after'],
    ['+1@n2 | +9 [9] [9]@n2 [9] [9]@n2', '', 'no probe was accepted on n2'],
    ['+1#a | +9 [9] []#a [9] []#a', '', 'no probe of key a was accepted'],
    ['+1 | +8 +9 [9] [9]', '', '1 of 2 probes showed no effect (--set within=TIME'],
    ['+1 | +9 [] []', 'each=at-most-once', '1 of 1 probes showed no effect'],
    ['+1 +2 | +9 [9] [9,2]', '', '1 of 3 accepted inputs may be lost or only late, because the last reads had not'],
    ['+1 | +9 [9] [9]', 'quiet=901ms', 'not stayed the same for 901ms'],
    ['+1 | +9 [1,9]', '', 'more effects may still come'],
    ['+1 | +9 [9]/1 [9]/1', 'consumers=2', 'no read at consumer 2 succeeded'],
    ['+1 []@n2 | +9 [9] [9]', '', 'no read on n2 succeeded'],
    ['+1 | +9 [9] [9]', 'within=1m', 'no read began after the time limit'],
    ['-1 | -9 [] []', '', 'no input was accepted'],
    ['-1 ?2 | +9 [9] [9]', '', 'no input was accepted before the final phase'],
    ['+1 +2 | +9 [9] [9] [9] [9,2]', '', 'the last reads had not stayed the same for 500ms'],
    ['+1 +1', '', 'op 2 does not add a new number'],
    ['+1 ["1"]', '', 'op 3 does not return a list of numbers'],
    ['+1 [1]/2', '', 'op 2 names no consumer from 1 to 1'],
  ])('cannot decide "%s" with the settings "%s", because %s', (steps, settings, reason) => {
    expect(judged(steps, settings)).toMatchObject({ verdict: 'unknown', reason: expect.stringContaining(reason) })
    expect(judged(steps, settings).stats['lost'] ?? 0).toBe(0)
  })

  it('calls nothing lost while a node is not ready, but still applies a time limit', () => {
    const steps = '+1 | +9 [9] [9]'
    expect(judged(steps, '', { isNotRecovered: true }).reason).toContain('not all nodes')
    expect(judged(steps, 'within=1s', { isNotRecovered: true }).anomalies).toMatchObject([{ name: 'overdue-effect' }])
  })

  it('does not speak of later probes if the last probe is the one that is gone', () =>
    expect(judged('+1 | +9 [1,9] [1] [1]').anomalies[0]?.sentence).toMatch(/^input 9 .* although every probe had been/))

  it('counts each input once, and measures its delay until the slowest consumer shows it', () => {
    const [first, second] = ['[1,1,2,9]/1', '[1,1,2,2,9]/2']
    const steps = `+1 +2 [1]/1 [1]/2 +3 -4 ?5 | +9 ${first} ${second} ${first} ${second}`
    expect(judged(steps, 'consumers=2').stats).toEqual({
      watchedMs: 4000,
      accepted: 4,
      refused: 1,
      uncertain: 1,
      lost: 1,
      outstanding: 0,
      handledTwice: 2,
      delayMs: { median: 3100, p99: 9100, longest: 9100 },
    })
  })

  it('counts every loss, and describes only the first few', () => {
    const { stats, anomalies } = judged(`${Array.from({ length: 50 }, (_, i) => `+${i + 10}`).join(' ')} | +9 [9] [9]`)
    expect([stats['lost'], anomalies.length]).toEqual([50, 5])
  })
})

describe('a consumer that stands still', () => {
  const still = (seconds) => Array(seconds).fill('[1]').join(' ')
  const resumed = (steps, settings) => judged(`+1 [1] ${steps} [1,2] | +9 [1,2,9] [1,2,9]`, settings)

  it('makes the run unknown if a kill revives it', () => {
    expect(resumed(`+2 ${still(11)} kill heal`)).toMatchObject({
      verdict: 'unknown',
      reason: expect.stringContaining('stuck until the kill of n1 at 14.0 s: inputs were waiting from 2.1 s to 13.0 s'),
    })
    expect(resumed(`+2 ${still(5)} pause heal ${still(5)} kill heal`).verdict).toBe('unknown')
  })

  it.each([
    ['it does so for under ten seconds', `+2 ${still(10)} kill heal`],
    ['it resumes without a kill', `kill heal +2 ${still(20)} pause heal`],
    ['it has nothing to do', `${still(20)} +2 kill heal`],
    ['a fault is in force', `+2 pause ${still(20)} heal kill heal`],
    ['it takes as long after the kill', `+2 ${still(11)} kill heal ${still(11)}`],
    ['the user allows that time', `+2 ${still(11)} kill heal`, 'within=20s'],
  ])('leaves the run valid if %s', (_, steps, settings = '') => {
    expect(resumed(steps, settings).verdict).toBe('valid')
  })

  it('is called stuck at the end only if it works off no backlog', () => {
    expect(judged('+1 | +9 [] []').reason).toMatch(/^a consumer seems stuck: 1 of 1 probes/)
    expect(judged('+1 | +9 [] [1]').reason).not.toContain('stuck')
  })
})
