import { describe, expect, it } from 'vitest'
import { debianPackages, packageChanges } from '../../../../../harness/runtime/docker/images/packages.ts'

describe('the list of an image’s packages', () => {
  it('includes the packages that dpkg has installed, but not removed ones', () => {
    const status = `Package: libc6
Status: install ok installed
Multi-Arch: same
Version: 2.41-12
Description: GNU C Library
 Version: of no interest

Package: gone
Status: deinstall ok config-files
Version: 1

Package: pinned
Status: hold ok installed
Version: 1:2.0~rc1+dfsg-3
`
    expect(debianPackages(status)).toEqual(['libc6 2.41-12', 'pinned 1:2.0~rc1+dfsg-3'])
    expect(debianPackages('')).toEqual([])
  })

  it('is compared with another list by package name, showing changed, removed and added packages', () => {
    const before = ['a 1', 'b 1', 'c 1']
    expect(packageChanges(before, ['a 1', 'b 2', 'd 1'])).toEqual(['b 1 -> 2', 'c 1 removed', 'd 1 added'])
    expect(packageChanges(before, before)).toEqual([])
  })
})
