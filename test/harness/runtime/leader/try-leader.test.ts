import { expect, it } from 'vitest'
import { defineSystem } from '../../../../harness/plugins/define-system.ts'
import { systemQuestions } from '../../../../harness/runtime/docker/system-questions.ts'
import { tryLeader } from '../../../../harness/runtime/leader/try-leader.ts'

const NODES = [1, 2, 3].map((n) => ({ name: `n${n}`, address: `198.18.0.${n}` }))
const broken = () => Promise.reject(new Error('fetch failed', { cause: new Error('bad port') }))

async function warningsOf(functions) {
  const lines = []
  const system = defineSystem({ name: 'own', image: 'own', port: 7100, client: () => ({}), ...functions })
  await tryLeader(
    systemQuestions(system, () => NODES, {}),
    (line) => lines.push(line),
    { withinMs: 0 },
  )
  return lines
}

it.each([
  ['leader() threw: fetch failed (bad port)', { leader: broken }],
  ['leaderSeenBy(n1) threw: fetch failed', { leaderSeenBy: broken }],
  ['leader() returned 7100, which is none of n1, n2, n3', { leader: async ([{ port }]) => port }],
  ["leaderSeenBy(n1) returned '198.18.0.1:7100'", { leaderSeenBy: async ({ host, port }) => `${host}:${port}` }],
  ['the nodes named n1, n2, n3', { leaderSeenBy: async ({ name }) => name }],
])("the trial of a user's leader function warns that %s", async (text, functions) => {
  expect(await warningsOf(functions)).toEqual([expect.stringContaining(text)])
})

it.each(['leader', 'leaderSeenBy'])('a %s that works gets no warning', async (name) => {
  expect(await warningsOf({ [name]: async () => 'n2' })).toEqual([])
})
