import { expect, it } from 'vitest'
import { differenceOf } from './left-behind.ts'

it('the difference of two listings reports the new and the vanished resources by kind', () => {
  const before = { containers: ['a', 'b'], mounts: ['/', '/run'] }
  const after = { containers: ['b', 'c'], mounts: ['/run', '/'] }
  expect(differenceOf(before, after)).toEqual({ left: { containers: ['c'] }, gone: { containers: ['a'] } })
})

it('the difference of two listings reports a second, identical firewall rule as left behind', () => {
  const nft = ['  chain x {', '    drop', '  }']
  expect(differenceOf({ nft }, { nft: [...nft, '    drop'] })).toEqual({ left: { nft: ['    drop'] }, gone: {} })
  expect(differenceOf({ nft }, { nft })).toEqual({ left: {}, gone: {} })
})
