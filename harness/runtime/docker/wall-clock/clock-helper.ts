/** Runs `ordeal-clock` in a container that shares only the processes of one server. It needs nothing but the engine's API. */
import type { Duplex } from 'node:stream'
import type Docker from 'dockerode'
import { EnvironmentError } from '../../../core/errors.ts'
import { LINKS_WITHOUT_MUSL } from '../images/links-image.ts'
import { type HelperKind, sharesProcesses } from '../ports/stop-signals.ts'
import { CONTAINER_KINDS, hostRights } from '../rights.ts'
import { engineOf } from '../run-once.ts'
import { type ShortLived, withContainer } from '../with-container.ts'
import { ClockProgram } from './clock-program.ts'

/** The error's `clocks` field lets a run of `--nemesis all` start again without clock faults. */
export function clocksRefused(node: string, why: string): EnvironmentError {
  const clocks = `the clocks of ${node} cannot be skewed: ${why}`
  return new EnvironmentError('WALL_CLOCK_REFUSED', clocks, {
    hint: 'Name faults other than those of clocks, or meet the requirements in docs/reference/clocks.md.',
    facts: { node, clocks },
  })
}

/** Returns the options of the container that skews a server's clock. It joins the PID namespace of `server`, if one is given. */
export function helperOptions({ image, labels }: HelperKind, server?: Docker.ContainerInspectInfo): ShortLived {
  if (server !== undefined && sharesProcesses(server.HostConfig))
    throw new Error('it has no process namespace of its own')
  const rights = hostRights(CONTAINER_KINDS.clock)
  // AppArmor's default profile lets a process trace only others with the same profile.
  const profile = server?.AppArmorProfile ?? ''
  if (!/^$|^(docker|containers)-default/.test(profile)) rights.SecurityOpt.push(`apparmor=${profile}`)
  return {
    Image: image,
    Labels: labels,
    Entrypoint: ['ordeal-clock'],
    Cmd: [],
    OpenStdin: true,
    StdinOnce: true,
    HostConfig: {
      ...rights,
      ...(server && { PidMode: `container:${server.Id}` }),
      ...(server?.HostConfig.UsernsMode === 'host' && { UsernsMode: 'host' }),
      NetworkMode: 'none',
      LogConfig: { Type: 'none', Config: {} },
    },
  }
}

export async function startProgram(helper: Docker.Container): Promise<ClockProgram> {
  const streams = { stdin: true, stdout: true, stderr: true }
  const program = new ClockProgram((await helper.attach({ stream: true, hijack: true, ...streams })) as Duplex)
  try {
    await helper.start()
    await program.prepare()
    return program
  } catch (error) {
    program.hangUp()
    throw error
  }
}

/** Restores a server's real clocks. This uses a new helper container, since the one that skewed them may have been killed. */
export async function restoreClocks(server: Docker.Container, kind: HelperKind): Promise<void> {
  const { failures } = await withContainer(
    engineOf(server),
    'clock',
    helperOptions(kind, await server.inspect()),
    async (helper) => (await startProgram(helper)).restore(),
  )
  if (failures.length > 0) throw new Error(failures.join('; '))
}

/** Patches a process in a temporary container, and resolves with the reason if the engine's kernel does not allow that. */
export async function tryPatch(docker: Docker, kind: HelperKind): Promise<string | undefined> {
  if (kind.image === LINKS_WITHOUT_MUSL && (await docker.version()).Arch === 'arm64')
    return 'the older helper image misses programs with musl on arm64, so load or build the current image links'
  const options = { ...helperOptions(kind), Entrypoint: ['sh', '-c', 'sleep infinity & exec ordeal-clock'] }
  return withContainer(docker, 'clock', options, async (helper) => {
    const program = await startProgram(helper)
    await program.set([])
    return program.whyNotPatched()
  })
}

/** An emulator gives its programs a vDSO of its own or none, so a patch could be read back and still have no effect. */
export async function refuseEmulated(docker: Docker, node: string, image: string): Promise<void> {
  const [{ Architecture }, { Arch }] = await Promise.all([docker.getImage(image).inspect(), docker.version()])
  if (Architecture !== Arch)
    throw clocksRefused(
      node,
      `its image is for ${Architecture || 'another processor'}, and runs under emulation on this ${Arch} engine`,
    )
}
