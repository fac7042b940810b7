/** Measures the check of one million records in transactions. It needs no engine. */
import { appendFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { jepsenLineOf, kafkaOps } from '../../support/kafka-model.ts'
import { measuredCommand } from '../isolation/whole-command.ts'
import { SHIM } from '../support/ordeal.ts'
import { runScript } from '../support/script-case.ts'

const RECORDS = 1_000_000
const KEYS = 16

/** The model's transactions are small, and abort and rebalance often. Each record is polled about twice. */
const modelOps = () => kafkaOps({ seed: 1, records: RECORDS, keys: KEYS })

function written(file, ops, lineOf) {
  let [index, text] = [0, '']
  for (const op of ops) {
    text += lineOf(op, index++)
    if (text.length < 1 << 20) continue
    appendFileSync(file, text)
    text = ''
  }
  appendFileSync(file, text)
  return { records: RECORDS, operations: index / 2, fileMegabytes: Math.round(statSync(file).size / 1e6) }
}

const isWithinTarget = ({ cpuSeconds, megabytes }) => cpuSeconds <= 10 && megabytes <= 1000

/** Measures the checker on ordeal's own history. The memory includes the history, but the time does not include reading it. */
export function largeHistory(out) {
  const file = join(out, 'history.jsonl')
  const size = written(file, modelOps(), (op, index) => `${JSON.stringify({ index, time: index, ...op })}\n`)
  const figures = JSON.parse(runScript('kafka/measure-check.ts', [file]).at(-1))
  return { figures: { ...size, ...figures }, met: figures.verdict === 'valid' && isWithinTarget(figures) }
}

/** Measures `ordeal check` as a whole command, on a history as Jepsen would write it. */
export function largeFile(out) {
  const file = join(out, 'history.edn')
  const size = written(file, modelOps(), jepsenLineOf)
  const { figures } = measuredCommand(SHIM, ['check', file])
  return { figures: { ...size, ...figures }, met: figures.status === 0 && isWithinTarget(figures) }
}
