/**
 * Builds images in the layouts of the vendors' images, and stores them in a registry under the vendors' names. They hold
 * the servers that ordeal builds from packages, so no real registry is asked. layouts/ names the source of each layout.
 */
import { execFileSync } from 'node:child_process'
import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mirrored } from '../../../harness/runtime/docker/images/image-name.ts'
import { imageTag } from '../../../harness/runtime/docker/images/image-tag.ts'
import { DEBIAN_BASE } from '../../../systems/debian-base.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { JRE } from '../../../systems/java/runtime.ts'
import { kafka } from '../../../systems/kafka/system.ts'
import { rabbitmq } from '../../../systems/rabbitmq/system.ts'
import { ordeal } from '../support/ordeal.ts'
import { isStored } from './registry.ts'

/** Ordeal has no recipe for this release. It differs from Kafka 4 in its listeners, its logging and its protocol. */
export const UNLISTED_KAFKA = '3.8.1'

/** Describes the stand-in for a system's image. `base` is the recipe of the image that it is made from. */
export function standIn(system, version = system.versions[0]) {
  const base = system === kafka ? JRE : system.image(version)
  return { name: system.vendorImage(version), layout: system.name, version, base, builds: system.name }
}

/** These are the stand-ins for all that `npm start` pulls. */
const USUAL_STAND_INS = [
  {
    name: DEBIAN_BASE.published,
    layout: 'debian',
    version: DEBIAN_BASE.version,
    base: DEBIAN_BASE,
    builds: 'links',
  },
  ...[etcd, rabbitmq, kafka].map((system) => standIn(system)),
]

/** Stores the stand-ins that the registry lacks. The engine keeps none of them, so a later run has to pull. */
export async function fillRegistry(mirror, standIns = USUAL_STAND_INS) {
  for (const each of standIns) {
    const name = mirrored(each.name, mirror)
    if (await isStored(name)) continue
    console.error(`building a stand-in for ${each.name}`)
    build(each, name)
    try {
      run('docker', ['push', name])
    } finally {
      run('docker', ['rmi', name])
    }
  }
}

/** Removes the images that were pulled from this registry from the engine. */
export function removePulled(mirror) {
  const names = run('docker', ['images', '--format', '{{.Repository}}:{{.Tag}}']).split('\n')
  for (const name of names) if (name.startsWith(`${mirror}/`)) run('docker', ['rmi', name])
}

function build({ layout, version, base, builds }, name) {
  const context = mkdtempSync(join(tmpdir(), 'ordeal-stand-in-'))
  try {
    const { status, stderr } = ordeal(`images build ${builds}`, context, { ORDEAL_GET_IMAGES: 'build' })
    if (status !== 0) throw new Error(stderr)
    cpSync(join(import.meta.dirname, 'layouts', layout), context, { recursive: true })
    if (layout === 'kafka') {
      const options = [
        `-Pkafka-${Number.parseInt(version, 10)}`,
        `-Dkafka.version=${version}`,
        '-DoutputDirectory=libs',
      ]
      run('mvn', ['-B', '--strict-checksums', 'dependency:copy-dependencies', ...options], context)
    }
    const values = ['--build-arg', `BASE=${imageTag(base)}`, '--build-arg', `VERSION=${version}`]
    run('docker', ['build', '--force-rm', ...values, '--tag', name, context])
  } finally {
    rmSync(context, { recursive: true, force: true })
  }
}

function run(program, args, cwd) {
  try {
    return execFileSync(program, args, { cwd, encoding: 'utf8', stdio: 'pipe', maxBuffer: 1 << 26 })
  } catch (cause) {
    throw new Error(`${program} ${args.join(' ')} failed:\n${cause.stdout ?? ''}${cause.stderr ?? cause.message}`, {
      cause,
    })
  }
}
