/**
 * Parses the vDSO, the small ELF library that the kernel maps into every process so that it can read the clock without
 * a system call. Symbols are found as a loader would: through PT_DYNAMIC, then DT_SYMTAB, DT_STRTAB and DT_HASH (System
 * V ABI, chapter 5).
 */
import { EnvironmentError } from '../../../core/errors.ts'

const ELF_MAGIC = 0x7f454c46
const PT_LOAD = 1
const PT_DYNAMIC = 2
const DT_HASH = 4
const DT_STRTAB = 5
const DT_SYMTAB = 6
const PROGRAM_HEADER_BYTES = 56
const SYMBOL_BYTES = 24
/**
 * Code that is injected into the padding at the end of the vDSO starts at a multiple of this many bytes, on a cache
 * line of its own.
 */
const ALIGNMENT = 64

export function unpatchable(why: string): EnvironmentError {
  return new EnvironmentError('NO_VDSO', `the vDSO of the engine's kernel ${why}`, {
    hint: 'Use another kernel on x86-64 or arm64, or leave out the clock faults.',
  })
}

/** Returns the ELF number of the image's processor. */
export function machineOf(image: Buffer): number {
  if (image.length < 64 || image.readUInt32BE(0) !== ELF_MAGIC) throw unpatchable('is missing')
  return image.readUInt16LE(18)
}

/** Returns the offset of each function in the vDSO image, by name. */
export function functionsOf(image: Buffer): ReadonlyMap<string, number> {
  const { bias, dynamic } = segmentsOf(image)
  const symbols = dynamic.get(DT_SYMTAB)
  const strings = dynamic.get(DT_STRTAB)
  if (symbols === undefined || strings === undefined) throw unpatchable('has no symbols')
  const hash = dynamic.get(DT_HASH)
  // Without a hash table, the symbol table is taken to end where the string table begins.
  const count =
    hash === undefined ? Math.floor((strings - symbols) / SYMBOL_BYTES) : image.readUInt32LE(hash - bias + 4)
  const functions = new Map<string, number>()
  for (let i = 1; i < count; i++) {
    const at = symbols - bias + i * SYMBOL_BYTES
    const isDefined = image.readUInt16LE(at + 6) !== 0
    const name = strings - bias + image.readUInt32LE(at)
    if (isDefined) functions.set(image.toString('latin1', name, image.indexOf(0, name)), u64(image, at + 8) - bias)
  }
  return functions
}

/** Returns the start of the zero padding at the end of the image, or undefined if it has fewer than `bytes` bytes. */
export function paddingOf(image: Buffer, bytes: number): number | undefined {
  let end = image.length
  while (end > 0 && image[end - 1] === 0) end--
  const at = Math.ceil(end / ALIGNMENT) * ALIGNMENT
  return image.length - at >= bytes ? at : undefined
}

/** Reads the program headers. `bias` is the difference between the addresses in the file and offsets in the image. */
function segmentsOf(image: Buffer): { bias: number; dynamic: ReadonlyMap<number, number> } {
  const headers = u64(image, 32)
  const dynamic = new Map<number, number>()
  let bias = 0
  for (let i = 0; i < image.readUInt16LE(56); i++) {
    const at = headers + i * PROGRAM_HEADER_BYTES
    const type = image.readUInt32LE(at)
    if (type === PT_LOAD) bias = u64(image, at + 16) - u64(image, at + 8)
    if (type !== PT_DYNAMIC) continue
    for (let entry = u64(image, at + 8); u64(image, entry) !== 0; entry += 16)
      dynamic.set(u64(image, entry), u64(image, entry + 8))
  }
  return { bias, dynamic }
}

function u64(image: Buffer, at: number): number {
  return Number(image.readBigUInt64LE(at))
}
