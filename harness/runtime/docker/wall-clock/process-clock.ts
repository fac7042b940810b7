/**
 * Skews, reads back and restores the clocks of one running process by patching its vDSO. patch.ts and control-block.ts
 * compute the bytes to write.
 */
import { EnvironmentError } from '../../../core/errors.ts'
import {
  decodeSlot,
  encodeSel,
  encodeSlot,
  MAGIC,
  nextSel,
  SEL_AT,
  SLOT_BYTES,
  type Slot,
  slotAt,
  TRUE_TIMES,
} from './control-block.ts'
import { isInsideHook, type Patch, planPatch, presentPatch, type Write } from './patch.ts'
import { VdsoMemory } from './process-memory.ts'
import { whileStopped } from './stand-still.ts'

/** The number of times a process is stopped in the hope that no thread is inside the bytes to be patched. */
const TRIES = 20

export class ProcessClock {
  readonly pid: number
  readonly #memory: VdsoMemory
  readonly #patch: Patch

  private constructor(pid: number, memory: VdsoMemory, patch: Patch) {
    this.pid = pid
    this.#memory = memory
    this.#patch = patch
  }

  /**
   * Patches the process unless it is already patched. A fresh patch shows true time. Throws EnvironmentError NO_VDSO,
   * PROCESS_GONE or NOT_STOPPED, or a kernel error: ENOENT or ESRCH if the process is gone, and EACCES, EPERM or EIO if
   * access is refused.
   */
  static open(pid: number): ProcessClock {
    const memory = new VdsoMemory(pid)
    try {
      const image = memory.image()
      const present = presentPatch(image)
      const patch = present ?? planPatch(image)
      if (!patch.hooks.every(({ at, bytes }) => image.subarray(at, at + bytes.length).equals(bytes)))
        hook(pid, memory, patch, present === undefined ? [patch.stub] : [])
      return new ProcessClock(pid, memory, patch)
    } catch (error) {
      memory.close()
      throw error
    }
  }

  /** Changes the skew atomically, without stopping the process's threads. */
  set(slot: Slot): void {
    const next = nextSel(this.#sel())
    this.#memory.write(this.#patch.stub.at + slotAt(next), encodeSlot(slot))
    this.#memory.write(this.#patch.stub.at + SEL_AT, encodeSel(next))
  }

  /** Reads the current skew from the process. Throws NO_VDSO if its clock functions no longer go through the stub. */
  read(): Slot {
    for (const { at, bytes } of this.#patch.hooks)
      if (!this.#memory.read(at, bytes.length).equals(bytes))
        throw new EnvironmentError('NO_VDSO', 'its clock is read past the stub')
    return decodeSlot(this.#memory.read(this.#patch.stub.at + slotAt(this.#sel()), SLOT_BYTES))
  }

  /**
   * Returns true if the injected clock code is still in the process's memory. It is gone once the process has exited or
   * executed another program.
   */
  isLive(): boolean {
    try {
      return this.#memory.read(this.#patch.stub.at, MAGIC.length).equals(MAGIC)
    } catch {
      return false
    }
  }

  /**
   * Restores the vDSO's original clock functions. The injected code stays in memory and returns true time, because
   * threads may still be executing it.
   */
  revert(): void {
    this.set(TRUE_TIMES)
    writeStopped(this.pid, this.#memory, this.#patch, this.#patch.undo)
  }

  close(): void {
    this.#memory.close()
  }

  #sel(): number {
    return Number(this.#memory.read(this.#patch.stub.at + SEL_AT, 8).readBigUInt64LE(0))
  }
}

function hook(pid: number, memory: VdsoMemory, patch: Patch, before: readonly Write[]): void {
  writeStopped(pid, memory, patch, [...before, ...patch.hooks])
}

/**
 * Writes into the vDSO while all threads are stopped. It retries while a thread is stopped within the first five bytes
 * of a clock function, which the patch overwrites with a jump.
 */
function writeStopped(pid: number, memory: VdsoMemory, patch: Patch, writes: readonly Write[]): void {
  for (let tries = 0; tries < TRIES; tries++) {
    const isDone = whileStopped(pid, (counters) => {
      if (counters.some((counter) => isInsideHook(patch, counter - memory.base))) return false
      for (const { at, bytes } of writes) memory.write(at, bytes)
      return true
    })
    if (isDone) return
  }
  throw new EnvironmentError('NOT_STOPPED', `a thread of process ${pid} never left the beginning of a clock function`)
}
