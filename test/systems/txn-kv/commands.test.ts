import { expect, it } from 'vitest'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

it.each([
  ['guarantees --system txn-kv --out OUT', 'NO_SCENARIO'],
  ['run --system txn-kv --workload register --out OUT', 'append, rw-register, bank, long-fork'],
  ['bugs write-skew', 'explore --system txn-kv --bug write-skew'],
])('the command "ordeal %s" is refused with an explanation', async (line, why) => {
  const { exitCode, stderr } = await ordealHere(line.replace('OUT', temporaryFolder()).split(' '))
  expect([exitCode, stderr.replaceAll(/\s+/g, ' ')]).toEqual([2, expect.stringContaining(why)])
})

it('an invalid run of txn-kv can be checked again and shrunk', async () => {
  const out = temporaryFolder()
  const args = 'run --system txn-kv --workload append --set bug=write-skew --nemesis none --time 2s --seed 1'
  expect(await ordealHere([...args.split(' '), '--out', out])).toMatchObject({ exitCode: 1 })
  expect(await ordealHere(['check', `${out}/latest`])).toMatchObject({ exitCode: 1 })
  expect(await ordealHere(['shrink', `${out}/latest`, '--out', out])).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(
      /^Shrunk from a run of 2 s without faults .* to a run of 0\.\d s without faults .*\n\n.*\n +steps: \[\]/,
    ),
  })
})
