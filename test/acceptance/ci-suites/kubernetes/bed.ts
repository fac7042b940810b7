/** Provides a Kubernetes of three nodes on this machine. The script `start` describes its isolation. */
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { connectEngine } from '../../../../harness/runtime/docker/engine/engine.ts'
import { getImage } from '../../../../harness/runtime/docker/images/get-image.ts'
import { LINKS_IMAGE } from '../../../../harness/runtime/docker/images/links-image.ts'
import { NODE_IMAGE } from '../../../../harness/runtime/docker/images/runner-image.ts'
import { SHIM } from '../../support/ordeal.ts'
import { until } from '../second-machine.ts'

export const MIRROR = 'bed.invalid'
const CACHE = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'ordeal', 'kubernetes-bed')

/** Installs Kubernetes, and gives the nodes their images. That takes minutes the first time. */
export async function prepareBed(...recipes) {
  const { docker } = await connectEngine()
  const tags = []
  for (const recipe of [LINKS_IMAGE, NODE_IMAGE, ...recipes])
    tags.push((await getImage(docker, { title: recipe.name, recipe }, { onMessage: console.error })).reference)
  execFileSync(join(import.meta.dirname, 'prepare'), [CACHE, ...tags], { stdio: ['ignore', 2, 2] })
}

/** Calls `use` with a cluster that has the namespaces `default` and `restricted`. Its logs stay in the folder `out`. */
export async function withBed(out, use) {
  const folder = mkdtempSync(join(out, 'bed'))
  const child = spawn(join(import.meta.dirname, 'start'), [CACHE, folder], { stdio: ['pipe', 2, 2] })
  const ended = once(child, 'exit')
  const own = {
    KUBECONFIG: join(folder, 'kubeconfig'),
    KUBECACHEDIR: folder,
    ORDEAL_REGISTRY_MIRROR: MIRROR,
    NO_PROXY: '*',
  }
  const options = { cwd: out, env: { ...process.env, ...own, PATH: `${CACHE}/programs/bin:${process.env.PATH}` } }
  const inNetwork = (line) => ['--target', String(child.pid), '--net', ...line.split(' ')]
  const run = (line, input) =>
    execFileSync('nsenter', inNetwork(line), { ...options, input, encoding: 'utf8', stdio: 'pipe' }).trim()
  try {
    await until('the control plane', () => child.exitCode !== null || existsSync(join(folder, 'started')))
    run('kubectl create namespace restricted')
    run('kubectl label namespace restricted pod-security.kubernetes.io/enforce=restricted')
    await until('three nodes', () => run('kubectl get nodes').match(/ Ready /g)?.length === 3)
    await until('the controllers', () => run('kubectl get serviceaccount/default --namespace restricted'))
    return await use({
      run,
      version: run('kubelet --version'),
      kill: (node) => child.stdin.write(`${node.at(-1)}\n`),
      left: (namespace) => run(`kubectl get jobs,pods,secrets --namespace ${namespace} --output name`),
      suite: (line, command = 'suite') =>
        followed(
          spawn('nsenter', inNetwork(`${process.execPath} ${SHIM} ${command} ${line} --on kubernetes --json`), options),
        ),
    })
  } finally {
    child.stdin.end()
    await ended
    execFileSync('sh', ['-c', 'find /sys/fs/cgroup/*/ordeal-bed -depth -type d -delete || true'])
  }
}

function followed(child) {
  const ended = Promise.all([text(child.stdout), once(child, 'close')])
  const command = {
    child,
    stderr: '',
    ended: ended.then(([json, [exit]]) => ({ exit, result: JSON.parse(json || '{"cells":[]}') })),
  }
  child.stderr.setEncoding('utf8').on('data', (more) => {
    command.stderr += more
    process.stderr.write(more)
  })
  return command
}
