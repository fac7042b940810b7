/** The faults between the instances of the user's service and its brokers. */

/** Outputs carry the service's results. Commits give its inputs up, as a commit of offsets or an acknowledgement does. */
export type HeldRequests = 'outputs' | 'commits'

/** It holds if this fault has held a request, cut or reset a connection, or sent its backlog. */
export type RequestsCheck = { readonly port: 'requests'; readonly fault: number }

/** Holds, refusals, `slow-connection` and `cut-off` stay in force until the step `pass` ends them. All but the last wait for a request to hit. */
export type RequestsStep = RequestsCheck & { readonly nodes: readonly string[] } & (
    | { readonly do: 'hold'; readonly kind: HeldRequests }
    | { readonly do: 'hold-one'; readonly point: number }
    | { readonly do: 'refuse-database' | 'slow-connection' }
    | { readonly do: 'refuse' | 'cut-off' | 'pass' | 'disconnect' | 'fail-outputs' | 'backlog' }
  )
