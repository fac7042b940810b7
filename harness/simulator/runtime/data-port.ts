/** Wipes, copies and restores the disks of simulated nodes. */
import { type DataStep, Outcomes } from '../../core/faults/mishaps.ts'
import type { DiskFile } from './disk-file.ts'
import type { Process } from './process.ts'

export class SimDataPort extends Outcomes {
  readonly #processOf: (node: string) => Process
  readonly #backups = new Map<string, ReadonlyMap<string, DiskFile>>()

  constructor(processOf: (node: string) => Process) {
    super()
    this.#processOf = processOf
  }

  perform({ do: what, fault, nodes }: DataStep): void {
    for (const node of nodes) {
      const { disk, syncs, isRunning } = this.#processOf(node)
      const count = (): number => [...disk.image().values()].flat().length
      const [before, files] = [count(), what === 'wipe' ? new Map() : this.#backups.get(node)]
      if (what === 'backup') this.#backups.set(node, disk.copy())
      else if (isRunning || files === undefined) continue
      else {
        syncs.abandonAll()
        disk.replaceWith(files)
      }
      this.note(fault, node, { holds: before + count() > 0, detail: `records: ${before} before, ${count()} after` })
    }
  }
}
