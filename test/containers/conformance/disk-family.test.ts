/**
 * Runs the conformance tests for the families that need a disk. `picture` has what the file system reports of the laws'
 * faults. test/containers/runtime/disks.test.ts shows that the servers feel them.
 */
import { afterAll, beforeAll } from 'vitest'
import { type FaultRig, faultFamilyLaws } from '../../../harness/conformance/fault-family-laws.ts'
import { startCluster } from '../../../harness/runtime/docker/cluster.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { DISK_IMAGE } from '../../../harness/runtime/docker/images/disk-image.ts'
import { familyOn } from '../../../nemesis/families/real-files.ts'
import { FAULT_FAMILIES } from '../../../nemesis/index.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { LISTENER, nextRun, optionsOf } from '../runtime/listener-system.ts'

const FAULTS = [0, 1, 2, 100, 101, 102]
const FAMILIES = FAULT_FAMILIES.filter(({ needs }) => needs.includes('disk')).map((each) =>
  familyOn('containers', each),
)

describeWithEngine('disk faults on containers', () => {
  const run = nextRun()
  let cluster: Awaited<ReturnType<typeof startCluster>>
  beforeAll(async () => {
    await buildImage((await connectEngine()).docker, DISK_IMAGE)
    // The image has files in the second folder, so there is something to damage.
    const container = (plan, node) => ({ ...LISTENER.container(plan, node), dataPaths: ['/data', '/etc/pam.d'] })
    cluster = await startCluster({ ...LISTENER, container }, { ...(await optionsOf(3, run)), ports: ['disk'] })
  })
  afterAll(() => cluster?.stop())

  const facts = { ports: ['process', 'disk'], nodes: 3, faultsMax: 2, firstOf: ['one', 'all'] } as const
  faultFamilyLaws('three containers', FAMILIES, facts, async (): Promise<FaultRig> => {
    const { docker } = await connectEngine()
    const { nodes, ports } = cluster
    const nodePicture = async (node: string) => ({
      running: (await docker.getContainer(`ordeal-${run}-${node}`).inspect()).State.Running,
      faults: await Promise.all(
        FAULTS.map(async (fault) => (await ports.measure({ port: 'disk', fault, nodes: [node] })).holds),
      ),
    })
    return {
      nodes,
      ports,
      picture: () => Promise.all(nodes.map(nodePicture)),
      close: async () => {
        for (const fault of FAULTS) await ports.perform({ port: 'disk', do: 'reset', fault })
        await ports.perform({ port: 'process', do: 'start', nodes })
      },
    }
  })
})
