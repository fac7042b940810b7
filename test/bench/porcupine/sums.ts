/**
 * Computes totals over the rows that main.ts measures for etcd's logs, most of which are too small to compare one by
 * one.
 */

/** A check that is shorter than this consists mostly of set-up in both checkers. */
const SHORT_NS = 100_000

/**
 * Times are in nanoseconds. `short` covers the logs that take Go less than SHORT_NS. `muchSlower` counts the logs on
 * which porcupine-ts is slower than Go by more than SHORT_NS.
 */
export function sumsOf(rows) {
  const total = (side, of = rows) => of.reduce((sum, row) => sum + row[side].ns, 0)
  const steps = (side) => rows.reduce((sum, row) => sum + (row[side].steps ?? 0), 0)
  const worst = (side) => Math.max(...rows.map((row) => row[side].ns))
  const short = rows.filter(({ go }) => go.ns < SHORT_NS)
  const slower = rows.filter(({ go, ours }) => ours.ns > go.ns)
  const of = (figure) => ({ go: figure('go'), ours: figure('ours') })
  return {
    logs: rows.length,
    legal: rows.filter(({ ours }) => ours.verdicts.join() === 'Ok').length,
    total: of((side) => total(side)),
    steps: of(steps),
    worst: of(worst),
    short: { logs: short.length, ...of((side) => total(side, short)) },
    slower: slower.length,
    muchSlower: slower.filter(({ go, ours }) => ours.ns > go.ns + SHORT_NS).length,
  }
}

/** Returns the rows with a known verdict for which porcupine-ts returned a different verdict at least once. */
export function wrongOf(rows) {
  return rows.filter(({ expected, ours }) => expected !== undefined && ours.verdicts.join() !== expected)
}
