/** Defines faults that imitate operator errors, such as wiping data. Each acts once, and is verified by its result on each node. */
import { listed } from '../listed.ts'
import { type OwnFamilies, takesStep } from './conduct.ts'
import type { ConfigureStep } from './server-change.ts'

/**
 * `wipe` deletes the data of dead servers. `backup` copies the data of servers that are dead or paused, and `restore` replaces a dead
 * server's data with its latest copy. All changes are durable. With `folder`, only the volumes at or below it are affected.
 */
export type DataStep = OnNodes<'data'> & { readonly do: 'wipe' | 'backup' | 'restore'; readonly folder?: string }

/** `run` runs a command as the server's user, in its container or else on its data. `kill-named` sends SIGKILL to processes by name. */
export type InsideStep = OnNodes<'inside'> &
  ({ readonly do: 'run'; readonly command: readonly string[] } | { readonly do: 'kill-named'; readonly name: string })

export type MishapStep = DataStep | InsideStep | ConfigureStep

/** Why a fault such as a data wipe can never work on a node, and what the user can do about it. */
export type Obstacle = { readonly why: string; readonly hint: string }

/** A check that a fault such as a data wipe succeeded on each of the nodes. */
export type MishapCheck = OnNodes<'data' | 'inside'>

type OnNodes<Port> = { readonly port: Port; readonly fault: number; readonly nodes: readonly string[] }

export function losesData(family: string, own: OwnFamilies | undefined): boolean {
  return takesStep(family, own, 'data wipe', 'data restore')
}

/** Returns a sentence that says which of these families take synced data from a node, or undefined if none does. */
export function beyondRaft(families: Iterable<string>, own?: OwnFamilies): string | undefined {
  const losing = [...new Set(families)].filter((family) => losesData(family, own))
  if (losing.length === 0) return undefined
  const subject = losing.length === 1 ? `The fault ${losing[0]} lies` : `The faults ${listed(losing)} lie`
  return `${subject} beyond the promises of Raft and similar protocols, which assume that a node keeps what it has synced.`
}

export type MishapOutcome = { readonly holds: boolean; readonly detail: string }

/** Remembers whether a wipe, restore or the like worked on each node, to verify it later. A restarted server soon erases the evidence. */
export class Outcomes {
  readonly #found = new Map<string, MishapOutcome>()

  note(fault: number, node: string, outcome: MishapOutcome): void {
    this.#found.set(`${fault} ${node}`, outcome)
  }

  measure({ fault, nodes }: MishapCheck): { readonly holds: boolean; readonly detail: { [node: string]: string } } {
    const of = (node: string): MishapOutcome =>
      this.#found.get(`${fault} ${node}`) ?? { holds: false, detail: 'nothing was done' }
    return {
      holds: nodes.every((node) => of(node).holds),
      detail: Object.fromEntries(nodes.map((node) => [node, of(node).detail])),
    }
  }
}
