/**
 * etcd, RabbitMQ and Kafka must work from images in their vendors' layouts, which a registry on loopback serves. The
 * vendors' real images are not run.
 */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { mirrored } from '../../../harness/runtime/docker/images/image-name.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { kafka } from '../../../systems/kafka/system.ts'
import { rabbitmq } from '../../../systems/rabbitmq/system.ts'
import { faultsIn, recorded } from '../support/records.ts'
import { startRegistry } from './registry.ts'
import { fillRegistry, removePulled, standIn, UNLISTED_KAFKA } from './stand-ins.ts'

/** Calls `measure` with a function that runs ordeal. The run has to pull the stand-in, since the engine lacks it. */
function pulling(system, measure, version) {
  return async (out) => {
    const image = standIn(system, version)
    const { mirror, stop } = await startRegistry(process.env['ACCEPTANCE_REGISTRY'] ?? join(out, 'registry'))
    try {
      await fillRegistry(mirror, [image])
      const before = unnamedVolumes()
      const options = `--system ${system.name} --version ${image.version} --get-images pull --registry-mirror ${mirror}`
      const { figures, met } = measure((command) => recorded(`${command} ${options}`, out))
      const wasPulled = docker('images', '--quiet', mirrored(image.name, mirror)).length === 1
      const volumesLeft = unnamedVolumes().filter((name) => !before.includes(name)).length
      return {
        figures: { image: image.name, wasPulled, ...figures, volumesLeft },
        met: met && wasPulled && volumesLeft === 0,
      }
    } finally {
      await stop()
      removePulled(mirror)
    }
  }
}

/** An image's VOLUME becomes a volume without a name. This lists those that no container uses any more. */
function unnamedVolumes() {
  return docker('volume', 'ls', '--quiet', '--filter', 'dangling=true').filter((name) => /^[\da-f]{64}$/.test(name))
}

function docker(...args) {
  return execFileSync('docker', args, { encoding: 'utf8' }).split('\n').filter(Boolean)
}

function isValidUnderFaults(workload) {
  return (ordeal) => {
    const {
      status: exit,
      record,
      seconds,
    } = ordeal(`run --workload ${workload} --nemesis kill,partition --time 30s --seed 1`)
    const inForce = [...new Set(faultsIn(record, 'verified').map(({ type }) => type))].sort()
    const { verdict, counts } = record
    return {
      figures: { exit, verdict, inForce, ...counts.all, seconds },
      met: exit === 0 && verdict === 'valid' && inForce.join() === 'kill,partition',
    }
  }
}

function holdsGuarantees(ordeal) {
  const { status: exit, record, seconds } = ordeal('guarantees')
  const outcomes = record.map((attempts) => attempts.at(-1).outcome)
  const held = outcomes.filter((outcome) => outcome === 'held').length
  return {
    figures: { exit, scenarios: outcomes.length, held, seconds },
    met: exit === 0 && held > 0 && held === outcomes.length,
  }
}

export const CASES = {
  'vendor-etcd': pulling(etcd, isValidUnderFaults('register')),
  'vendor-etcd-guarantees': pulling(etcd, holdsGuarantees),
  'vendor-rabbitmq': pulling(rabbitmq, isValidUnderFaults('queue')),
  'vendor-kafka': pulling(kafka, isValidUnderFaults('log')),
  'vendor-kafka-unlisted': pulling(kafka, isValidUnderFaults('log'), UNLISTED_KAFKA),
}
