import { runInNewContext } from 'node:vm'
import { expect, it } from 'vitest'
import { isRegExp } from '../../../harness/core/built-ins.ts'
import { messageOf } from '../../../harness/core/errors.ts'

it('errors and patterns from a test runner’s sandbox are recognised', () => {
  expect(messageOf(runInNewContext('new TypeError("no leader")'))).toBe('no leader')
  expect([runInNewContext('/a/'), '/a/'].map(isRegExp)).toEqual([true, false])
})
