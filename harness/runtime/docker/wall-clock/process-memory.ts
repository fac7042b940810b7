/**
 * Reads and writes one process's vDSO through /proc/PID/mem. A forced write into a private mapping copies the page, so
 * no other process is affected. The caller must have checked that the process belongs to the run
 * (container-processes.ts).
 */
import { closeSync, openSync, readFileSync, readSync, writeSync } from 'node:fs'
import { EnvironmentError } from '../../../core/errors.ts'

export class VdsoMemory {
  readonly base: number
  readonly #bytes: number
  readonly #file: number

  /**
   * Opens the process's memory. Throws EnvironmentError PROCESS_GONE, or the kernel's ENOENT, ESRCH, EACCES or EPERM.
   */
  constructor(pid: number) {
    const line = readFileSync(`/proc/${pid}/maps`, 'latin1')
      .split('\n')
      .find((each) => each.endsWith('[vdso]'))
    const [begin = Number.NaN, end = Number.NaN] = (line?.split(' ')[0] ?? '')
      .split('-')
      .map((hex) => parseInt(hex, 16))
    // Positions are numbers, because fs.writeSync ignores a bigint position.
    if (!Number.isSafeInteger(begin) || !Number.isSafeInteger(end))
      throw new EnvironmentError('PROCESS_GONE', 'it has no vDSO: it has ended')
    this.base = begin
    this.#bytes = end - begin
    this.#file = openSync(`/proc/${pid}/mem`, 'r+')
  }

  /** Returns the whole vDSO image. Throws PROCESS_GONE if the process has exited or executed another program. */
  image(): Buffer {
    return this.read(0, this.#bytes)
  }

  read(at: number, bytes: number): Buffer {
    const buffer = Buffer.alloc(bytes)
    if (readSync(this.#file, buffer, 0, bytes, this.base + at) !== bytes) throw gone()
    return buffer
  }

  /** Writes into the vDSO. It fails with EIO if the kernel does not allow forced writes. */
  write(at: number, bytes: Buffer): void {
    if (writeSync(this.#file, bytes, 0, bytes.length, this.base + at) !== bytes.length) throw gone()
  }

  close(): void {
    closeSync(this.#file)
  }
}

function gone(): EnvironmentError {
  return new EnvironmentError('PROCESS_GONE', 'its memory is gone')
}
