/**
 * Changes the members and the leader of one quorum queue (rabbitmq.com/docs/4.0/quorum-queues, "Managing Replicas"). Ordeal takes
 * the first by name, and changes that queue's members until it is deleted. The nodes themselves stay in the cluster and keep running.
 */
import type { Exec, Member, Membership } from '../../harness/contracts/administration.ts'
import type { NodeAddress } from '../../harness/contracts/container-system.ts'
import { erlangName } from './container.ts'
import { changeMember, members, queues } from './management.ts'
import { firstQueue } from './status.ts'

const CALL_MS = 3_000
/**
 * Without a quorum, a change waits up to 30 s for each member in turn. If its connection closes meanwhile, it stops halfway, and a replica
 * may stay behind that blocks every later try. So ordeal waits longer, or it would cause that bug itself.
 */
const CHANGE_MS_PER_NODE = 35_000
const NOT_FOUND = 404
/** A new member gets entries but has no vote. The leader promotes it by itself once it has caught up. */
const LEARNERS: readonly unknown[] = ['promotable', 'non_voter']

export function membership(
  nodes: readonly NodeAddress[],
  exec: Exec,
  api = { changeMember, members, queues },
): Membership {
  const changeMs = nodes.length * CHANGE_MS_PER_NODE
  let queue: string | undefined
  let turn = 0
  /** The nodes with a newly added replica that is not yet known to be a voter. RabbitMQ reports nothing about a replica that is down. */
  const learners = new Set<string>()

  /** Stays with one node for as long as it answers, because another node may not know of the last change yet. */
  async function ask<Answer>(question: (address: string, queue: string) => Promise<Answer>): Promise<Answer> {
    const { address } = nodes[turn % nodes.length] as NodeAddress
    try {
      queue ??= firstQueue(await api.queues(address, CALL_MS))
      if (queue === undefined) throw new Error('no queue has been declared yet')
      return await question(address, queue)
    } catch (error) {
      turn++
      // If the workload has deleted the queue, its removed replica can never be added back. So the next call chooses another queue.
      if (error instanceof Error && error.cause === NOT_FOUND) queue = undefined
      throw error
    }
  }

  async function current(): Promise<readonly Member[]> {
    const reports = await ask((address, name) => api.members(address, name, CALL_MS))
    return reports.flatMap((report) => {
      const node = nodes.find(({ name }) => erlangName(name) === report['Node Name'])?.name
      if (node === undefined) return []
      if (report.Membership === 'voter') learners.delete(node)
      return { id: node, node, isLearner: learners.has(node) || LEARNERS.includes(report.Membership) }
    })
  }

  const change = (how: 'add' | 'delete', node: string) =>
    ask((address, name) => api.changeMember(address, name, how, erlangName(node), changeMs)).then(current)

  return {
    keepsServers: true,
    members: current,
    remove: ({ node }) => change('delete', node),
    addLearner(node) {
      learners.add(node)
      return change('add', node)
    },
    async promote({ node }) {
      const all = await current()
      if (all.some((each) => each.node === node && each.isLearner)) throw new Error(`${node} has not caught up yet`)
      return all
    },
    async transferLeadership(node) {
      const { exitCode, stdout, stderr } = await exec(node, takeOver(node))
      const from = nodes.find(({ name }) => stdout.replace(/['\s]/g, '') === `{ok,${erlangName(name)}}`)
      if (exitCode === 0 && from !== undefined) return from.name
      throw new Error(`${node} did not take over: ${`${stderr} ${stdout}`.replace(/\s+/g, ' ').trim() || 'no answer'}`)
    },
  }
}

/**
 * Returns a command that makes the node's own member the leader, and prints the old leader's node. RabbitMQ's tools only
 * rebalance all queues or drain a whole node, so this calls the function of Ra that both use.
 *
 * It needs no third node and no further Erlang VM. The management API waits for any node that another fault has silenced, and under
 * load `rabbitmqctl` takes longer to start than a fault lasts.
 */
function takeOver(node: string): readonly string[] {
  const expression = `
    Names = [element(4, amqqueue:get_name(Q)) || Q <- rabbit_amqqueue:list(), amqqueue:get_type(Q) =:= rabbit_quorum_queue],
    Queue = list_to_atom("%2F_" ++ binary_to_list(lists:min(Names))),
    Own = {Queue, node()},
    Leads = fun(_) -> timer:sleep(50), ra_leaderboard:lookup_leader(Queue) =:= Own end,
    try
      {ok, _, {_, From} = Old} = ra:members(Own, 2000),
      ok = ra:transfer_leadership(Old, Own),
      case lists:any(Leads, lists:seq(1, 40)) of true -> From; false -> not_elected end
    catch error:{badmatch, Refusal} -> Refusal end.`
  return ['sh', '-c', 'echo "$1" | timeout -s KILL 15 erl_call -r -sname "$0" -e', erlangName(node), expression]
}
