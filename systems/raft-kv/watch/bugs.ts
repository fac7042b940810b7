/** Defines deliberate bugs in raft-kv's watches, which the watch workload detects. */
import { BATCH_EVENTS, WATCH_RULES, type WatchRules } from './rules.ts'

type WatchBug = { readonly name: string; readonly story: string; readonly rules: Partial<WatchRules> }

export const WATCH_BUGS: readonly WatchBug[] = [
  {
    name: 'watch-skips-snapshot',
    story: 'A watch skips the events that its node gets in a snapshot.',
    rules: { afterSnapshot: (next, current) => Math.max(next, current + 1) },
  },
  {
    name: 'watch-replays-after-snapshot',
    story: 'A watch starts again when its node installs a snapshot (as in etcd-io/etcd#15271).',
    rules: { afterSnapshot: (_next, _current, first) => first },
  },
  {
    name: 'watch-repeats-on-reconnect',
    story: 'A resumed watch starts at the last revision that it had received, and not after it.',
    rules: { first: (options, current) => WATCH_RULES.first(options, current) - (options.resumed === true ? 1 : 0) },
  },
  {
    name: 'watch-tears-transaction',
    story: 'A full response ends in the middle of a revision.',
    rules: { batch: (pending) => pending.slice(0, BATCH_EVENTS) },
  },
  {
    name: 'watch-sorts-by-key',
    story: 'A response has its events in the order of their keys.',
    rules: {
      batch: (pending) => WATCH_RULES.batch(pending).toSorted((a, b) => Number(a[1] > b[1]) - Number(a[1] < b[1])),
    },
  },
  {
    name: 'watch-latest-previous',
    story: 'An event gets the previous value of the latest change of its key.',
    rules: { previous: ([, key], history) => history.findLast((event) => event[1] === key)?.[3] ?? null },
  },
  {
    name: 'watch-early-progress',
    story: 'A watch reports progress while it still catches up (as in etcd-io/etcd#15220).',
    rules: { mayNotify: (next, current) => next <= current + 1 },
  },
  {
    name: 'watch-future-progress',
    story: 'A watch from a future revision reports progress before it starts (as in etcd-io/etcd#20221).',
    rules: { mayNotify: (next, current) => next > current },
  },
  {
    name: 'watch-ignores-compaction',
    story: 'A watch that needs compacted events continues without them (as in etcd-io/etcd#17529).',
    rules: { isCompacted: () => false },
  },
  {
    name: 'watch-drops-compacted-delete',
    story: 'A watch omits the deletes at the revision of the last compaction (as in etcd-io/etcd#18089).',
    rules: {
      delivers: (options, event, compacted) =>
        WATCH_RULES.delivers(options, event, compacted) && (event[2] !== null || event[0] > compacted),
    },
  },
  {
    name: 'watch-compacted-too-early',
    story: 'A watch from the revision of the last compaction is canceled.',
    rules: { isCompacted: (next, compacted) => next <= compacted },
  },
  {
    name: 'watch-ignores-filter',
    story: 'A watch delivers puts and deletes, whatever its filter.',
    rules: { delivers: ({ only: _, ...options }, event, compacted) => WATCH_RULES.delivers(options, event, compacted) },
  },
  {
    name: 'watch-reverses-transaction',
    story: 'A response has the events of each transaction in reverse order.',
    rules: {
      batch: (pending) =>
        WATCH_RULES.batch(pending)
          .toReversed()
          .toSorted((a, b) => a[0] - b[0]),
    },
  },
]
