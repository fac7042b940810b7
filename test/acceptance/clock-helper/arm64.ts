/**
 * Boots Debian's arm64 kernels under QEMU, without a network or an engine, and skews programs of glibc, musl and Go with the
 * real helper and gate. The emulated processor has branch target identification and pointer authentication. The case
 * needs Go, and Debian's packages gcc-aarch64-linux-gnu, libc6-dev-arm64-cross, cpio and qemu-system-arm.
 */
import { execFileSync, spawn } from 'node:child_process'
import { on } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { Duplex, PassThrough } from 'node:stream'
import { NO_SKEW } from '../../../harness/core/faults/wall-skew.ts'
import { ClockProgram } from '../../../harness/runtime/docker/wall-clock/clock-program.ts'
import { functionsOf } from '../../../harness/runtime/docker/wall-clock/elf.ts'
import { ROOT } from '../../support/source-files.ts'

const MACHINE =
  '-M virt -cpu max,pauth-impdef=on -smp 2 -m 512 -nodefaults -nic none -display none -no-reboot -serial stdio'
const HOUR_US = 3_600_000_000

/** Each reading must lie between what the skew makes of the true times before and after it, give or take the rounding. */
function fit(readings, { offsetUs, ratePpm, sinceUs }) {
  const shown = (us) => us + offsetUs + ((us - sinceUs) * ratePpm) / 1e6
  return readings.every(([before, wall, , after]) => wall >= shown(before) - 3 && wall <= shown(after) + 3)
}

async function skewWitness(helper, nextLine, witness) {
  const readings = async (fromUs) => {
    const found = []
    while (found.length < 6) {
      const numbers = (await nextLine('saw ')).split(' ').slice(1).map(Number)
      if (numbers[0] > fromUs) found.push(numbers)
    }
    return found
  }
  const now = async () => (await helper.read()).nowUs
  const sees = async (part, fromUs) => {
    const skew = { ...NO_SKEW, sinceUs: await now(), ...part }
    await helper.set([skew])
    return fit(await readings(fromUs ?? (await now())), skew)
  }
  // The helper can lead a shared musl to the vDSO only after the loader has run.
  const isLate = witness === 'witness-musl'
  if (isLate) await helper.set([]).then(() => readings(0))
  const seen = {
    [isLate ? 'jump' : 'jumpFromFirstReading']: await sees({ offsetUs: HOUR_US }, isLate ? undefined : 0),
    jumpBack: await sees({ offsetUs: -24 * HOUR_US }),
    slowDrift: await sees({ ratePpm: -500_000 }),
    fastDrift: await sees({ ratePpm: 1_000_000 }),
  }
  await helper.restore()
  const restored = fit(await readings(await now()), { ...NO_SKEW, sinceUs: 0 })
  const patchedWhileRunning = await sees({ offsetUs: HOUR_US })
  await helper.set([], 0, HOUR_US)
  const monotonicJump = (await readings(await now())).every(([, , monotonic]) => Math.round(monotonic / HOUR_US) === 1)
  return { ...seen, restored, patchedWhileRunning, monotonicJump }
}

async function inGuest(out, kernel, witness) {
  const boot = [
    '-kernel',
    `boot/${kernel}`,
    '-initrd',
    'initrd',
    '-append',
    `console=ttyAMA0 loglevel=0 panic=-1 proc_mem.force_override=never -- /${witness}`,
  ]
  const qemu = spawn('qemu-system-aarch64', [...MACHINE.split(' '), ...boot], {
    cwd: out,
    stdio: ['pipe', 'pipe', 'inherit'],
    timeout: 240_000,
  })
  const lines = on(createInterface({ input: qemu.stdout }), 'line', { close: ['close'] })
  const helper = new ClockProgram(Duplex.from({ readable: qemu.stdout.pipe(new PassThrough()), writable: qemu.stdin }))
  const nextLine = async (start) => {
    for (let line = await lines.next(); !line.done; line = await lines.next())
      if (line.value[0].startsWith(start)) return line.value[0]
    throw new Error(`${kernel} has stopped with ${witness}`)
  }
  try {
    await nextLine('booted')
    await helper.prepare()
    const vdso = Buffer.from(JSON.parse(await nextLine('{"vdso"')).vdso, 'hex')
    const firstInstructions = ['clock_gettime', 'gettimeofday'].map((name) =>
      vdso.readUInt32LE(functionsOf(vdso).get(`__kernel_${name}`)).toString(16),
    )
    return { kernel, witness, firstInstructions, seen: await skewWitness(helper, nextLine, witness) }
  } finally {
    qemu.kill()
  }
}

export async function onArm64(out) {
  const folder = join(ROOT, 'harness/runtime/docker/wall-clock')
  const isStubCurrent = execFileSync('sh', [join(folder, 'assemble.sh'), 'aarch64']).equals(
    readFileSync(join(folder, 'stub-aarch64.ts')),
  )
  execFileSync('sh', [join(import.meta.dirname, 'guest/build.sh')], { cwd: out, stdio: 'pipe' })
  const guests = []
  for (const kernel of readdirSync(join(out, 'boot')))
    for (const witness of ['witness', 'witness-go', 'witness-musl', 'witness-musl-static'])
      guests.push(await inGuest(out, kernel, witness))
  return {
    figures: { isStubCurrent, guests },
    met: isStubCurrent && guests.every(({ seen }) => Object.values(seen).every(Boolean)),
  }
}
