/** These tests give `ordeal check` the oddities that real stores of Jepsen, Maelstrom and etcd have. */
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { checked, folderOf, ofOps, ofText, says } from '../../support/checked-files.ts'
import { ednOf, inTurn } from '../../support/jepsen-text.ts'

const txtOf = (ops, prefix = '') =>
  ops.map((op) => `${prefix}${op.replace(/^(\S+) (\S+) (\S+) /, '$1\t$2\t$3\t')}\n`).join('')
const LOGGED = '2026-01-05 10:00:00,000{GMT}\tINFO\t[main] jepsen'
const logOf = (ops, test = '{:name "a"}') => `${LOGGED}.core: Running test:\n${test}\n${txtOf(ops, `${LOGGED}.util: `)}`
const ended = (type, op) => [`1 :invoke ${op}`, `1 :${type} ${op}`]

describe("Maelstrom's kafka test", () => {
  const send = (n) => [`:send [[:send "k" ${n}]]`, `[[:send "k" [${n} ${n}]]]`]
  const records = (...numbers) => ` {"k" [${numbers.map((n) => `[${n} ${n}]`).join(' ')}]}`
  const ops = (answers, sent = [0, 1]) =>
    inTurn(...sent.map(send), [':assign ["k"]'], ...answers.map((each) => [':poll [[:poll]]', `[[:poll${each}]]`]))
  const edn = (...given) => ednOf(ops(...given)).replaceAll(':f :assign', ':seek-to-beginning? true, :f :assign')
  const withFiles = (files) => checked(folderOf({ 'history.edn': edn(['', '']), ...files }))

  it.each([[['']], [[' nil']], [['', ' {}']], [[' {}', '']], [['', records(1)]]])(
    'is unknown if the answers of its polls are %j',
    async (answers) => {
      const answer = await ofText('history.edn', edn(answers))
      expect(answer).toEqual(says(5, 'never reached'))
      expect(answer).toEqual(says(5, 'history.txt'))
    },
  )

  it('is invalid if the last poll was really empty', async () => {
    expect(await ofText('history.edn', edn([' {}']))).toEqual(says(1, 'unseen'))
  })

  it('takes the missing answers from another file in its folder', async () => {
    const whole = ops([records(0, 1), ' {}'])
    expect(await withFiles({ 'history.txt': txtOf(whole) })).toEqual(says(0, 'from history.txt'))
    expect(await withFiles({ 'history.txt': '', 'jepsen.log': logOf(whole) })).toEqual(says(0, 'from jepsen.log'))
  })

  it('takes them also if it is large enough to be read in pieces', async () => {
    const sent = [...Array(2_500).keys()]
    const files = { 'history.edn': edn([''], sent), 'history.txt': txtOf(ops([records(...sent)], sent)) }
    expect(await withFiles(files)).toEqual(says(0, 'from history.txt'))
  })

  it('shows a lost end of the log, which neither file shows alone', async () => {
    expect(await withFiles({ 'history.txt': txtOf(ops([records(0), ' {}'])) })).toEqual(says(1, 'unseen'))
  })

  it('takes no answers from the file of another test', async () => {
    expect(await withFiles({ 'history.txt': txtOf(ops([records(2, 3), ' {}'], [2, 3])) })).toEqual(
      says(5, 'never reached'),
    )
  })

  it('is recognized by the operations in its log, and not by the printed generator', async () => {
    const log = logOf(ops([records(0, 1)]), '{:gen ({:f :txn,\n :value [[:append\n 9 1]]})}')
    expect(await ofText('jepsen.log', log)).toEqual(says(0, 'Chose log'))
  })
})

describe("Jepsen's text files", () => {
  const register = (seen) => inTurn([':write 1'], [':read nil', seen])

  it.each([
    'no fit:\n\n{:in Int,\n {:key :id} Any}',
    '\nexpected :ok but got nothing',
    'refused:\n503 fail to connect\n :type :info :f :write',
    'thrown by jepsen.util$timeout\n\tat jepsen.util$timeout.invoke(util.clj:1)',
  ])('may have the error %j, and the operations behind it count', async (error) => {
    const ops = ['1 :invoke :write 2', `1 :fail :write 2\t${error}`, ...register('2')]
    for (const text of [txtOf(ops), logOf(ops)]) expect(await ofText('h', text)).toEqual(says(1, 'aborted-read'))
  })

  it('may have the colours of a console', async () => {
    expect(await ofText('h', `\u001b[32m${txtOf(register('1\u001b[0m'))}`)).toEqual(says(0, '2 operations ok'))
  })

  it('are still refused for a mistyped operation behind an error', async () => {
    const text = txtOf(['1 :invoke :write 2', '1 :info :write 2\ttimeout', '0 :invok :read nil'])
    expect(await ofText('history.txt', text)).toEqual(says(2, 'line 3'))
  })

  it('may use a Windows code page in messages and errors, but not in values', async () => {
    const inCodePage = (text) => ofText('h', Buffer.from(text, 'latin1'))
    expect(await inCodePage(logOf(register('1'), 'café'))).toEqual(says(0, 'VALID'))
    expect(await inCodePage(ednOf([...ended('fail', ':write 2 :error "é"'), ...register('1')]))).toEqual(
      says(0, 'VALID'),
    )
    expect(await inCodePage(logOf(register('"é"'), 'café'))).toEqual(says(2, 'line 6: not UTF-8'))
  })

  it.each([logOf([]), `Compiling\n${logOf([])}`, logOf([':nemesis :info :start nil']), '[]\n'])(
    'are unknown without operations, as in %j',
    async (text) => {
      expect(await ofText('jepsen.log', text)).toEqual(says(5, 'no operations'))
    },
  )
})

describe('a history without an acknowledged write', () => {
  const SERIALIZABLE = ['--isolation', 'serializable']

  it.each([
    [':write 1', ':read nil', 'nil', '1', []],
    [':write [7 1]', ':read [7 nil]', '[7 nil]', '[7 1]', []],
    [':write 1', ':read nil', '5', '1', ['--initial', '5']],
    [':add 1', ':read nil', '0', '1', []],
    [':add 1', ':read nil', '[]', '[1]', []],
    [':add 1', ':read nil', '[]', '[1]', ['--model', 'set']],
    [':enqueue 1', ':dequeue nil', 'nil', '1', ['--model', 'fifo-queue']],
    [':txn [[:append 1 1]]', ':txn [[:r 1 nil]]', '[[:r 1 []]]', '[[:r 1 [1]]]', SERIALIZABLE],
    [':txn [[:w 1 0]]', ':txn [[:r 1 nil]]', '[[:r 1 nil]]', '[[:r 1 0]]', SERIALIZABLE],
  ])('is unknown unless a read shows %s (%#)', async (write, read, before, after, args) => {
    const exitCodes = []
    for (const type of ['fail', 'info'])
      for (const seen of [before, after])
        exitCodes.push((await ofOps([...ended(type, write), ...inTurn([read, seen])], ...args))[0])
    expect(exitCodes).toEqual([5, 1, 5, 0])
  })

  it('is unknown for a queue that was drained', async () => {
    expect(await ofOps([...ended('fail', ':enqueue 1'), ...inTurn([':drain nil', '[]'])])).toEqual(
      says(5, 'No verdict'),
    )
  })

  it.each(['nil', '[]', '0'])('is unknown without a model if it only reads %s', async (seen) => {
    expect(await ofOps(inTurn([':read nil', seen]))).toEqual(says(5, 'no write'))
  })

  it("has its failures counted, also in ordeal's own format", async () => {
    const ops = [...ended('fail', ':write 1'), ...inTurn([':read nil'])]
    const own = ops.map((op) =>
      op.replace(/(.) :(\w+) :(\w+) (.+)/, '{"process":$1,"type":"$2","f":"$3","value":$4}\n'),
    )
    for (const text of [ednOf(ops), own.join('').replaceAll('nil', 'null')])
      expect(await ofText('h', text)).toEqual(says(5, 'no write is known'))
    expect(await ofOps(ops)).toEqual(says(5, '1 failed'))
  })
})

describe("Porcupine's operations as JSON", () => {
  const line = (Call, Input, Output) => `${JSON.stringify({ ClientId: 1, Input, Call, Output, Return: Call + 1 })}\n`
  const step = { Type: 'put-operation', Put: { Key: 'k1', Value: { Value: 'v' } } }
  const put = (Output) => line(1, { Type: 'txn', Txn: { OperationsOnSuccess: [step] } }, Output)
  const keys = (KVs, Revision = 2, option = 'KeysOnly') =>
    line(
      5,
      { Type: 'range', Range: { Start: 'k', End: 'l', [option]: true } },
      { Range: { KVs, Count: KVs.length }, Revision },
    )
  const [done, lost] = [put({ Txn: { Results: [{}] }, Revision: 2 }), put({ Error: 'timeout' })]
  const found = { Key: 'k1', Value: { Value: '', Hash: 0 }, ModRevision: 2, Version: 1 }

  it.each([
    ['right keys', done + keys([found]), 0, 'VALID'],
    ['the key of a put that timed out', lost + keys([found]), 0, 'VALID'],
    ['the key of a put that is only known to be persisted', put({ Persisted: true }) + keys([found]), 0, 'VALID'],
    ['a missing key', done + keys([]), 1, 'line 2'],
    ['a wrong revision', done + keys([{ ...found, ModRevision: 1 }]), 1, 'line 2'],
    ['no write', lost + keys([], 1), 5, 'no write'],
    ['an unknown option', done + keys([], 2, 'CountOnly'), 2, 'CountOnly'],
  ])('are judged if they are from etcd, and a read of keys shows %s', async (_, text, exitCode, said) => {
    expect(await checked(folderOf({ 'Test/17/client-1/operations.json': text }))).toEqual(says(exitCode, said))
  })

  it("are refused if a folder has several of etcd's reports", async () => {
    const folder = folderOf({ '1/client-1/operations.json': done, '2/client-1/operations.json': done })
    expect(await checked(folder)).toEqual(says(2, join(folder, '2')))
  })

  it.each([
    `[${line(1, { Op: 2, Key: 'k', Value: 'v' }, { Value: '' })}]`,
    line(1, { Type: 'put' }, {}),
    line(1, 7, null).toLowerCase(),
    '[{"ClientId":0,"Kind":false,"Value":{},"Id":0}]',
  ])('are refused by name if they are from another model, as in %s', async (text) => {
    for (const args of [[], ['--model', 'kv']])
      expect(await ofText('h.json', text, ...args)).toEqual(says(2, 'history of Porcupine'))
  })
})
