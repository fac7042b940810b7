/**
 * Reads from the kernel whether a container is frozen. That takes no time, whereas Docker before version 25 reports the
 * CPU time of a container only once a second. It works only if the engine runs on this machine.
 */
import { readFileSync } from 'node:fs'
import { unlessThrown } from '../../../core/unless-thrown.ts'

/**
 * Returns true if process `pid` is in the control group of the container `id`, and the kernel has frozen all of that
 * group. `root` is the root of the file system, which only tests change.
 */
export function isFrozen(pid: number, id: string, root = ''): boolean {
  return textOf(`${root}/proc/${pid}/cgroup`)
    .split('\n')
    .some((entry) => {
      const [, controllers, path = ''] = /^\d+:([^:]*):(.*)$/.exec(entry) ?? []
      if (!path.includes(id)) return false
      if (controllers === 'freezer') return textOf(`${root}/sys/fs/cgroup/freezer${path}/freezer.state`) === 'FROZEN\n'
      return controllers === '' && /^frozen 1$/m.test(textOf(`${root}/sys/fs/cgroup${path}/cgroup.events`))
    })
}

function textOf(file: string): string {
  // The process or its control group may not be visible from here.
  return unlessThrown(() => readFileSync(file, 'latin1'), '')
}
