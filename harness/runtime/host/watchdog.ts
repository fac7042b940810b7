/**
 * The watchdog is a separate process that ends ordeal's commands, clients and local servers once ordeal has ended, since nothing in this
 * process can act after a SIGKILL. It starts when it is first needed, and serves the whole process.
 */
import { spawn } from 'node:child_process'
import type { Socket } from 'node:net'
import { fileURLToPath } from 'node:url'
import { entryPoint } from '../../core/entry-points.ts'

export type Kept = {
  /** The watchdog ends the tree of the process that leads this session. */
  readonly leader?: number
  /** The time between SIGTERM and SIGKILL. Without it, the tree is killed at once. */
  readonly graceMs?: number
  /** If the leader has exited by itself, the watchdog spares what it left running. */
  readonly sparesLeftovers?: boolean
  /** The watchdog kills every process whose environment contains this text, even if it has left its tree. */
  readonly mark?: string
  /** The watchdog removes this folder last. */
  readonly folder?: string
}

export type Order = { readonly keep: Kept; readonly id: number } | { readonly release: number } | { readonly end: Kept }

const orders = new Set<Order>()
let lastId = 0
let input: Socket | undefined

/** Has the watchdog end this if ordeal ends first. The returned function cancels that. */
export function keep(kept: Kept): () => void {
  const order = { keep: kept, id: ++lastId }
  send(order)
  orders.add(order)
  return () => {
    if (orders.delete(order)) send({ release: order.id })
  }
}

/** Has the watchdog end this now. A search of all processes in ordeal's own process would hold up the clients. */
export function endByWatchdog(kept: Kept): void {
  send({ end: kept })
}

function send(order: Order): void {
  // A watchdog that replaces a killed one must learn all that is kept.
  const news = input === undefined ? [...orders, order] : [order]
  input ??= spawnWatchdog()
  input?.write(news.map((each) => `${JSON.stringify(each)}\n`).join(''))
}

/** A watchdog that fails is ignored, because ordeal also ends its processes itself. The next order starts a new one. */
function spawnWatchdog(): Socket | undefined {
  const child = spawn(process.execPath, [fileURLToPath(entryPoint('harness/runtime/host/watchdog-main'))], {
    detached: true, // A signal to ordeal's whole process group, such as Ctrl-C, must not end the watchdog.
    env: { ...process.env, NODE_OPTIONS: undefined }, // Some options, such as --inspect-brk, would keep it from starting.
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  const forget = () => {
    input = undefined
  }
  child.on('error', forget).on('exit', forget).unref()
  const pipe = child.stdin as Socket | undefined // It is missing if this process has run out of file descriptors.
  return pipe?.on('error', () => {}).unref()
}
