/**
 * Chooses the subnet of a run's network and the address of each node. All are in 198.19.0.0/16, the upper half of the
 * range that RFC 2544 reserves for benchmarks, so that they never shadow the user's own network.
 */
import { invariant } from '../../core/errors.ts'

/**
 * Returns, in order, the /24 subnets of 198.19.0.0/16 that overlap none of the `taken` CIDR ranges. IPv6 ranges are
 * ignored.
 */
export function freeSubnets(taken: readonly string[]): readonly string[] {
  const ranges = taken.flatMap((cidr) => rangeOf(cidr) ?? [])
  return Array.from({ length: 256 }, (_, third) => `198.19.${third}.0/24`).filter((subnet) => {
    const own = rangeOf(subnet)
    return own !== undefined && ranges.every(({ first, last }) => last < own.first || own.last < first)
  })
}

/** Returns the address of the node with this zero-based index: .11, .12 and so on. The gateway is .1. */
export function addressIn(subnet: string, index: number): string {
  invariant(Number.isInteger(index) && index >= 0 && index < 200, 'a node number that fits the subnet', { index })
  return subnet.replace(/\.0\/24$/, `.${11 + index}`)
}

export function gatewayOf(subnet: string): string {
  return subnet.replace(/\.0\/24$/, '.1')
}

type Range = { readonly first: number; readonly last: number }

/** Returns the first and last address of a CIDR range, or undefined if it is not IPv4. */
function rangeOf(cidr: string): Range | undefined {
  const match = /^(\d+)\.(\d+)\.(\d+)\.(\d+)\/(\d+)$/.exec(cidr)
  if (match === null) return undefined
  const [a = 0, b = 0, c = 0, d = 0, bits = 0] = match.slice(1).map(Number)
  const size = 2 ** (32 - bits)
  const address = ((a * 256 + b) * 256 + c) * 256 + d
  const first = Math.floor(address / size) * size
  return { first, last: first + size - 1 }
}
