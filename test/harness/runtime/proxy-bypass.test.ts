import { describe, expect, it } from 'vitest'
import { bypassProxy } from '../../../harness/runtime/proxy-bypass.ts'

const both = (list) => ({ no_proxy: list, NO_PROXY: list })

describe('the bypass of a proxy', () => {
  it.each([
    [{ no_proxy: 'own' }, {}],
    [{ http_proxy: 'p' }, both('a,b')],
    [{ HTTPS_PROXY: 'p', NO_PROXY: 'own' }, both('own,a,b')],
    [{ http_proxy: 'p', no_proxy: '*' }, both('*')],
    [
      { grpc_proxy: 'p', no_grpc_proxy: 'own' },
      { ...both('a,b'), no_grpc_proxy: 'own,a,b' },
    ],
  ])('extends %o by %o until it is undone', (given, added) => {
    const variables = { ...given }
    const undo = bypassProxy(['a', 'b'], variables)
    expect(variables).toEqual({ ...given, ...added })
    undo()
    expect(variables).toStrictEqual(given)
  })

  it('stays for a cluster that outlives an earlier one', () => {
    const variables = { http_proxy: 'p' }
    const undo = bypassProxy(['a'], variables)
    bypassProxy(['b'], variables)
    undo()
    expect(variables.no_proxy.split(',')).toContain('b')
  })
})
