/** This maps each watch bug of raft-kv to the anomaly that exposes it. */
export const PLANTED_IN_WATCHES = {
  'watch-skips-snapshot': 'missing-event',
  'watch-replays-after-snapshot': 'duplicate-event',
  'watch-repeats-on-reconnect': 'event-before-start',
  'watch-tears-transaction': 'torn-transaction',
  'watch-sorts-by-key': 'reordered-event',
  'watch-latest-previous': 'wrong-previous-value',
  'watch-early-progress': 'false-progress',
  'watch-future-progress': 'stale-progress',
  'watch-ignores-compaction': 'missing-event',
  'watch-drops-compacted-delete': 'missing-event',
  'watch-compacted-too-early': 'false-compaction',
  'watch-ignores-filter': 'unwatched-event',
  'watch-reverses-transaction': 'reordered-event',
}
