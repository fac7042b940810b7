import { describe, expect, it } from 'vitest'
import { staged } from './stage.ts'

const N3_ALONE = 'n1>n3,n2>n3,n3>n1,n3>n2'
const N1_ALONE = 'n1>n2,n1>n3,n2>n1,n3>n1'

describe('a partition into sides', () => {
  it.each([
    [[['n1', 'n2'], ['n3']], [N3_ALONE]],
    [['n3', ['n1', 'n2']], [N3_ALONE]],
    [[['leader'], ['followers']], [N1_ALONE]],
    [['leader', 'followers'], [N1_ALONE]],
    [['n3', { role: 'all', not: 'n3' }], [N3_ALONE]],
    [[['n1'], ['n2']], ['n1>n2,n2>n1']],
    [
      [['n1'], ['n2'], ['n3']],
      [N1_ALONE, 'n2>n3,n3>n2'],
    ],
  ])('cuts only the links between %j, and heals them together', async (partition, cuts) => {
    const { done, verdict } = await staged([{ at: '1s', partition, for: '2s' }])
    expect(done).toEqual([...cuts.map((links) => `1000 drop ${links}`), ...cuts.map(() => '3000 restore')])
    expect(verdict).toBe('valid')
  })

  it.each([[['n1', 'n2']], [[['n1', 'n2']]], [['n3', 'n3']]])(
    'is not read into the single group %j',
    async (partition) => {
      const { done, recorded } = await staged([{ partition }])
      expect(done).toEqual([`0 drop ${N3_ALONE}`])
      expect(recorded[0]).toBe('0 planned partition')
    },
  )

  it('is not read into the results of earlier verbs', async () => {
    const { done } = await staged(function* (t) {
      yield* t.partition([yield* t.choose('n1'), yield* t.choose('n2')])
    })
    expect(done).toEqual([`0 drop ${N3_ALONE}`])
  })

  it.each(['partition', 'split', 'all'])('is ended by `heal: %s`', async (heal) => {
    const { done } = await staged([
      { partition: [['n1'], ['n2'], ['n3']], as: 'split' },
      { at: '1s', heal },
    ])
    expect(done.slice(2)).toEqual(['1000 restore', '1000 restore'])
  })

  it('shows its sides, and the nodes that are on none', async () => {
    const { steps } = await staged([{ partition: [['leader'], ['n2']] }])
    expect(steps[0].text).toBe('cut n1 <-> n2, while all still reach n3')
  })

  it.each([
    [
      {
        partition: [
          ['n1', 'n2'],
          ['n2', 'n3'],
        ],
      },
      'puts n2 on two sides',
    ],
    [{ partition: ['leader', 'all'] }, 'puts n1 on two sides'],
    [{ partition: [['n1'], []] }, 'an empty list'],
    [{ partition: [['n1'], ['n2']], direction: 'inbound' }, 'cuts both directions'],
    ...['isolate', 'halves', 'one-way', 'packet'].map((verb) => [{ [verb]: [['n1'], ['n2']] }, 'takes one group']),
  ])('is refused as %j', async (step, message) => {
    await expect(staged([step])).rejects.toThrow(message)
  })
})
