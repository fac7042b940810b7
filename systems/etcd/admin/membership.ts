/**
 * Changes etcd's membership and transfers its leadership (etcd.io/docs/latest/op-guide/runtime-configuration). Every
 * change goes to the leader. --strict-reconfig-check stays on, so etcd refuses a change that would leave it without a
 * quorum.
 */
import type { Member, Membership } from '../../../harness/contracts/administration.ts'
import type { ClusterLayout, NodeAddress } from '../../../harness/contracts/container-system.ts'
import { messageOf } from '../../../harness/core/errors.ts'
import { peerUrl } from '../container.ts'
import { leader } from '../status.ts'
import {
  call,
  MEMBER_ADD,
  MEMBER_LIST,
  MEMBER_PROMOTE,
  MEMBER_REMOVE,
  type MemberList,
  MOVE_LEADER,
  refused,
} from './methods.ts'

/** A node that is paused or still starting delays the search for the leader by this much. */
const STATUS_MS = 1_000

export function membership(layout: ClusterLayout): Membership {
  async function leading(): Promise<NodeAddress> {
    const found = await leader(layout.nodes, STATUS_MS)
    const node = layout.nodes.find(({ name }) => name === found)
    if (node === undefined) throw refused('no node leads')
    return node
  }

  /** Matches members to nodes by peer URL, because a member has no name until its server has started. */
  function membersIn({ members }: MemberList): readonly Member[] {
    return layout.nodes.flatMap((node) =>
      members
        .filter(({ peerURLs }) => peerURLs.includes(peerUrl(layout, node)))
        .map(({ ID, isLearner }) => ({ id: ID, node: node.name, isLearner })),
    )
  }

  const membersAt = async (node: NodeAddress) => membersIn(await call(node, MEMBER_LIST, { linearizable: true }))

  return {
    members: async () => membersAt(await leading()),
    remove: async ({ id }) => membersIn(await call(await leading(), MEMBER_REMOVE, { ID: id })),
    promote: async ({ id }) => membersIn(await call(await leading(), MEMBER_PROMOTE, { ID: id })),
    async addLearner(name) {
      const peerURLs = layout.nodes.filter((node) => node.name === name).map((node) => peerUrl(layout, node))
      return membersIn(await call(await leading(), MEMBER_ADD, { peerURLs, isLearner: true }))
    },
    async confirmKnown({ id, node: name }, members) {
      const peers = layout.nodes.filter((peer) => peer.name !== name && members.some(({ node }) => node === peer.name))
      const knows = (peer: NodeAddress): Promise<boolean> =>
        call(peer, MEMBER_LIST, { linearizable: false }).then(
          (own) => own.members.some(({ ID }) => ID === id),
          // A peer that is down cannot give the new server an old list of members. A peer that fails in another way still can, such as
          // one that has not heard of its own promotion and so refuses this request.
          (error: unknown) => messageOf(error).includes('ECONNREFUSED'),
        )
      for (const peer of peers)
        if (!(await knows(peer))) throw refused(`${peer.name} has not confirmed yet that ${name} was added`)
    },
    async transferLeadership(name) {
      const before = await leading()
      if (before.name === name) throw refused(`${name} leads already`)
      const target = (await membersAt(before)).find(({ node }) => node === name)
      if (target === undefined) throw refused(`${name} is not a member`)
      // The call returns once the old leader follows the new one (EtcdServer.MoveLeader).
      await call(before, MOVE_LEADER, { targetID: target.id })
      return before.name
    },
  }
}
