/** Tests the search for musl's pointer on any processor. The acceptance case clocks-on-arm64 runs the whole helper. */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { temporaryFolder } from '../../../../support/ordeal-command.ts'
import { LINUX, needs, tools } from '../../../../support/prerequisites.ts'
import { ROOT } from '../../../../support/source-files.ts'

/** This is the start of clock_gettime in Debian's musl 1.2.5 for arm64, at 0x780e0. objdump says that it loads 0xd03b0. */
const CODE = `d503245f 900002c2 d503233f a9be7bfd 910003fd f941d842 a90153f3 2a0003f4 aa0103f3
b40000a2 d63f0040 34000360 3100581f 540003c0 93407e80 aa1303e1 d2800e28 d4000001`

const SEARCH = `#define main unused_main
#include "ordeal-clock.c"
#undef main
int main(void) {
  uint32_t code[64] = {0};
  for (int i = 16; scanf("%x", code + i) == 1;) i++;
  printf("%lx", pointer_in(code, 64, 0x780e0 - 16 * 4));
}`

it("the clock helper finds musl's pointer to the vDSO, and none in similar code", needs(LINUX, tools('cc')), () => {
  const [program, sources] = [join(temporaryFolder(), 'search'), join(ROOT, 'harness/runtime/docker/helpers/links')]
  execFileSync('cc', ['-I', sources, '-o', program, '-x', 'c', '-'], { input: SEARCH })
  const found = (word, other) => execFileSync(program, { input: CODE.replace(word, other), encoding: 'utf8' })
  expect(found('', '')).toBe('d03b0')
  expect(found('900002c2', 'f0ffffe2'), 'the page before the code').toBe('773b0')
  expect(found('d2800e28', 'd2800e48'), 'another system call').toBe('0')
  expect(found('3100581f', '3100981f'), 'another errno').toBe('0')
  expect(found('d63f0040', 'd63f0060'), 'a call through another register').toBe('0')
  expect(found('900002c2', '900002c3'), 'a page in another register').toBe('0')
})
