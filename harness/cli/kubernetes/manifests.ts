/** Describes the Job of a shard. It holds nothing of the suite: files, options and variables go through `kubectl exec`. */
import { mirrored } from '../../runtime/docker/images/image-name.ts'
import { imagePolicy } from '../../runtime/docker/images/image-policy.ts'

export type PodNeeds = {
  readonly image: string | undefined
  readonly hasEngine: boolean
  /** True if no two pods of the suite may share a node. */
  readonly isAlone: boolean
  readonly jobs: number
  readonly deadlineSeconds: number
}

const PREFERRED = 'preferredDuringSchedulingIgnoredDuringExecution'
type Open<Known> = Known & { readonly [key: string]: unknown }
type Metadata = Open<{ labels?: object }>
type PodSpec = Open<{ affinity?: Open<{ nodeAffinity?: { [PREFERRED]?: object[] } }> }>
export type Job = Open<{ metadata: Metadata; spec: Open<{ template: { metadata: Metadata; spec: PodSpec } }> }>

/** This label's value is the same for all Jobs and pods of one command. */
export const SUITE_LABEL = 'ordeal-suite'

const USER = 1000
const HOME = '/ordeal'
const SOCKET = `unix://${HOME}/docker.sock`
/** Both containers have the files at one path, so that the bind mounts of a compose file work. */
const SHARED = {
  workingDir: HOME,
  env: [{ name: 'DOCKER_HOST', value: SOCKET }],
  volumeMounts: [{ name: 'work', mountPath: HOME }],
}

export function jobOf(name: string, { image, hasEngine, isAlone, jobs, deadlineSeconds }: PodNeeds): Job {
  const labels = { [SUITE_LABEL]: name }
  const shard = {
    ...SHARED,
    name: 'shard',
    image: image ?? mirrored('node:24-trixie', imagePolicy().mirror),
    // As process 1, the shell reaps orphans, such as the killed servers of a local system.
    command: ['sh', '-c', `trap exit TERM; sleep ${deadlineSeconds} & wait`],
    resources: resourcesOf(jobs, 1),
    securityContext: {
      runAsNonRoot: true,
      runAsUser: USER,
      runAsGroup: USER,
      allowPrivilegeEscalation: false,
      capabilities: { drop: ['ALL'] },
      seccompProfile: { type: 'RuntimeDefault' },
    },
  }
  const sameNode = { labelSelector: { matchLabels: labels }, topologyKey: 'kubernetes.io/hostname' }
  const spec = {
    restartPolicy: 'Never',
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    activeDeadlineSeconds: deadlineSeconds,
    // With a grace period, a deleted pod would stay until its dead node confirmed its end.
    terminationGracePeriodSeconds: 0,
    tolerations: ['not-ready', 'unreachable'].map((state) => ({
      key: `node.kubernetes.io/${state}`,
      operator: 'Exists',
      effect: 'NoExecute',
      tolerationSeconds: 10,
    })),
    ...(isAlone && { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [sameNode] } } }),
    containers: [shard],
    initContainers: hasEngine ? [engineOf(jobs)] : [],
    volumes: ['work', ...(hasEngine ? ['engine'] : [])].map((each) => ({
      name: each,
      emptyDir: { sizeLimit: '20Gi' },
    })),
  }
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name, labels },
    spec: { template: { metadata: { labels }, spec } },
  }
}

function engineOf(jobs: number): object {
  return {
    ...SHARED,
    name: 'engine',
    image: mirrored('docker:29-dind', imagePolicy().mirror),
    restartPolicy: 'Always',
    // Unless `dockerd` comes first, the image also opens a TCP port. Docker's usual subnet and MTU do not fit into many pod networks.
    args: ['dockerd', `--host=${SOCKET}`, `--group=${USER}`, '--bip=198.18.255.1/24', '--mtu=1280'],
    startupProbe: {
      exec: { command: ['docker', 'version'] },
      periodSeconds: 1,
      timeoutSeconds: 10,
      failureThreshold: 120,
    },
    resources: resourcesOf(jobs, 2),
    securityContext: { privileged: true },
    volumeMounts: [...SHARED.volumeMounts, { name: 'engine', mountPath: '/var/lib/docker' }],
  }
}

function resourcesOf(jobs: number, size: number): object {
  return {
    requests: { cpu: `${500 * jobs}m`, memory: `${size * jobs}Gi` },
    limits: { cpu: `${2 * size * jobs}`, memory: `${4 * size * jobs}Gi` },
  }
}

/**
 * Kubernetes takes a dead node for ready for about 50 s, and would choose it because it is empty. This is only a preference, since
 * a node may be healthy although its pod was lost, and may be the only one.
 */
export function avoiding(job: Job, nodes: readonly string[]): Job {
  if (nodes.length === 0) return job
  const copy = structuredClone(job)
  const { spec } = copy.spec.template
  const { nodeAffinity } = spec.affinity ?? {}
  const matchFields = nodes.map((node) => ({ key: 'metadata.name', operator: 'NotIn', values: [node] }))
  const preferred = [...(nodeAffinity?.[PREFERRED] ?? []), { weight: 100, preference: { matchFields } }]
  spec.affinity = { ...spec.affinity, nodeAffinity: { ...nodeAffinity, [PREFERRED]: preferred } }
  return copy
}
