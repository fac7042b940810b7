import { describe, expect, it } from 'vitest'
import { Random } from '../../../harness/core/random.ts'
import { attemptsNeeded, bisectVersions, releaseBranches } from '../../../harness/suite/bisection.ts'

const USUAL = { confidence: 0.95, maxAttempts: 100 }

/**
 * Bisects a list of fake versions, one per character. A dot always passes, ? gives the verdict unknown, and x fails
 * whenever `shows` returns true.
 */
async function search(versions: string, shows = () => true) {
  let attempts = 0
  const { boundaries } = await bisectVersions(Object.keys(versions), USUAL, async (version) => {
    attempts += 1
    const kind = versions[Number(version)]
    if (kind === '?') return 'unknown'
    return kind === 'x' && shows() ? 'invalid' : 'valid'
  })
  return { attempts, found: boundaries.map((each) => `${each.change} ${[...each.orIn, each.in].join('|')}`).join() }
}

describe('bisection', () => {
  it.each([
    ['x...', 'fixed 1'],
    ['xxx.', 'fixed 3'],
    ['..xxx', 'introduced 2'],
    ['..xx..', 'introduced 2,fixed 4'],
    ['xxx.x', 'fixed 3,introduced 4'],
    ['xx??..', 'fixed 2|3|4'],
    ['?x.?', 'fixed 2'],
    ['...', ''],
    ['xxx', ''],
    ['x??', ''],
  ])('of the versions %s (x fails, . passes, ? is unknown) finds: %s', async (versions, found) => {
    expect(await search(versions)).toMatchObject({ found })
  })

  it('needs few attempts for many versions', async () => {
    const { attempts, found } = await search('.'.repeat(321).padEnd(1000, 'x'))
    expect([found, attempts < 50]).toEqual(['introduced 321', true])
  })

  it('finds the fix of a failure that shows in 3 of 10 attempts', async () => {
    const random = Random.stream(1, 'attempts')
    let right = 0
    for (let i = 0; i < 4000; i++)
      if ((await search('xxx...', () => random.integer(1, 10) <= 3)).found === 'fixed 3') right += 1
    expect(right).toBeGreaterThanOrEqual(4000 * USUAL.confidence)
  })

  it('computes the number of attempts from the reproduction rate', () => {
    const needed = (invalid: number, valid: number, rate?: number) =>
      attemptsNeeded({ invalid, valid }, { ...USUAL, ...(rate && { rate }) })
    expect([needed(3, 0), needed(3, 7), needed(0, 0), needed(0, 0, 0.3), needed(0, 0, 1)]).toEqual([3, 11, 19, 9, 1])
  })

  it('leaves a version undecided if it reaches the maximum before it has enough valid attempts', async () => {
    const { versions } = await bisectVersions(['a', 'b'], { ...USUAL, maxAttempts: 5 }, async () => 'valid')
    expect(versions.map(({ state }) => state)).toEqual(['undecided', 'undecided'])
  })

  it.each([
    ['3.5.16 3.6.0 3.5.4', { '3.5': ['3.5.4', '3.5.16'], '3.6': ['3.6.0'] }],
    ['db:v18.6-slim db:19.0 db:18.4', { 18: ['db:18.4', 'db:v18.6-slim'], 19: ['db:19.0'] }],
    ['db:1.2 db:main db:1.1', { '': ['db:1.2', 'db:main', 'db:1.1'] }],
  ])('separates the release branches of %s', (versions, branches) => {
    expect(Object.fromEntries(releaseBranches(versions.split(' ')))).toEqual(branches)
  })
})
