#!/usr/bin/env node
/**
 * The command `ordeal`. Works in a clean clone before any build: prefers the sources, else takes dist/; makes packages of
 * this workspace resolve from their sources; and on an old Node hands over to a recent one.
 * Plain JavaScript that any Node from 18 on reads.
 */
import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { constants } from 'node:os'
import { dirname, join, sep } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { findNode, isRecent } from './find-node.js'

const HERE = dirname(fileURLToPath(import.meta.url))
/** Exit code for "this machine cannot do it". */
const ENVIRONMENT = 3
/** In the environment of the process that is handed over to. */
const HANDED_OVER = 'ORDEAL_HANDED_OVER'
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP']

if (isRecent(process.version)) await start()
else handOver()

async function start() {
  if (process.env[HANDED_OVER] !== undefined) {
    delete process.env[HANDED_OVER]
    // People know the parent's process alone. If that was killed, this one ends as after a signal.
    process.once('disconnect', () => process.kill(process.pid, 'SIGTERM'))
    process.channel?.unref()
  }
  const source = join(HERE, 'main.ts')
  const fromSource = existsSync(source)
  if (fromSource) await import('../from-source.js')
  const entry = fromSource ? source : join(HERE, '../../dist/harness/cli/main.js')
  const { mainOfProcess } = await import(pathToFileURL(entry).href)
  // At once: what still holds the process open is a leak; and with a request pending on a handle that nobody waits for,
  // Node, left to end by itself, turns forever in its own clean-up (Environment::CleanupHandles).
  const exitCode = await mainOfProcess(process.argv.slice(2))
  await Promise.all([process.stdout, process.stderr].map(allIsWritten))
  process.exit(exitCode)
}

/** What was printed to a pipe may still wait for its reader. A reader that is gone gets nothing more. */
function allIsWritten(stream) {
  return new Promise((resolve) => {
    if (stream.writable) stream.write('', () => resolve())
    else resolve()
  })
}

/** How to get a Node that findNode sees. An installed package has no lock file, which `npm ci` needs. */
function anotherNode() {
  return HERE.split(sep).includes('node_modules')
    ? 'add one to the project that ordeal is installed in: npm install --save-dev node@24'
    : 'run `npm ci` in the folder of ordeal: it brings one of its own.'
}

/** Runs the same command on a recent Node, passing on its signals and its end. */
function handOver() {
  const node = findNode(HERE)
  if (node === undefined) {
    console.error(`error: ordeal needs Node 22.22 or newer (22.x) or 24 and newer; this is ${process.version}`)
    console.error(`  Install a recent Node, or ${anotherNode()}`)
    process.exitCode = ENVIRONMENT
    return
  }
  let signalled
  for (const signal of SIGNALS) {
    process.on(signal, () => {
      signalled ??= signal
      child.kill(signal)
    })
  }
  const child = spawn(node, [fileURLToPath(import.meta.url), ...process.argv.slice(2)], {
    env: { ...process.env, [HANDED_OVER]: '1' },
    stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
  })
  child.on('error', (error) => {
    console.error(`error: cannot start ${node}: ${error.message}`)
    process.exitCode = ENVIRONMENT
  })
  child.on('exit', (code, signal) => {
    // A signal may come when the child has just ended, with 0.
    const endedBy = signal ?? (code === 0 ? signalled : undefined)
    process.exitCode = endedBy === undefined ? code : 128 + constants.signals[endedBy]
    if (endedBy === undefined) return
    process.removeAllListeners(endedBy)
    process.kill(process.pid, endedBy)
  })
}
