/**
 * Lists a container's processes by their host pids, from its control group. No other process is ever touched, because
 * the group's path must contain the container's id, and the container must have the run's label. The engine is asked
 * once, and after that only /proc and the control group are read.
 */
import { existsSync, readFileSync } from 'node:fs'
import type Docker from 'dockerode'
import { EnvironmentError } from '../../../core/errors.ts'
import { type Labels, RUN_LABEL } from '../labels.ts'

const GROUPS = '/sys/fs/cgroup'

export type ContainerProcesses = {
  /** Returns the pids that are now in the container's control group, or none while the container is dead. */
  pids(): readonly number[]
  /**
   * Returns true if the process still belongs to the container and is not one of the engine's tools. This is checked
   * before a process is patched.
   */
  owns(pid: number): boolean
}

/**
 * Returns an object that lists the host pids of a running container's processes. Throws EnvironmentError
 * WALL_CLOCK_REFUSED if the container does not belong to `run`, or its processes are not visible from here. `run` is
 * undefined for a container that the user named. If the container is later recreated, as in an upgrade, `current` must
 * return the new one, whose processes are then listed.
 */
export async function processesOf(
  container: Docker.Container,
  run: string | undefined,
  current: () => Docker.Container = () => container,
): Promise<ContainerProcesses> {
  const { Id, Config, State } = await container.inspect()
  const labels: Labels = Config.Labels ?? {}
  if (run !== undefined && labels[RUN_LABEL] !== run) throw refused(`container ${Id} is not of run ${run}`)
  const file = groupFileOf(State.Pid, Id)
  const id = () => (current() === container ? Id : current().id)
  return { pids: () => linesOf(file.replace(Id, id())).map(Number), owns: (pid) => isOf(pid, id()) }
}

/** runc is excluded, because it is already in the container's control group while it starts a process there. */
function isOf(pid: number, id: string): boolean {
  return linesOf(`/proc/${pid}/cgroup`).some((line) => line.includes(id)) && !/^runc:\[/.test(nameOf(pid))
}

function nameOf(pid: number): string {
  return linesOf(`/proc/${pid}/comm`)[0] ?? ''
}

/**
 * Returns the path of the container's cgroup.procs file, in the unified hierarchy (cgroup v2) or the pids hierarchy
 * (v1).
 */
function groupFileOf(pid: number, id: string): string {
  const entries = linesOf(`/proc/${pid}/cgroup`)
  if (!entries.some((line) => line.includes(id)))
    throw refused('the engine runs elsewhere: its processes are not processes of this machine')
  for (const entry of entries) {
    const [, controllers = '', path = ''] = /^\d+:([^:]*):(.*)$/.exec(entry) ?? []
    const file = `${GROUPS}/${controllers === '' ? '' : `${controllers}/`}${path}/cgroup.procs`
    if ((controllers === '' || controllers === 'pids') && path.includes(id) && existsSync(file)) return file
  }
  throw refused(`the control group of process ${pid} is not to be seen below ${GROUPS}`)
}

function linesOf(file: string): readonly string[] {
  try {
    return readFileSync(file, 'latin1')
      .split('\n')
      .filter((line) => line !== '')
  } catch {
    return [] // The process or control group does not exist.
  }
}

function refused(why: string): EnvironmentError {
  return new EnvironmentError('WALL_CLOCK_REFUSED', why)
}
