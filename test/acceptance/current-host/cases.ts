/**
 * Runs the installed package as an ordinary user on a current Linux, with cgroups v2, AppArmor and ufw. The cases need
 * root and mmdebstrap on x86-64. The first one builds the guest.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { DISK_IMAGE } from '../../../harness/runtime/docker/images/disk-image.ts'
import { imageTag } from '../../../harness/runtime/docker/images/image-tag.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { faultsIn } from '../support/records.ts'
import { AS_USER, prepareGuest, withGuest } from './guest.ts'

const RECIPES = [etcd.image(etcd.versions[0]), LINKS_IMAGE, DISK_IMAGE]
const ETCD = '--system etcd --set elections=slow --json'
const LEFT = `docker ps -aq; docker volume ls -q; docker network ls -qf type=custom; grep 'fuse[. ]' /proc/mounts || true`
/** This interface owns ordeal's default range, as some VPNs do. */
const VPN = 'ip link add vpn0 up type dummy; ip address add 198.19.0.1/16 dev vpn0'
const OTHER_RANGE = '--address-range 198.18.64.0/20'

/** Returns a case that runs in a fresh guest. It misses if ordeal leaves anything there, or AppArmor denies anything. */
function inGuest(measure) {
  return async (out) => {
    const { docker } = await connectEngine()
    for (const recipe of RECIPES) await buildImage(docker, recipe)
    await prepareGuest(out, RECIPES.map(imageTag))
    return withGuest(async (shell) => {
      const text = async (script) => (await shell(script)).stdout
      const write = (name, content) => shell(`cat >/home/user/${name} <<'END_OF_FILE'\n${content}\nEND_OF_FILE`)
      const ordeal = async (args) => {
        const { status, stdout, stderr } = await shell(`${AS_USER} ordeal ${args}`, { mayFail: true })
        writeFileSync(join(out, 'output.txt'), `ordeal ${args}\n${stderr}\n${stdout}\n`, { flag: 'a' })
        if (stdout === '') throw new Error(`exit code ${status}: ${stderr}`)
        return args.includes('--json') ? JSON.parse(stdout) : stdout.replace(/\s+/g, ' ')
      }
      const started = performance.now()
      const { figures, met } = await measure({ text, write, ordeal })
      const seconds = Math.round((performance.now() - started) / 1000)
      const [left, denied] = [await text(LEFT), await text('dmesg | grep DENIED | head -3')]
      return { figures: { ...figures, left, denied, seconds }, met: met && left === '' && denied === '' }
    })
  }
}

async function machine({ text }) {
  const info = JSON.parse(await text(`${AS_USER} docker info --format json`))
  const { ServerVersion: docker, KernelVersion: kernel, CgroupVersion: cgroups, SecurityOptions: security } = info
  const user = await text(`${AS_USER} id`)
  return {
    figures: { docker, kernel, cgroups, security, user },
    met: Number.parseInt(docker, 10) >= 28 && cgroups === '2' && /apparmor/.test(security) && !user.includes('root'),
  }
}

/** Runs a plan with one step for each of these families. The run must be valid, with all of them in force. */
const faults =
  (nodes, steps) =>
  async ({ write, ordeal }) => {
    await write('plan.yaml', JSON.stringify({ tolerance: '120s', steps: Object.values(steps) }))
    const record = await ordeal(
      `run ${ETCD} --nodes ${nodes} --rate 3 --concurrency 3 --deadline 15s --seed 1 --nemesis plan.yaml`,
    )
    const inForce = faultsIn(record, 'verified').map(({ type }) => type)
    return {
      figures: { nodes, verdict: record.verdict, inForce, operations: record.counts.all },
      met: record.verdict === 'valid' && Object.keys(steps).every((family) => inForce.includes(family)),
    }
  }

/**
 * The form must start. Emulation may keep it from reaching its situation, so its outcome is only reported. Each try
 * takes minutes, so the command is ended after the first.
 */
async function firewall({ text }) {
  await text(`ufw --force enable; ${VPN}`)
  const tried = '/home/user/runs/*/*-try1/record.json'
  const record =
    await text(`${AS_USER} ordeal guarantees leader-crash-after-commit:small ${ETCD} ${OTHER_RANGE} >/dev/null &
    while kill -0 $! && ! compgen -G '${tried}' >/dev/null; do sleep 3; done
    sleep 1; kill $! || true; wait; cat ${tried}`)
  const { outcome, stopped, verdict, versions, timings } = JSON.parse(record)
  const blockedPackets = Number(await text(`dmesg | grep 'UFW BLOCK.*DST=198.18.64.1 ' | wc -l`))
  return {
    figures: { outcome, stopped, verdict, timings, clients: versions.clients, blockedPackets },
    met: blockedPackets > 0 && versions.clients === 'through a tunnel' && verdict !== 'invalid',
  }
}

async function doctor({ text, ordeal }) {
  await text(`ufw --force enable; ${VPN}`)
  const [usual, other] = [await ordeal('doctor'), await ordeal(`doctor ${OTHER_RANGE}`)]
  const figures = {
    namesVpn: /✗ the interface vpn0 .*--address-range.*Only simulated systems can run/.test(usual),
    namesFirewall: /✓ nodes cannot connect to this machine[^✓✗]*take the tunnel/.test(other),
    isReadyWithOtherRange: other.endsWith('Ready.'),
  }
  return { figures, met: Object.values(figures).every(Boolean) }
}

/** The engines of the container tests may be too old for here-documents, and check a session's health in another way. */
async function buildKit({ text, write }) {
  await text('mkdir /home/user/image')
  await write(
    'image/Dockerfile',
    `# syntax=docker/dockerfile:1
FROM --platform=$BUILDPLATFORM ${imageTag(LINKS_IMAGE)}
COPY --chmod=755 <<END /query
FROM jobs
END
RUN --mount=type=cache,target=/cache sleep 11
RUN --mount=type=secret,id=optional test -x /query && echo $HTTP_PROXY >>/query`,
  )
  await write(
    'own.mjs',
    `import { commandClient, defineSystem } from 'ordeal'
export default defineSystem({
  name: 'own', image: { dockerfile: 'image/Dockerfile' }, port: 7100, start: () => ({ command: ['false'] }),
  client: commandClient(['cat']), functions: ['read', 'write'],
})`,
  )
  // The image has no server, so the run stops after the build.
  await text(
    `${AS_USER} http_proxy=http://proxy.test ordeal run --system ./own.mjs --nodes 1 --nemesis none || docker image inspect ordeal-own/own`,
  )
  const content = await text('docker run --rm --network none ordeal-own/own cat /query')
  return { figures: { content }, met: content === 'FROM jobs\nhttp://proxy.test' }
}

export const CASES = {
  'guest-machine': inGuest(machine),
  'guest-faults': inGuest(
    faults(3, {
      pause: { at: '5s', pause: 'n1', for: '6s' },
      partition: { after: '2s', isolate: 'n2', for: '10s' },
      packet: { after: '5s', packet: 'n3', loss: '20%', delay: '100ms', for: '20s' },
      kill: { after: '2s', kill: 'n1', for: '8s' },
    }),
  ),
  // Two emulated cores cannot start three nodes that each have helpers for their clock and their disk.
  'guest-clock-and-power': inGuest(
    faults(1, {
      'wall-jump': { at: '3s', 'wall-jump': 'n1', offsetMs: 30_000, for: '8s' },
      power: { after: '3s', power: 'n1', for: '8s' },
    }),
  ),
  'guest-firewall': inGuest(firewall),
  'guest-doctor': inGuest(doctor),
  'guest-buildkit': inGuest(buildKit),
}
