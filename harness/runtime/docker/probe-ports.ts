/**
 * The UDP ports of the probes that measure links, which must match helpers/links/ordeal-links.c. Each kind of fault has
 * its own port, so that it can exempt the probes that measure another kind.
 */

/** The port of the probes that measure partitions. It is the discard port (RFC 863), on which no server listens. */
export const CUT_PROBE_PORT = 9

/** The port of the probes that measure delay, loss, duplication and reordering. IANA has not assigned it. */
export const QUALITY_PROBE_PORT = 10

/** The port of the probes that measure bandwidth. IANA has not assigned it. */
export const RATE_PROBE_PORT = 12
