/**
 * Computes the writes that redirect a vDSO's clock functions through the stub, and the writes that undo that. Only a
 * five-byte jump at the start of each function overwrites live code. The stub goes into the padding after the image.
 */
import { EnvironmentError } from '../../../core/errors.ts'
import { MAGIC, readSaved, STUB, writeSaved } from './control-block.ts'
import { functionsOf, paddingOf } from './elf.ts'
import { JUMP_BYTES, jump, movedPrologue } from './prologue.ts'

/**
 * A vDSO function that reads the clock, with the offsets in the stub of its replacement and of the call to the
 * original.
 */
type Hook = { readonly name: string; readonly entry: number; readonly originalAt?: number }

const HOOKS: readonly Hook[] = [
  { name: '__vdso_clock_gettime', entry: 0x100, originalAt: 0x2c0 },
  { name: '__vdso_gettimeofday', entry: 0x180, originalAt: 0x2e0 },
  { name: '__vdso_time', entry: 0x200 },
]
const ORIGINAL_BYTES = 32

export type Write = { readonly at: number; readonly bytes: Buffer }

/** The writes that patch a vDSO. Their offsets count from the start of the image. */
export type Patch = {
  readonly stub: Write
  /** The writes that put a jump at the start of each function. */
  readonly hooks: readonly Write[]
  /** The writes that restore the original bytes. */
  readonly undo: readonly Write[]
}

/**
 * Plans the patch for a vDSO image. Throws EnvironmentError NO_VDSO if it has no room for the stub or lacks
 * clock_gettime.
 */
export function planPatch(image: Buffer): Patch {
  const functions = functionsOf(image)
  const stubAt = paddingOf(image, STUB.length)
  if (stubAt === undefined) throw new EnvironmentError('NO_VDSO', 'its vDSO has no room left behind it')
  if (!functions.has(HOOKS[0]?.name ?? '')) throw new EnvironmentError('NO_VDSO', 'its vDSO reads no clock')
  const stub = Buffer.from(STUB)
  const found = HOOKS.flatMap((hook) => {
    const at = functions.get(hook.name)
    return at === undefined ? [] : [{ ...hook, at }]
  })
  for (const [i, { at, originalAt }] of found.entries()) {
    writeSaved(stub, i, { at, bytes: image.subarray(at, at + 8) })
    if (originalAt === undefined) continue
    // Copy the function's first instructions into the injected code, so that it can still call the original. If they
    // cannot be relocated, it reads the true time with a slower system call.
    movedPrologue(image, at, stubAt + originalAt, ORIGINAL_BYTES)?.copy(stub, originalAt)
  }
  return {
    stub: { at: stubAt, bytes: stub },
    hooks: found.map(({ at, entry }) => hookOf(image.subarray(at, at + 8), at, stubAt + entry)),
    undo: found.map(({ at }) => ({ at, bytes: Buffer.from(image.subarray(at, at + 8)) })),
  }
}

/**
 * Reads back the patch from a vDSO that was patched earlier, possibly by another ordeal process, so that it can be
 * reused or undone. Returns undefined if the vDSO contains no injected code.
 */
export function presentPatch(image: Buffer): Patch | undefined {
  const stubAt = image.indexOf(MAGIC)
  if (stubAt < 0) return undefined
  const bytes = Buffer.from(image.subarray(stubAt, stubAt + STUB.length))
  const functions = functionsOf(image)
  const undo = HOOKS.flatMap((_, i) => readSaved(bytes, i) ?? [])
  const entryOf = (at: number) => HOOKS.find(({ name }) => functions.get(name) === at)?.entry
  const hooks = undo.flatMap(({ at, bytes: saved }) => {
    const entry = entryOf(at)
    return entry === undefined ? [] : [hookOf(saved, at, stubAt + entry)]
  })
  return { stub: { at: stubAt, bytes }, hooks, undo }
}

/** Returns true if a thread that is stopped at this offset would resume in the middle of a hook's jump instruction. */
export function isInsideHook({ hooks }: Patch, offset: number): boolean {
  return hooks.some(({ at }) => offset > at && offset < at + JUMP_BYTES)
}

function hookOf(entry: Buffer, at: number, to: number): Write {
  const bytes = Buffer.from(entry)
  jump(at, to).copy(bytes)
  return { at, bytes }
}
