/** The one way to get a real cluster, for runs and for attempts of directed scenarios. It knows nothing of workloads or scripts. */
import { hold } from '../../nemesis/families/hold.ts'
import type { AsyncCluster } from '../contracts/cluster.ts'
import { infersLeader } from '../contracts/infers-leader.ts'
import type { FaultFamily } from '../contracts/nemesis.ts'
import type { PortName } from '../contracts/ports.ts'
import { isLocal, type System } from '../contracts/system.ts'
import { invariant } from '../core/errors.ts'
import { nodesWithClients } from '../core/roles.ts'
import { clientFileOf } from '../plugins/vendor-config.ts'
import type { ClusterImages } from '../runtime/docker/images/cluster-images.ts'
import type { SpareSite } from '../runtime/docker/spare-site.ts'
import { withInferredLeader } from '../runtime/leader/inferred-leader.ts'
import { tryLeader } from '../runtime/leader/try-leader.ts'
import { type ClusterSpec, getHelperImage, getImages, removeDeadRuns, startServers } from '../runtime/start.ts'
import { checkCombination } from '../scenario/check-scenario.ts'
import { type Refusals, tryDisksIfNeeded, tryWhatIsNeeded } from '../scenario/possible-families.ts'
import { declareAhead } from './declare-ahead.ts'
import { type ExposingTest, testedVersion, warnOfKnownBugs } from './known-bugs.ts'
import { readSettings } from './read-settings.ts'
import type { RunProgress } from './waits.ts'

export { getImages }

/** What the caller means to do with the cluster. */
export type ClusterNeeds = Pick<ClusterSpec, 'wantsBriefLogs' | 'isFromOutside'> & {
  /** The functions that clients will call. */
  readonly functions?: readonly string[]
  /** The queues that must exist before the first fault. */
  readonly queues?: readonly string[] | undefined
  readonly families?: readonly FaultFamily[]
  /** The ports to provide besides those of the families. */
  readonly ports?: readonly PortName[]
  /** The images, if the caller has got them for an earlier cluster. */
  readonly images?: ClusterImages | undefined
  /** If given, the cluster takes its network and helpers from here, and leaves them for the next one. */
  readonly spare?: SpareSite | undefined
}

export type PreparedCluster<Spec> = {
  /** The given spec with the digests of its images, so that a repetition gets the same ones. */
  readonly spec: Spec
  /** The reasons why this machine cannot inject some of the faults. The caller decides whether it can do without them. */
  readonly refusals: Refusals
  /** Warns of a fall-back to this version, and of its bugs that this test may meet. Returns the warnings for the record. */
  warnOfKnownBugs(test: ExposingTest, versionWarnings?: readonly string[]): readonly string[]
  /**
   * Starts the servers, which log below `directory`, and waits until they serve. The caller must stop the cluster, unless
   * this rejects. A caller that has left out refused faults passes the `ports` that it still needs.
   */
  start(directory: string, ports?: readonly PortName[]): Promise<AsyncCluster>
}

/**
 * Removes what dead runs left, gets the images, and finds out which faults this machine can inject. Nothing is left
 * running, so the caller may still give up. A simulated system needs none of this, and cannot be started here.
 */
export async function prepareCluster<Spec extends ClusterSpec>(
  system: System,
  given: Spec,
  needs: ClusterNeeds,
  observer: Partial<RunProgress>,
): Promise<PreparedCluster<Spec>> {
  const {
    functions = [],
    queues = [],
    families = [],
    ports: otherPorts = [],
    images: earlier,
    spare,
    ...manner
  } = needs
  const { onStep = () => {}, onMessage = onStep, signal = new AbortController().signal } = observer
  if (system.runtime === 'containers' && !isLocal(system) && given.attached?.servers === undefined)
    await removeDeadRuns(onStep, onMessage)
  // Each process must find out for itself whether it has to use an older helper image.
  if (earlier !== undefined) await getHelperImage(observer)
  const images = earlier ?? (await getImages(system, given, observer))
  // Validate the options again, because the first validation did not know which server version the image contains.
  if (images !== undefined && images.version !== given.version)
    checkCombination(system, { ...given, version: images.version, functions })
  const spec = images === undefined ? given : pinImages(given, images)
  observer.onStage?.('start')
  const needed = [...new Set([...otherPorts, ...families.flatMap((family) => family.needs)])]
  const refusals = {
    // An exact step needs the launcher, as a hold does, whichever fault it injects.
    ...(await tryWhatIsNeeded(system, needed.includes('lines') ? [...families, hold] : families)),
    ...(await tryDisksIfNeeded(system, spec, needed, observer)),
  }

  async function start(directory: string, ports: readonly PortName[] = needed): Promise<AsyncCluster> {
    invariant(system.runtime === 'containers', 'only a real system has servers to start')
    const client = clientFileOf(system, spec)
    const options = { directory, signal, onProgress: onStep, onMessage, images, spare, client }
    let cluster = await startServers(system, { ...spec, ...manner }, options, ports)
    try {
      await tryLeader(cluster, onMessage, { signal })
      if (infersLeader(system, spec))
        cluster = withInferredLeader(cluster, nodesWithClients(cluster.nodes, spec.roles ?? system.roles), system)
      // The queues come first, because their settings are read back too.
      await declareAhead(cluster, system, { queues }, { ...observer, signal, onMessage })
      observer.onWait?.('reading the settings of the servers')
      return await readSettings(cluster, system, spec, observer)
    } catch (error) {
      await cluster.stop()
      throw error
    }
  }
  const tested = { nodes: spec.nodes, settings: spec.settings, version: testedVersion(spec, images), functions }
  return {
    spec,
    refusals,
    start,
    warnOfKnownBugs: (test, others) => warnOfKnownBugs(system, { ...tested, ...test }, observer, others),
  }
}

function pinImages<Spec extends ClusterSpec>({ sameImages: _, ...spec }: Spec, { pins }: ClusterImages): Spec {
  return { ...spec, ...(pins.length > 0 && { sameImages: [...pins] }) } as Spec
}
