/** The steps that skew monotonic clocks. `PortStep` in contracts/ports.ts describes them. */

export type MonotonicClockStep =
  | { readonly port: 'clock'; readonly do: 'set'; readonly nodes: readonly string[]; readonly ratePpm: number }
  | {
      readonly port: 'clock'
      readonly do: 'jump'
      readonly fault: number
      readonly nodes: readonly string[]
      readonly jumpUs: number
    }
  | { readonly port: 'clock'; readonly do: 'reset'; readonly nodes: readonly string[] }
  | { readonly port: 'clock'; readonly do: 'end-jump'; readonly fault: number }
