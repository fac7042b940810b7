import { expect, it } from 'vitest'
import { MonotonicClockPort } from '../../../../../harness/runtime/docker/wall-clock/monotonic-clock-port.ts'

it.each([{ ratePpm: 500 }, { jumpedBy: 1 }])(
  '%j is confirmed only if every process of the node is patched',
  async (check) => {
    const measure = async (why) => {
      const read = async () => ({ clocks: [{ monotonic: { ratePpm: 500, jumpedUs: 7 } }] })
      const port = new MonotonicClockPort(new Map([['n1', { read, set: read, whyNotPatched: async () => why }]]))
      await port.perform({ port: 'clock', do: 'jump', fault: 1, nodes: ['n1'], jumpUs: 7 })
      return port.measure({ port: 'clock', nodes: ['n1'], ...check })
    }
    const why = 'process 9 is a 32-bit program'
    expect(await measure(undefined)).toMatchObject({ holds: true })
    expect(await measure(why)).toMatchObject({ holds: false, detail: { failures: [why] } })
  },
)
