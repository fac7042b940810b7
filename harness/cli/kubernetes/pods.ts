/**
 * Gets pods from Kubernetes, with one Job for each. All belong to a lease, which is a Job without pods whose deadline this process
 * keeps moving. If the process dies, the lease expires, and Kubernetes deletes it with all that it owns, even pods that never started.
 */
import { randomUUID } from 'node:crypto'
import { sleep, until } from '../../contracts/until.ts'
import { EnvironmentError, messageOf } from '../../core/errors.ts'
import { undoLater } from '../../runtime/host/cleanup.ts'
import type { Kubectl } from './kubectl.ts'
import { avoiding, type Job, jobOf, type PodNeeds, SUITE_LABEL } from './manifests.ts'

export type Pod = { readonly name: string; readonly node: string }

type Reason = { readonly reason?: string; readonly message?: string }
type Container = { readonly name: string; readonly state: { readonly [state: string]: Reason } }
type Listed = {
  readonly metadata: { name: string; labels: { 'job-name'?: string }; deletionTimestamp?: string }
  readonly spec: { nodeName?: string }
  readonly status: Reason & {
    phase: string
    conditions?: Reason[]
    containerStatuses?: Container[]
    initContainerStatuses?: Container[]
  }
}

const LEASE_SECONDS = 90
const RENEW_MS = 10_000
/** After this time, Kubernetes knows by itself whether a node is dead. */
const SUSPECT_MS = 120_000
const POLL_MS = 1_000
/** A shard stops waiting once no pod of the suite has run for this long. */
const WAIT_MINUTES = 15
const CREATE = ['create', '--filename=-', '--output=jsonpath={.metadata.uid}']
const DELETE = ['delete', 'job', '--wait=false', '--ignore-not-found']

export class Pods {
  readonly #kubectl: Kubectl
  readonly #lease = `ordeal-${randomUUID().slice(0, 8)}`
  /** The time at which each node last lost a pod. */
  readonly #suspects = new Map<string, number>()
  #creating: Promise<unknown> = Promise.resolve()
  #job: Job
  #listed: Promise<readonly Listed[]> | undefined
  #busyAtMs = 0

  constructor(kubectl: Kubectl, needs: PodNeeds) {
    this.#kubectl = kubectl
    this.#job = jobOf(this.#lease, needs)
  }

  /** Applies the user's patch, and rejects with EnvironmentError POD_FORBIDDEN if the namespace refuses such pods. */
  async check(patch: string | undefined, warn: (line: string) => void): Promise<void> {
    const patching = ['patch', '--local', '--filename=-', `--patch-file=${patch}`, '--output=json']
    if (patch !== undefined) this.#job = JSON.parse(await this.#kubectl.run(patching, JSON.stringify(this.#job)))
    // Kubernetes accepts a Job even if its pods are forbidden, so this asks about a pod. A full quota only makes pods wait.
    const { metadata, spec } = this.#job.spec.template
    const pod = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { ...metadata, name: this.#lease }, spec })
    await this.#kubectl.run([...CREATE, '--dry-run=server'], pod).catch((error: Error) => {
      const [, why] = /(?:is forbidden|is invalid|denied the request):\s+(.*)/s.exec(error.message) ?? []
      if (why === undefined) throw error
      if (why.startsWith('exceeded quota')) return warn(`warning: the pods must wait for room: ${why}`)
      const engine = pod.includes('"privileged":true') ? ' Real clusters need one that allows privileged pods.' : ''
      throw new EnvironmentError('POD_FORBIDDEN', `the namespace refuses the pods of this suite: ${why}`, {
        hint: `Change the pods with --pod-patch, or choose another namespace with --namespace.${engine}`,
      })
    })
    await this.#kubectl.run(['auth', 'can-i', 'create', 'pods', '--subresource=exec']).catch(() => {
      throw new EnvironmentError('POD_FORBIDDEN', 'you may not use `kubectl exec` in this namespace', {
        hint: 'Ask for the right to create pods/exec, or choose another namespace with --namespace.',
      })
    })
  }

  /** The lease is deleted when this process ends. */
  async takeLease(): Promise<void> {
    const [{ metadata, spec }, name] = [this.#job, this.#lease]
    const lease = { ...spec, parallelism: 0, activeDeadlineSeconds: LEASE_SECONDS, ttlSecondsAfterFinished: 0 }
    const created = this.#kubectl.run(
      CREATE,
      JSON.stringify({ ...this.#job, metadata: { ...metadata, name }, spec: lease }),
    )
    undoLater(
      async () => (await created.catch(() => '')) && this.#kubectl.run([...DELETE, name]),
      `the Job ${name} and its pods, which Kubernetes removes within two minutes`,
    )
    this.#job.metadata = {
      ...metadata,
      ownerReferences: [{ apiVersion: 'batch/v1', kind: 'Job', name, uid: await created }],
    }
    this.#busyAtMs = Date.now()
  }

  /** Renews the lease until the signal aborts. Rejects if the lease has ended. */
  async renewLease(signal: AbortSignal): Promise<void> {
    // The wall clock is used, because it also counts the time for which this machine sleeps.
    const startMs = Date.now()
    let renewedMs = startMs
    await until({ withinMs: Infinity, everyMs: RENEW_MS, signal }, async () => {
      const spec = { activeDeadlineSeconds: Math.round((Date.now() - startMs) / 1000) + LEASE_SECONDS }
      try {
        await this.#kubectl.run(['patch', 'job', this.#lease, `--patch=${JSON.stringify({ spec })}`])
        renewedMs = Date.now()
      } catch (error) {
        if (Date.now() - renewedMs < LEASE_SECONDS * 1000 && !/\((NotFound|Forbidden)\)/.test(messageOf(error))) return
        throw new EnvironmentError('KUBECTL_FAILED', `the suite could not keep its pods: ${messageOf(error)}`, {
          hint: `Kubernetes removes them if this machine cannot patch the Job ${this.#lease} for ${LEASE_SECONDS} s.`,
        })
      }
    })
  }

  /** Calls `use` with a new pod, which is deleted afterwards. `onWait` receives the reasons why there is none yet. */
  async withPod(
    suffix: string,
    signal: AbortSignal,
    onWait: (why: string) => void,
    use: (pod: Pod) => Promise<void>,
  ): Promise<void> {
    const name = `${this.#lease}-${suffix}`
    try {
      const pod = await this.#start(name, signal, onWait)
      await use(pod).catch((error: unknown) => {
        this.#suspects.set(pod.node, Date.now())
        this.#busyAtMs = Date.now()
        throw error
      })
    } finally {
      // This makes room for the pods that wait. If it fails, the Job still goes with the lease.
      if (!signal.aborted) await this.#kubectl.run([...DELETE, name]).catch(() => {})
    }
  }

  async #start(name: string, signal: AbortSignal, onWait: (why: string) => void): Promise<Pod> {
    const suspects = [...this.#suspects].flatMap(([node, atMs]) => (Date.now() - atMs < SUSPECT_MS ? node : []))
    const job = avoiding({ ...this.#job, metadata: { ...this.#job.metadata, name } }, suspects)
    let exists = false
    const find = async () => {
      if (!exists) await this.#create(job, signal)
      exists = true
      return (await this.#list()).find(
        ({ metadata }) => metadata.labels['job-name'] === name && !metadata.deletionTimestamp,
      )
    }
    // The shared request in `#list` sets the pace, and the deadline moves whenever any pod starts.
    const started = await until({ withinMs: Infinity, everyMs: 0, signal }, async () => {
      const found = await find().then(
        (pod) => (pod ? this.#stateOf(pod) : 'its Job has no pod yet, perhaps because a quota is used up'),
        ({ message }: Error) => {
          exists ||= message.includes('(AlreadyExists)')
          return sleep(RENEW_MS, signal).then(() => message)
        },
      )
      if (typeof found !== 'string') return found
      if (Date.now() - this.#busyAtMs > WAIT_MINUTES * 60_000)
        throw new EnvironmentError('NO_POD', `no pod has started for ${WAIT_MINUTES} minutes: ${found}`, {
          hint: 'Make room in the namespace, or lower the requests with --pod-patch.',
        })
      onWait(found)
      return undefined
    })
    return started as Pod
  }

  /** Jobs are created in turn, since a thousand processes of kubectl would overload this machine. */
  #create(job: Job, signal: AbortSignal): Promise<unknown> {
    const create = async () => signal.aborted || this.#kubectl.run(CREATE, JSON.stringify(job))
    this.#creating = this.#creating.then(create, create)
    return this.#creating
  }

  /** Returns the pod if it runs, or else what it waits for. Throws if it cannot start. */
  #stateOf({ metadata: { name }, spec: { nodeName: node }, status }: Listed): Pod | string {
    if (node === undefined) return status.conditions?.[0]?.message ?? 'its pod has no node yet'
    const containers = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])]
    if (containers.some((each) => each.name === 'shard' && each.state['running'])) return { name, node }
    const states = containers.flatMap(({ state }) => Object.values(state))
    const problem =
      states.find(({ reason = '' }) => /Err|BackOff|Invalid/.test(reason)) ?? (status.phase === 'Failed' && status)
    if (!problem) return `its pod is starting on ${node}`
    this.#suspects.set(node, Date.now())
    throw podLost(`the pod on ${node} did not start: ${problem.message ?? problem.reason}`)
  }

  /** All shards that wait share one request. */
  #list(): Promise<readonly Listed[]> {
    this.#listed ??= sleep(POLL_MS)
      .then(async () => {
        const listing = await this.#kubectl.run([
          'get',
          'pods',
          `--selector=${SUITE_LABEL}=${this.#lease}`,
          '--output=json',
        ])
        const pods: readonly Listed[] = JSON.parse(listing).items
        if (pods.some(({ status }) => status.phase === 'Running')) this.#busyAtMs = Date.now()
        return pods
      })
      .finally(() => {
        this.#listed = undefined
      })
    return this.#listed
  }
}

export function podLost(message: string): EnvironmentError {
  return new EnvironmentError('POD_LOST', message, {
    hint: '`kubectl get events` may say more. --pod-image, --registry-mirror and --pod-patch change the images and limits of the pods.',
  })
}
