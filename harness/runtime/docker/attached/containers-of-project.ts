/** Finds the containers of a service in a compose project, by the labels that compose gives them. */
import type Docker from 'dockerode'
import { UsageError } from '../../../core/errors.ts'

const PROJECT = 'com.docker.compose.project'
const SERVICE = 'com.docker.compose.service'
const NUMBER = 'com.docker.compose.container-number'
/** This label is true on a container from `compose run`, which does not belong to the service. */
const ONE_OFF = 'com.docker.compose.oneoff'

type Listed = Pick<Docker.ContainerInfo, 'Names' | 'Labels'>

/**
 * Returns the names of a compose service's containers, running or not, ordered by replica number. `wanted` is
 * PROJECT:SERVICE, or just SERVICE if only one project has it. Throws UsageError NO_SERVICE or WHICH_PROJECT, which
 * list the existing services.
 */
export async function containersOfProject(docker: Docker, wanted: string): Promise<readonly string[]> {
  return chooseContainers(await docker.listContainers({ all: true, filters: { label: [PROJECT] } }), wanted)
}

/** Selects a service's containers from a listing. It is exported for its tests. */
export function chooseContainers(listed: readonly Listed[], wanted: string): readonly string[] {
  const containers = listed.filter(({ Labels }) => Labels[ONE_OFF]?.toLowerCase() !== 'true')
  const [service, project] = wanted.split(':').reverse()
  const found = containers.filter(
    ({ Labels }) => Labels[SERVICE] === service && (project === undefined || Labels[PROJECT] === project),
  )
  const all = servicesOf(containers)
  if (found.length === 0)
    throw new UsageError('NO_SERVICE', `no compose project has containers of '${wanted}'`, {
      hint: all.length === 0 ? 'Start the project first: docker compose up --detach' : `There are: ${all.join(', ')}`,
      facts: { wanted, services: all },
    })
  const matching = servicesOf(found)
  if (matching.length > 1)
    throw new UsageError('WHICH_PROJECT', `several compose projects have a service '${wanted}'`, {
      hint: `Name one of: ${matching.join(', ')}`,
      facts: { wanted, services: matching },
    })
  return found
    .toSorted((a, b) => Number(a.Labels[NUMBER]) - Number(b.Labels[NUMBER]))
    .map(({ Names }) => (Names[0] ?? '').replace(/^\//, ''))
}

/**
 * Returns the role of each container, which is the name of its compose service. Without a service, it is the
 * container's name without the trailing number, such as 'worker' for worker-1.
 */
export async function rolesOfContainers(docker: Docker, names: readonly string[]): Promise<readonly string[]> {
  const listed = await docker.listContainers({ all: true, filters: { label: [SERVICE] } })
  return names.map((name) => {
    const service = listed.find(({ Names }) => Names.includes(`/${name}`))?.Labels[SERVICE]
    return service ?? name.replace(/[-_.]\d+$/, '')
  })
}

/** Returns the containers' distinct services as PROJECT:SERVICE, sorted. */
function servicesOf(containers: readonly Listed[]): readonly string[] {
  return [...new Set(containers.map(({ Labels }) => `${Labels[PROJECT]}:${Labels[SERVICE]}`))].sort()
}
