import type { ScriptConductor } from '../../conductor/script-conductor.ts'
import { SCRIPT_TARGET } from '../../core/faults/fault.ts'

/** Under any other fault, such as a full disk, a correct store may be unable to commit. */
const PLAIN_FAULTS = ['kill', 'power', 'pause', 'partition', 'packet']

/**
 * Returns a majority whose members all reach each other, while every other member is stopped or fully cut off from them.
 * Raft promises no progress with a one-way link or a bridge, so there is no such majority then.
 */
export function connectedMajority(
  members: readonly string[],
  { verbs }: ScriptConductor,
): readonly string[] | undefined {
  const { active } = verbs.runner.faults
  if (active.some(({ label }) => label.target !== SCRIPT_TARGET || !PLAIN_FAULTS.includes(label.family)))
    return undefined
  const checks = active.flatMap(({ family, applied }) => family.verify(applied))
  const drops = (a: string, b: string) => checks.some((check) => check.port === 'links' && check.grudge[a]?.includes(b))
  const stopped = [...verbs.commands.waitingFor('start'), ...verbs.commands.waitingFor('resume')]
  const running = members.filter((node) => !stopped.includes(node))
  const isClosed = (group: readonly string[]) =>
    group.every((a) => running.every((b) => (group.includes(b) ? !drops(a, b) : drops(a, b) && drops(b, a))))
  return running
    .map((a) => running.filter((b) => !drops(a, b)))
    .find((group) => 2 * group.length > members.length && isClosed(group))
}
