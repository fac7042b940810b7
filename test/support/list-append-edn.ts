/** Writes the history.edn of Jepsen's list-append test against a serializable store. */
import { closeSync, openSync, writeSync } from 'node:fs'
import { draws } from '../checkers/isolation-ts/random-history.ts'

const CLIENTS = 20
const KEYS = 10
const OPS = 4
/** As in Jepsen, a key is replaced when its list is this long. */
const LIST_MAX = 32

/** Yields the lines. One transaction in 50 fails, and one in 200 takes effect but crashes its process. */
export function* listAppendLines(transactions: number, seed = 1): Generator<string> {
  const below = draws(seed)
  const slots = Array.from({ length: KEYS }, (_, key) => ({ key, next: 1, list: [] as number[] }))
  const processes = Array.from({ length: CLIENTS }, (_, process) => process)
  const running = new Map<number, { key: number; list: number[]; element?: number }[]>()
  let index = 0
  const line = (type: string, client: number, ops: readonly string[]) =>
    `{:index ${index}, :time ${++index * 130_000}, :type :${type}, :process ${processes[client]}, :f :txn, :value [${ops.join(' ')}]}\n`
  const asked = ({ key, element }) => (element === undefined ? `[:r ${key} nil]` : `[:append ${key} ${element}]`)
  const draw = () => {
    const at = below(KEYS)
    if (slots[at].next > LIST_MAX) slots[at] = { key: slots[at].key + KEYS, next: 1, list: [] }
    const { key, list } = slots[at]
    return { key, list, element: below(2) === 0 ? undefined : slots[at].next++ }
  }
  for (let begun = 0; begun < transactions || running.size > 0; ) {
    const client = below(CLIENTS)
    const ops = running.get(client)
    running.delete(client)
    if (ops === undefined) {
      if (begun++ >= transactions) continue
      running.set(client, Array.from({ length: OPS }, draw))
      yield line('invoke', client, running.get(client).map(asked))
      continue
    }
    const luck = below(200)
    const type = luck < 4 ? 'fail' : luck === 4 ? 'info' : 'ok'
    const answers = ops.map(({ key, list, element }) => {
      if (element !== undefined && type !== 'fail') list.push(element)
      const isAnswered = element === undefined && type === 'ok' && list.length > 0
      return isAnswered ? `[:r ${key} [${list.join(' ')}]]` : asked({ key, element })
    })
    yield line(type, client, answers)
    if (type === 'info') processes[client] += CLIENTS
  }
}

export function writeListAppend(path: string, transactions: number): void {
  const file = openSync(path, 'w')
  const lines = listAppendLines(transactions)
  for (let some = ['']; some.length > 0; ) {
    writeSync(file, some.join(''))
    some = Array.from({ length: 10_000 }, () => lines.next().value).filter((each) => each !== undefined)
  }
  closeSync(file)
}
