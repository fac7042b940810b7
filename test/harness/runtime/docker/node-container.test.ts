import type Docker from 'dockerode'
import { expect, it } from 'vitest'
import { requireSameEngine } from '../../../../harness/runtime/docker/node-container.ts'

function engine(ID: string): Docker {
  return { info: async () => ({ ID }) } as unknown as Docker
}

it('nodes are not started if testcontainers uses a different engine than ordeal', async () => {
  await requireSameEngine(engine('a'), async () => engine('a'))
  await expect(requireSameEngine(engine('a'), async () => engine('b'))).rejects.toMatchObject({ code: 'TWO_ENGINES' })
})
