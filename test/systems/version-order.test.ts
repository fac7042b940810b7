import { expect, it } from 'vitest'
import { isBefore } from '../../systems/version-order.ts'

it.each([
  ['3.5.2', '3.5.14', true],
  ['3.5.14', '3.5.14', false],
  ['3.10.0', '3.7', false],
  ['3.6.17', '3.7', true],
  ['3.7.0-rc.0', '3.7', false],
  ['3.5', '3.5.14', false],
  ['12-alpine', '13', true],
  ['1.2.3.4:5000/etcd', '3.7', false],
  ['installed', '13', false],
  [undefined, '13', false],
])('whether version %s is known to be before %s is %s', (version, release, expected) => {
  expect(isBefore(version, release)).toBe(expected)
})
