import { describe, expect, it } from 'vitest'
import { shardText } from '../../../harness/core/results/suite-result.ts'
import { drawnSeed, SEED_COUNT } from '../../../harness/suite/seeds.ts'
import { shardOf } from '../../../harness/suite/shard.ts'

describe('a shard', () => {
  it.each([
    [{ CI_NODE_TOTAL: '1', ORDEAL_SHARD: '' }, '1/1'],
    [{ ORDEAL_SHARD: '2/4', CI_NODE_INDEX: '1', CI_NODE_TOTAL: '9' }, '2/4'],
    [{ CI_NODE_INDEX: '4', CI_NODE_TOTAL: '4', CI_JOB_NAME: 'ordeal-shard 4/4' }, '4/4'],
    [{ BUILDKITE_PARALLEL_JOB: '0', BUILDKITE_PARALLEL_JOB_COUNT: '4' }, '1/4'],
    [{ ORDEAL_JOB_INDEX: '0', ORDEAL_SHARDS: '4' }, '1/4'],
    [{ JOB_COMPLETION_INDEX: '3', ORDEAL_SHARDS: '4' }, '4/4'],
    [{ ORDEAL_SWARM_SLOT: '3', ORDEAL_SHARDS: '4' }, '4/4'],
    [{ ORDEAL_SWARM_SLOT: 'eceaf0kq2m7x1b9t4w8z3n5yd', ORDEAL_SHARDS: '4' }, '1/4'],
  ])('with the variables %j is %s, unless --shard names another', (variables, shard) => {
    expect(shardText(shardOf(undefined, variables))).toBe(shard)
    expect(shardText(shardOf('5/7', variables))).toBe('5/7')
  })

  it.each([
    { ORDEAL_SHARD: '0/4' },
    { ORDEAL_SHARD: '5/4' },
    { ORDEAL_SHARDS: '4' },
    { JOB_COMPLETION_INDEX: '0' },
    { ORDEAL_SWARM_SLOT: '{{.Task.Slot}}', ORDEAL_SHARDS: '4' },
  ])('with the variables %j is refused', (variables) => {
    expect(() => shardOf(undefined, variables)).toThrow(expect.objectContaining({ code: 'BAD_SHARD' }))
  })

  it.each([
    ['faults 2/3', '2/3', 0],
    ['faults: [etcd] 2/3', '2/3', 0],
    ['faults: [etcd, 3.7]', '1/1', 0],
    ['faults 2/3: [part 2/3]', '1/1', 0],
    ['faults 12/3', '1/1', 1],
    ['faults 2/30', '1/1', 1],
    ['faults', '1/1', 1],
    [undefined, '1/1', 1],
  ])('in the second of three GitLab jobs, named %s, is %s with %i warnings', (CI_JOB_NAME, shard, count) => {
    const warnings: string[] = []
    const variables = { CI_NODE_INDEX: '2', CI_NODE_TOTAL: '3', CI_JOB_NAME }
    expect(shardText(shardOf(undefined, variables, (text) => warnings.push(text)))).toBe(shard)
    expect(warnings).toEqual(Array(count).fill(expect.stringContaining('--shard 2/3')))
  })

  it('never draws a seed of another shard, whatever their first seeds are', () => {
    const seeds = [0, 7, SEED_COUNT - 9].flatMap((first, i) =>
      Array.from({ length: 50 }, (_, drawn) => drawnSeed({ index: i + 1, total: 3 }, first, drawn)),
    )
    expect(new Set(seeds.filter((seed) => seed >= 0 && seed < SEED_COUNT)).size).toBe(150)
  })
})
