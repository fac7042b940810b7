/** Tests the planning of clock patches on a synthetic vDSO image. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { functionsOf, paddingOf } from '../../../../../harness/runtime/docker/wall-clock/elf.ts'
import { type PatchBytes, planPatch } from '../../../../../harness/runtime/docker/wall-clock/patch.ts'
import { needs, tools } from '../../../../support/prerequisites.ts'
import { ROOT } from '../../../../support/source-files.ts'
import { SAMPLE_FUNCTIONS, sampleVdso } from './sample-vdso.ts'

const CLOCK_AT = SAMPLE_FUNCTIONS['__vdso_clock_gettime']

function written(image: Buffer, writes: readonly PatchBytes[]): Buffer {
  const after = Buffer.from(image)
  for (const { at, bytes } of writes) bytes.copy(after, at)
  return after
}

describe('the functions of a vDSO', () => {
  it.each([true, false])('are found by name (with a hash table: %s)', (hash) => {
    expect(Object.fromEntries(functionsOf(sampleVdso({ hash })))).toMatchObject(SAMPLE_FUNCTIONS)
  })

  it('are patched only in ELF images for x86-64 and arm64', () => {
    const image = sampleVdso()
    image.writeUInt16LE(243, 18)
    expect(() => planPatch(image)).toThrow(expect.objectContaining({ code: 'NO_VDSO' }))
    expect(() => planPatch(Buffer.alloc(4096))).toThrow(expect.objectContaining({ code: 'NO_VDSO' }))
  })

  it('are followed by usable padding that starts on a cache line boundary', () => {
    const image = Buffer.alloc(1024)
    image[70] = 1
    expect(paddingOf(image, 896)).toBe(128)
    expect(paddingOf(image, 897)).toBeUndefined()
  })
})

describe('a vDSO patch', () => {
  it('changes only the padding, where the stub goes, and a jump at the start of each clock function', () => {
    const image = sampleVdso()
    const { stub, hooks } = planPatch(image)
    expect(hooks.map(({ at }) => at)).toEqual(Object.values(SAMPLE_FUNCTIONS))
    const after = written(image, [stub, ...hooks])
    const changed = [...after.keys()].filter((i) => after[i] !== image[i])
    const mayChange = (i: number) =>
      (i >= stub.at && i < stub.at + 0x300) || hooks.some(({ at }) => i >= at && i < at + 5)
    expect(changed.every(mayChange)).toBe(true)
    expect(after[CLOCK_AT]).toBe(0xe9)
    expect(CLOCK_AT + 5 + after.readInt32LE(CLOCK_AT + 1)).toBe(stub.at + 0x100)
  })

  it('authenticates a signed return address first on arm64', () => {
    const image = sampleVdso({ functions: { __kernel_clock_gettime: 0x400 } })
    image.writeUInt16LE(183, 18)
    image.write('3f2303d51f3c0071', 0x400, 'hex') // This is "paciasp; cmp w0, 15".
    const { stub, hooks } = planPatch(image)
    expect(hooks.map(({ at, bytes }) => at + 4 * bytes.readUInt16LE())).toEqual([stub.at + 0x100])
    expect(stub.bytes.toString('hex', 0x100, 0x104)).toBe('bf2303d5')
    expect(stub.bytes.toString('hex', 0x1e0, 0x1e8)).toBe('3f2303d51f3c0071')
  })

  it('calls the original function if its prologue can be relocated, and otherwise makes a system call', () => {
    const { stub } = planPatch(sampleVdso())
    const moved = stub.bytes.subarray(0x2c0, 0x2e0)
    expect(moved.subarray(0, 6).toString('hex')).toBe('554889e54154')
    // The sample's gettimeofday begins with a call, which cannot be relocated. The injected code therefore makes the
    // system call instead: "mov eax, 96; syscall; ret".
    expect(stub.bytes.subarray(0x2e0, 0x2e8).toString('hex')).toBe('b8600000000f05c3')
  })

  it('has the stub that its source assembles to on x86-64', needs(tools('x86_64-linux-gnu-as')), () => {
    const folder = join(ROOT, 'harness/runtime/docker/wall-clock')
    const assembled = execFileSync('sh', [join(folder, 'assemble.sh'), 'x86_64'], { encoding: 'utf8' })
    expect(readFileSync(join(folder, 'stub-x86_64.ts'), 'utf8')).toBe(assembled)
  })

  it('is refused if the image has no room for the stub or no clock function', () => {
    expect(() => planPatch(sampleVdso().subarray(0, 0x780))).toThrow(expect.objectContaining({ code: 'NO_VDSO' }))
    const without = sampleVdso({ functions: { __vdso_getcpu: 0x400 } })
    expect(() => planPatch(without)).toThrow(expect.objectContaining({ code: 'NO_VDSO' }))
  })
})
