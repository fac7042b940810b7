/**
 * The system fields `acceptsAnyFunction` and `toleratesMonotonicSkew` each have an older name as well. Plugins may use
 * either name.
 */
import { expect, it } from 'vitest'
import { unsupported } from '../../../harness/contracts/workload.ts'
import { lacking } from '../../../harness/scenario/possible-families.ts'
import { workloadNamed } from '../../../harness/workloads/index.ts'
import { faultFamily } from '../../../nemesis/index.ts'
import { zookeeper } from '../../../systems/zookeeper/system.ts'

it.each(['acceptsAnyFunction', 'doesWhatIsAsked'])(
  '%s lets a system run a workload whose functions it does not list',
  (field) => {
    const register = workloadNamed('register')
    expect(unsupported(register, { functions: [] })?.missing).toContain('read')
    expect(unsupported(register, { functions: [], [field]: true })).toBeUndefined()
  },
)

it.each(['toleratesMonotonicSkew', 'bearsMonotonicSkew'])('%s gives a system in containers the port clock', (field) => {
  const noPort = 'containers do not support skewing monotonic clocks'
  expect(lacking(faultFamily('clock'), zookeeper, {})).toEqual([noPort])
  expect(lacking(faultFamily('clock'), { ...zookeeper, [field]: true }, {})).not.toContain(noPort)
})
