/**
 * Computes the writes that redirect a vDSO's clock functions through the stub. Only one jump at the start of each
 * function overwrites live code. The stub goes into the padding after the image.
 */
import { functionsOf, machineOf, paddingOf, unpatchable } from './elf.ts'
import { jump, movedPrologue } from './prologue.ts'
import { redirectArm64 } from './prologue-arm64.ts'
import { STUB_AARCH64 } from './stub-aarch64.ts'
import { STUB_X86_64 } from './stub-x86_64.ts'

/** Bytes to write into the vDSO image, at the offset `at` from its start. */
export type PatchBytes = { readonly at: number; readonly bytes: Buffer }
export type Patch = { readonly stub: PatchBytes; readonly hooks: readonly PatchBytes[] }

/** A vDSO clock function, with two offsets into the injected code: its replacement, and the call to the original function. */
type Hooked = { readonly name: string; readonly entry: number; readonly original?: number }
/** Machine code that redirects a clock function. Without `atOriginal`, the replacement gets the real time by a slower system call. */
type Redirection = { readonly hook: PatchBytes; readonly atEntry?: Buffer; readonly atOriginal: Buffer | undefined }
type Processor = {
  readonly stub: string
  readonly hooked: readonly [Hooked, ...Hooked[]]
  redirect(image: Buffer, start: number, entry: number, original: number): Redirection
}

const X86_64: Processor = {
  stub: STUB_X86_64,
  hooked: [
    { name: '__vdso_clock_gettime', entry: 0x100, original: 0x2c0 },
    { name: '__vdso_gettimeofday', entry: 0x180, original: 0x2e0 },
    { name: '__vdso_time', entry: 0x200 },
  ],
  redirect: (image, at, entry, original) => ({
    hook: { at, bytes: jump(at, entry) },
    atOriginal: movedPrologue(image, at, original, 0x20),
  }),
}

const ARM64: Processor = {
  stub: STUB_AARCH64,
  hooked: [
    { name: '__kernel_clock_gettime', entry: 0x100, original: 0x1e0 },
    { name: '__kernel_gettimeofday', entry: 0x150, original: 0x1f0 },
  ],
  redirect: redirectArm64,
}

const BY_ELF_MACHINE: { readonly [machine: number]: Processor } = { 62: X86_64, 183: ARM64 }

/** Plans the patch for a vDSO image. Throws EnvironmentError NO_VDSO if it cannot be patched safely. */
export function planPatch(image: Buffer): Patch {
  const processor = BY_ELF_MACHINE[machineOf(image)]
  if (processor === undefined) throw unpatchable('is neither for x86-64 nor for arm64')
  const functions = functionsOf(image)
  const bytes = Buffer.from(processor.stub, 'base64')
  const at = paddingOf(image, bytes.length)
  if (at === undefined) throw unpatchable(`has no room for a patch of ${bytes.length} bytes`)
  if (!functions.has(processor.hooked[0].name)) throw unpatchable('lacks clock_gettime')
  const hooks = processor.hooked.flatMap(({ name, entry, original }) => {
    const start = functions.get(name)
    if (start === undefined) return []
    const { hook, atEntry, atOriginal } = processor.redirect(image, start, at + entry, at + (original ?? 0))
    atEntry?.copy(bytes, entry)
    if (original !== undefined) atOriginal?.copy(bytes, original)
    return hook
  })
  return { stub: { at, bytes }, hooks }
}
