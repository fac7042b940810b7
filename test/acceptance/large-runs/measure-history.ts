/**
 * Measures the time and memory that it takes to read a history of a million operations (two million lines). Prints one
 * line of JSON. If FILE is given, it is read instead of a generated history.
 * Usage: node --conditions=ordeal-source measure-history.ts [OPERATIONS] [FILE]
 */
import { spawnSync } from 'node:child_process'
import { closeSync, mkdtempSync, openSync, rmSync, statSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const WORKERS = 10

/** Writes a history of the register workload, in which one operation in 50 ends with `info`. */
async function generate(path, operations) {
  const { Random } = await import('../../../harness/core/random.ts')
  const { encodeOp } = await import('../../../harness/core/history/history-file.ts')
  const random = Random.stream(1, 'measure')
  const workers = Array.from({ length: WORKERS }, (_, process) => ({ process, node: `n${1 + (process % 5)}` }))
  const file = openSync(path, 'w')
  let nextProcess = WORKERS
  let time = 0
  let batch = ''
  for (let index = 0; index < 2 * operations; index++) {
    const worker = workers[index % WORKERS]
    time += random.integer(0, 200_000)
    if (worker.open === undefined) {
      const f = random.pick(['read', 'write', 'cas'])
      const value = f === 'read' ? null : f === 'write' ? index + 1 : [index + 1, index + 2]
      worker.open = { f, value, key: `k${random.integer(0, 499)}` }
      batch += encodeOp({ index, time, process: worker.process, type: 'invoke', ...worker.open, node: worker.node })
    } else {
      const { f, value, key } = worker.open
      const common = { index, time, process: worker.process, f, key, node: worker.node }
      worker.open = undefined
      if (random.integer(0, 49) === 0) {
        const error = { code: 'DEADLINE', message: 'no answer within 2000 ms' }
        batch += encodeOp({ ...common, type: 'info', value, error })
        worker.process = nextProcess++
      } else
        batch += encodeOp({
          ...common,
          type: 'ok',
          value: f === 'cas' ? { applied: true, revision: index } : [index, index],
        })
    }
    if (batch.length > 65_536) {
      writeSync(file, batch)
      batch = ''
    }
  }
  writeSync(file, batch)
  closeSync(file)
}

async function measure(path) {
  const { readHistoryFile } = await import('../../../harness/run/store/reader.ts')
  const start = performance.now()
  const { history } = readHistoryFile(path)
  const seconds = Number(((performance.now() - start) / 1000).toFixed(2))
  const peakMb = Math.round(process.resourceUsage().maxRSS / 1024)
  console.log(JSON.stringify({ ops: history.length, fileMb: Math.round(statSync(path).size / 1e6), seconds, peakMb }))
}

const [operations = '1000000', path] = process.argv.slice(2)
if (path !== undefined) await measure(path)
else {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-measure-'))
  try {
    await generate(join(folder, 'history.jsonl'), Number(operations))
    // The history is read in a new process, so that the memory used to write it is not measured.
    const { status } = spawnSync(
      process.execPath,
      [...process.execArgv, import.meta.filename, operations, join(folder, 'history.jsonl')],
      {
        stdio: 'inherit',
      },
    )
    process.exitCode = status ?? 1
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}
