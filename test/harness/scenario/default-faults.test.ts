import { expect, it } from 'vitest'
import { loadRunPreparer } from '../../../harness/scenario/prepare-run.ts'
import { timelineOf } from '../../../harness/scenario/timeline.ts'

const NOTE = 'kill:all: it is a default fault only with a --time of at least 30s'

it.each([
  [{ system: 'etcd', time: '29s' }, [NOTE]],
  [{ system: 'etcd', time: '30s' }, []],
  [{ system: 'etcd', time: '29s', nemesis: 'kill,partition' }, []],
  [{ system: 'etcd', time: '29s', nodes: '1' }, []],
  [{ system: 'raft-kv', time: '29s' }, []],
])('a run with the options %j and its dry run leave out %j', async (options, expected) => {
  const run = (await loadRunPreparer(options)).prepareOffline(1)
  expect([run.leftOut ?? [], timelineOf(run).leftOut]).toEqual([expected, expected])
})
