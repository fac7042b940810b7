/** These tests give `ordeal check` what people paste into bug reports, and files whose answers are hard to read. */
import { describe, expect, it } from 'vitest'
import { ofOps, ofText, says } from '../../support/checked-files.ts'
import { inTurn } from '../../support/jepsen-text.ts'

describe('an excerpt that lacks some invocations', () => {
  const read = (process, value) => [`${process} :invoke :read nil`, `${process} :ok :read ${value}`]
  const writes = inTurn([':write 1'], [':write 2'])

  it.each([
    ['a read misses a write that had ended', ['1 :ok :write 1', ...read(0, 'nil')], 1],
    ['a read sees a write that had ended', ['1 :ok :write 1', ...read(0, 1)], 5],
    ['a read sees a write that ends later', [...read(0, 1), '1 :ok :write 1'], 5],
    ['an old value may have been read early', [...writes, '1 :ok :read 1'], 5],
    ['an old value was read after a later operation of its process', [...writes, '0 :ok :read 1'], 1],
    ['a read sees a write of unknown outcome', ['1 :info :write 1', ...read(0, 1)], 5],
    ['a read sees a failed write', ['1 :fail :write 1', ...read(0, 1)], 1],
    ['a line is repeated', [...writes, '0 :ok :write 2'], 2],
    ['an answer follows an unknown outcome', ['0 :invoke :write 1', '0 :info :write 1', '0 :ok :write 1'], 2],
  ])('is never linearizable, and is judged if %s', async (_, ops, exitCode) => {
    expect((await ofOps(ops, '--model', 'register'))[0]).toBe(exitCode)
  })

  const append = '1 :ok :txn [[:append 1 1]]'
  const reading = (list) => inTurn([':txn [[:r 1 nil]]', `[[:r 1 ${list}]]`])

  it.each([
    ['[]', 'serializable', 0, 'Line 1 has no invocation'],
    ['[]', 'strict-serializable', 1, 'G-single-realtime'],
    ['[1]', 'strict-serializable', 5, 'needs real-time order'],
  ])('with a read of %s after an append has at %s the exit code %i', async (list, level, exitCode, text) => {
    const answer = await ofOps([append, ...reading(list)], '--isolation', level)
    expect(answer).toEqual(says(exitCode, text))
    expect(answer[1]).not.toMatch(/kept:.*(?:strict|strong-snapshot)/)
  })

  it('shows a loss, but not that nothing was lost', async () => {
    expect(await ofOps(['1 :ok :add 1', ...read(0, '[]')])).toEqual(says(1, 'lost-element'))
    expect(await ofOps(['1 :ok :add 1', ...read(0, '[1]')])).toEqual(says(5, 'when each operation began'))
  })

  it('gives no completion without a process to the invocation of another value', async () => {
    const add = (type, value) => `{:type :${type} :f :add :value ${value}}\n`
    const text = `${add('invoke', 1)}${add('ok', 2)}${add('ok', 1)}{:type :ok :f :read :value [1 2]}\n`
    expect((await ofText('h.edn', text, '--model', 'set'))[0]).toBe(5)
  })

  it.each([
    [['0 :ok :add [7 1]', '1 :ok :read [7 [1]]'], 5],
    [['0 :ok :add [7 1]', '1 :ok :read [7 [2]]'], 1],
    [['0 :ok :add [7 1]', '1 :ok :read [7 1] :final? true'], 5],
    [['0 :ok :enqueue [7 1]', '1 :ok :drain [7 [1]]'], 5],
    [['0 :ok :add [7 1]', '0 :ok :add [8 1]', '1 :ok :read [[7 1] [8 1]]'], 5],
    [inTurn([':add [7 1]'], [':read nil', '[7 [1]]']), 0],
  ])('tells independent keys from elements in %j', async (ops, exitCode) => {
    expect((await ofOps(ops))[0]).toBe(exitCode)
  })

  it('does not guess when a drain took each of its values', async () => {
    const ops = [...inTurn([':enqueue 1'], [':dequeue nil', '1'], [':enqueue 2']), '1 :ok :drain [2]']
    expect((await ofOps(ops, '--model', 'fifo-queue'))[0]).toBe(5)
  })

  it('is read without processes too', async () => {
    const text = '{:type :ok :f :write :value 1}\n{:type :invoke :f :read}\n{:type :ok :f :read :value 2}\n'
    expect(await ofText('h.edn', text, '--model', 'register', '--json')).toEqual(
      says(1, '"write 1","invoked":1,"completed":1'),
    )
  })
})

describe("Elle's explanation of a cycle", () => {
  const explanation = (earlier) => `G-single #0
Let:
  T1 = {:index 7, :time -1, :type :ok, :process nil, :f nil,
        :value [[:r 1 [${earlier}]] [:r 2 [${earlier} 1]]], :node "n}1"}
  T2 = {:index 5, :time -1, :type :ok, :process nil, :f nil, :value [[:append 1 1] [:append 2 1]]}

Then:
  - T1 < T2, because T1 did not observe T2's append of 1 to 1.
  - However, T2 < T1, because T1 observed T2's append of 1 to key 2: a contradiction!
`

  it('is read as its transactions, with the lines that they have in the file', async () => {
    expect(await ofText('G-single.txt', explanation('').repeat(2), '--isolation', 'serializable')).toEqual(
      says(1, "T3 read [] from key 1 and missed T5's append of 1"),
    )
    expect(await ofText('G-single.txt', explanation(''))).toEqual(says(5, 'Broken: read-atomic'))
  })

  it('shows its cycle although other transactions wrote some of its values', async () => {
    expect(await ofText('G-single.txt', explanation('8'), '--isolation', 'serializable')).toEqual(says(1, '(G-single)'))
    expect(await ofText('G-single.txt', explanation('8'), '--isolation', 'read-committed')).toEqual(
      says(1, 'it keeps read-committed'),
    )
  })
})

it.each([
  ['EDN', '{:process 0 :type :ok :f :txn :value [[:r 1 5]]}'],
  ['Plume', 'r(1,5,0,0)'],
])('reads %s within the fence of a Markdown block, and counts its lines', async (_, line) => {
  const text = `\`\`\`clj\r\n${line}\r\n\`\`\`\r\n`
  expect(await ofText('pasted.txt', text, '--isolation', 'serializable')).toEqual(says(1, 'T2 read 5'))
})

describe('a file that cannot be judged', () => {
  it.each([
    ['{:perf {:valid? true},\n :valid? false}\n', 'give history.edn'],
    ['{:cycle [{:type :ok, :value [[:r 1 nil]]}], :type :G-single}\n', 'the vector after :cycle'],
  ])('is named as the result of a checker if it is %j', async (text, advice) => {
    expect(await ofText('results.edn', text)).toEqual(says(2, advice))
  })

  it("names a function that no model knows, as that of Maelstrom's unique-ids", async () => {
    expect(await ofOps(inTurn([':generate nil', '"a"']))).toEqual(
      says(2, 'no model or checker knows all of its functions: generate'),
    )
  })

  it('is refused without a stack trace if an answer has another key', async () => {
    expect(await ofOps(inTurn([':add [0 1]'], [':read [0 nil]', '[0 1 2]']))).toEqual(says(2, 'line 4'))
    expect(await ofOps(inTurn([':add [0 1]'], [':read [0 nil]'], [':read nil']))).toEqual(
      says(2, 'is not [key, value]'),
    )
  })

  it.each([
    ['{0 67, 1 3}', /--initial '(.*)'/],
    ['{0 32, 1 38}', /--initial (\d+)/],
  ])('gets first balances proposed that explain a bank with %s', async (balances, proposal) => {
    const ops = inTurn([':transfer {:from 0, :to 1, :amount 3}'], [':read nil', balances])
    const [, initial] = proposal.exec((await ofOps(ops))[1])
    expect(await ofOps(ops, '--isolation', 'serializable', '--initial', initial)).toEqual(says(0, 'VALID'))
  })
})

describe('the answer of ordeal check', () => {
  const long = JSON.stringify('a key '.repeat(1000))

  it.each([
    ['a list', inTurn([`:txn [[:append ${long} 1]]`], [`:txn [[:r ${long} []]]`]), 1],
    ['a register', inTurn([`:txn [[:w ${long} 1] [:r ${long} 2]]`]), 1],
    ['a counter', inTurn([`:add [${long} 1]`], [`:read [${long} nil]`, `[${long} 0]`]), 1],
    ['an excerpt', inTurn([`:txn [[:r ${long} [1]]]`], [`:txn [[:r ${long} [2]]]`]), 1],
    ['a refusal', inTurn([`:${'f'.repeat(5000)} 1`]), 2],
  ])('shortens the long name in %s', async (_, ops, exitCode) => {
    const [code, text] = await ofOps(ops, '--isolation', 'strict-serializable')
    expect([code, text.length < 2500]).toEqual([exitCode, true])
  })

  it.each(['ok', 'fail'])('says that a later write that ends as %s is not what was read', async (type) => {
    const ops = [
      '0 :invoke :txn [[:r 1 nil]]',
      '0 :ok :txn [[:r 1 5]]',
      '1 :invoke :txn [[:w 1 5]]',
      `1 :${type} :txn [[:w 1 5]]`,
    ]
    const level = ['--isolation', 'strict-serializable']
    expect(await ofOps(ops, ...level)).toEqual(says(1, "--initial '5'"))
    expect(await ofOps([...ops, ...inTurn([':txn [[:w 9 1]]'])], ...level, '--initial', '5')).toEqual(says(0, 'VALID'))
    expect((await ofOps([ops[0], ops[2], ops[1], ops[3]], ...level))[1]).not.toContain('--initial')
  })

  it('blames a failed add only if it began before the read had ended', async () => {
    const [read, add] = [inTurn([':read nil', '[5]']), ['1 :invoke :add 5', '1 :fail :add 5']]
    expect(await ofOps([...read, ...add])).toEqual(says(1, 'garbage-read'))
    expect(await ofOps([...add, ...read])).toEqual(says(1, 'aborted-read'))
  })

  it('finds a write cycle through a transaction of unknown outcome, unless a rollback explains it', async () => {
    const append = (value) => `:txn [[:append 1 ${value}] [:append 2 ${value}]]`
    const ops = [`1 :invoke ${append(2)}`, ...inTurn([append(1)], [':txn [[:r 1 [1 2]] [:r 2 [2 1]]]'])]
    expect(await ofOps(ops, '--isolation', 'read-uncommitted')).toEqual(says(1, 'G0'))
    const reading = (reads) =>
      ofOps([...ops.slice(0, 3), ...inTurn([`:txn [${reads}]`])], '--isolation', 'read-uncommitted')
    expect(await reading('[:r 1 [2 1]] [:r 2 [1]]')).toEqual(says(1, 'G0'))
    expect(await reading('[:r 1 [1 2]] [:r 2 [2]]')).toEqual(says(1, 'G0'))
    expect(await reading('[:r 1 [2]] [:r 2 [1]]')).toEqual(says(0, 'T1 may have aborted'))
    expect(await ofOps([...ops, `1 :ok ${append(2)}`], '--isolation', 'read-uncommitted')).toEqual(says(1, 'G0'))
  })

  it("says that a counter which lags may be Maelstrom's, if the file marks no final reads", async () => {
    expect(await ofOps(inTurn([':add 1'], [':read nil', '0']))).toEqual(says(1, "Maelstrom's counters may lag"))
  })

  it('decides the weakest levels of a counter whose strong levels are hard', async () => {
    const sums = [0, 0, 0]
    let seed = 1
    const draw = (below) => {
      seed = (seed * 48_271) % 2_147_483_647
      return seed % below
    }
    const ops = Array.from({ length: 400 }, () => {
      const [process, amount, isRead] = [draw(3), draw(5), draw(2) === 0]
      if (isRead) return [`${process} :invoke :read nil`, `${process} :ok :read ${sums[process]}`]
      for (const node of sums.keys()) if (node === process || draw(2) === 0) sums[node] += amount
      return [`${process} :invoke :add ${amount}`, `${process} :ok :add ${amount}`]
    })
    const { verdict, undecided } = JSON.parse(
      (await ofOps(ops.flat(), '--isolation', 'strict-serializable', '--json'))[1],
    )
    expect([verdict, undecided.includes('read-committed')]).toEqual(['invalid', false])
  })
})
