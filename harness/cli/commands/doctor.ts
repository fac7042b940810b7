/** `ordeal doctor` prints which prerequisites this machine has, which it lacks, and which features need them. */

import { wrapped } from '../../../reports/format.ts'
import { conclusionOf, examineMachine } from '../../execute/machine/examine-machine.ts'
import { pasteable } from '../../execute/pasteable.ts'
import { tryDisks } from '../../runtime/docker/disk/disk-support.ts'
import { tryClocks, tryLauncher } from '../../runtime/docker/engine-support.ts'
import { tryNetwork } from '../../runtime/docker/network-trial.ts'
import { tryLinks } from '../../runtime/docker/quality/link-support.ts'
import { EXIT } from '../exit-codes.ts'
import { interruptible } from '../terminal/interruptible.ts'
import { print } from '../terminal/output.ts'

const WIDTH = 80

/** Always resolves with exit code 0, because a machine without a container engine can still run simulated systems. */
export async function doctor(): Promise<number> {
  const tryKernel = async () => ({
    ...(await tryLinks()),
    ...(await tryClocks()),
    ...(await tryLauncher()),
    disk: await tryDisks(),
    network: await tryNetwork(),
  })
  const findings = await examineMachine(() => interruptible(tryKernel, () => 'removing the containers of the trial'))
  for (const { state, what, follows } of findings) {
    print(`${state === 'good' ? '✓' : '✗'} ${wrapped(what, WIDTH - 2).join('\n  ')}\n`)
    for (const line of follows?.split('\n') ?? []) print(`    ${wrapped(pasteable(line), WIDTH - 4).join('\n    ')}\n`)
  }
  print(`${pasteable(conclusionOf(findings))}\n`)
  return EXIT.valid
}
