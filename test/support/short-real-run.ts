/** One short run on a real cluster, in which a node is killed. It is skipped if this machine has no engine, or cannot get the images. */
import { expect } from 'vitest'
import { ordeal, temporaryFolder } from './ordeal-command.ts'
import { imagesOrSkip } from './real-images.ts'

/** Returns what the command wrote to its standard error. */
export async function expectValidUnderKill({ system, workload, role, env }, context) {
  await imagesOrSkip(system, context)
  const nemesis = `[{ at: 2s, kill: ${role}, for: 2s }]`
  const options = { system, workload, nemesis, time: '8s', rate: '100', seed: '1', out: temporaryFolder() }
  const args = Object.entries(options).flatMap(([name, value]) => [`--${name}`, value])
  const { exitCode, stdout, stderr } = await ordeal(['run', ...args, '--json'], { env })
  expect(exitCode, `${stderr}\n${stdout}`).toBe(0)
  const { verdict, faults } = JSON.parse(stdout)
  expect(verdict).toBe('valid')
  expect(faults).toMatchObject([{ type: 'kill', phases: { verified: expect.anything() } }])
  return stderr
}
