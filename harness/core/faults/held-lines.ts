/** Describes how a server's thread is stopped at a log line: the steps of the port `lines`, and what a run records of such a stop. */
import type { Json } from '../json.ts'

type OnNodes = { readonly port: 'lines'; readonly nodes: readonly string[] }

/**
 * - `trap` stops the first thread, on any of the nodes, that writes a matching line. It survives restarts, and catches only once.
 * - `release` removes the trap, and lets its thread go on unless a fault holds it.
 * - `hold` gives the trap's thread to a fault, which keeps it until `free`.
 */
export type LinesStep = OnNodes &
  (
    | { readonly do: 'trap'; readonly trap: number; readonly pattern: string; readonly flags?: string }
    | { readonly do: 'release'; readonly trap: number }
    | { readonly do: 'hold'; readonly fault: number; readonly trap: number }
    | { readonly do: 'free'; readonly fault: number }
  )

/** The check holds if the launcher reports that the fault's thread still waits in its write. */
export type LinesCheck = OnNodes & { readonly fault: number }

/** The id and the name that the kernel has for a thread, inside its container. */
export type ServerThread = { readonly id: number; readonly name: string }

/** The line at which a thread waited while a fault was injected. After a kill, the node's log lacks that line. */
export type HeldLine = {
  readonly node: string
  /** The line, without colour codes and secrets. A very long one is cut. */
  readonly line: string
  readonly thread: ServerThread
  /** The source of the regular expression that the line matched. */
  readonly pattern: string
  readonly flags?: string
  /** The time from which the step waited for the line. */
  readonly sinceNs: number
}

export function isHeldLine(json: Json | undefined): json is HeldLine {
  const { node, line, thread, pattern, sinceNs } = Object(json)
  const hasTexts = [node, line, pattern, thread?.name].every((text) => typeof text === 'string')
  return hasTexts && typeof sinceNs === 'number'
}
