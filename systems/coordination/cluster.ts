/** Describes a cluster of one store and three candidates, which compete for a lease in that store. */
import type { AsyncClient } from '../../harness/contracts/client.ts'
import type { NodeAddress } from '../../harness/contracts/container-system.ts'
import type { SystemFacts } from '../../harness/contracts/system-facts.ts'
import type { Claim } from '../../harness/core/election.ts'

export function storeAndThree(role: string): Pick<SystemFacts, 'nodes' | 'roles' | 'functions' | 'usual'> {
  return {
    nodes: { min: 4, max: 4 },
    roles: [{ role: 'store', clients: false }, { role }, { role }, { role }],
    functions: ['leads', 'act', 'commit'],
    usual: { workload: 'leadership', nemesis: 'pause:leader' },
  }
}

export function isStore({ name }: NodeAddress): boolean {
  return name === 'n1'
}

/** Returns the candidate that claims leadership with the highest token. */
export async function highestClaimant(
  nodes: readonly NodeAddress[],
  deadlineMs: number,
  open: (node: NodeAddress) => AsyncClient,
): Promise<string | undefined> {
  const claims = nodes
    .filter((node) => !isStore(node))
    .map(async (node) => {
      const client = open(node)
      const { type, value } = await client.invoke({ f: 'leads', value: null }, deadlineMs)
      await client.close()
      const token = type === 'ok' ? (value as Claim).token : null
      return token === null ? [] : [{ name: node.name, token }]
    })
  return (await Promise.all(claims)).flat().sort((a, b) => b.token - a.token)[0]?.name
}
