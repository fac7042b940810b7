/** Describes, for `--dry-run`, how ordeal would change and run a compose project. */
import { nodesOfKind, nodesWithClients, type Roles } from '../../../core/roles.ts'
import type { AttachedCluster } from '../../../core/scenario.ts'
import { overrideWarnings, readComposeFile } from './compose-file.ts'
import { isolateProject, withoutObstacles } from './isolate-project.ts'
import { copiesOf } from './mounts.ts'
import { type ComposeService, membersOf } from './project-config.ts'

export type ProjectPreview = {
  readonly [list in
    | 'nodes'
    | 'jobs'
    | 'clients'
    | 'withoutClients'
    | 'controllers'
    | 'bystanders'
    | 'changes']: readonly string[]
}

/** The changes that ordeal makes to every compose project, and so does not warn about. */
const USUAL: { readonly [change: string]: (service: ComposeService) => unknown } = {
  'one internal network replaces the networks': () => true,
  'no port is published': ({ ports }) => ports,
  'the volumes are new and empty': ({ volumes }) => volumes?.some(({ type }) => type === 'volume'),
  'container_name becomes an alias': ({ container_name }) => container_name,
  "the built image gets a tag of ordeal's": ({ build }) => build,
  'restart: always becomes unless-stopped': ({ restart }) => restart === 'always',
  'the healthcheck runs only when ordeal asks': ({ healthcheck }) => healthcheck,
  'logging and tty are replaced': ({ logging, tty }) => logging ?? tty,
}

export async function describeProject(
  { compose = '', variables, containers: nodes = [], port, services }: AttachedCluster,
  roles: Roles | undefined,
): Promise<ProjectPreview> {
  const whole = await readComposeFile(compose, variables)
  const { config, leftOut } = withoutObstacles(whole, ({ name }) => !nodes.includes(name))
  const { warnings } = isolateProject(config, { name: '', subnet: '', labels: {}, copies: copiesOf(config) })
  const called = nodesWithClients(nodes, roles)
  const portOf = (node: string) =>
    services?.find(({ service }) => service === roles?.[nodes.indexOf(node)]?.role)?.port ?? port
  const usual = Object.entries(USUAL).flatMap(([change, applies]) => {
    const names = Object.entries(config.services).flatMap(([name, service]) => (applies(service) ? name : []))
    return names.length === 0 ? [] : `${names.join(', ')}: ${change}`
  })
  return {
    nodes,
    jobs: membersOf(config).flatMap(({ name, isOneShot }) => (isOneShot ? name : [])),
    clients: called.map((node) => [node, portOf(node) ?? []].flat().join(':')),
    withoutClients: nodes.filter((node) => !called.includes(node)),
    controllers: nodesOfKind(nodes, roles, 'controller'),
    bystanders: nodesOfKind(nodes, roles, 'bystander'),
    changes: [...leftOut, ...overrideWarnings(compose), ...warnings, ...usual],
  }
}
