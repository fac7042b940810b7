/** Tests the copies of log files that a script takes: how they leave a container, how they are kept, and how a script waits on them. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pack } from 'tar-stream'
import { describe, expect, it } from 'vitest'
import { logMoments } from '../../../../harness/run/attempt/log-moments.ts'
import { logCopier, readCopy } from '../../../../harness/run/store/evidence.ts'
import { copyFolder } from '../../../../harness/runtime/docker/copy-folder.ts'
import { awaitEntry } from '../../../../nemesis/scenarios/copy-steps.ts'
import { kafkaRaftLog } from '../../../../systems/kafka/files/raft-log.ts'
import { SEGMENT, writeNode } from '../../../support/kafka-files.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'
import { perform } from '../../../support/puppet-cluster.ts'
import { memberLog } from '../../../support/raft-evidence.ts'

describe('a folder that is copied out of a container', () => {
  async function copied(files, copies?) {
    const archive = pack()
    for (const [name, bytes] of Object.entries(files)) archive.entry({ name: `data/${name}` }, bytes)
    archive.finalize()
    const directory = join(temporaryFolder(), 'copy')
    await copyFolder({ getArchive: async () => archive }, '/data', directory, copies)
    return directory
  }
  const FILES = { 'top.log': 'a', 'k-0/0.log': 'b', 'k-0/0.index': 'c' }
  const listed = (directory) => readdirSync(directory, { recursive: true }).sort()

  it('has only its own files, unless the reader asks for those of subfolders', async () => {
    expect(listed(await copied(FILES))).toEqual(['top.log'])
    expect(listed(await copied(FILES, kafkaRaftLog.copies))).toEqual(['k-0', 'k-0/0.log', 'top.log'])
  })

  it('keeps the zero that ends a record just after a block, and drops preallocated space', async () => {
    const block = Buffer.alloc(4096, 1)
    const directory = await copied({ record: Buffer.concat([block], 4097), space: Buffer.concat([block], 100_000) })
    expect(['record', 'space'].map((name) => readFileSync(join(directory, name)).length)).toEqual([4097, 4096])
  })

  describe('with the written extents of its files', () => {
    const written = Buffer.alloc(5000, 1)
    /** The engine sends `sent` as the start of each file, and then nothing more unless `ends`. */
    async function copiedParts(extents, sent, ends = false) {
      const [directory, archives] = [temporaryFolder(), new Map()]
      async function getArchive({ path }) {
        const archive = pack()
        archives.set(path, archive)
        const entry = archive.entry({ name: 'file', size: ends ? sent.length : 64e6 }, () => archive.finalize())
        entry.on('error', () => {})
        if (ends) entry.end(sent)
        else entry.write(sent)
        return archive
      }
      await copyFolder({ getArchive }, '/data', directory, undefined, extents)
      return { directory, archives }
    }

    it('is the same, although the preallocated space is never read', async () => {
      const extents = [
        { name: '0.wal', bytes: 64e6, writtenBytes: 8192 },
        { name: '0.tmp', bytes: 64e6, writtenBytes: 0 },
        { name: 'sub/other', bytes: 1, writtenBytes: 1 },
      ]
      const { directory, archives } = await copiedParts(extents, Buffer.concat([written], 8192))
      const whole = await copied({ '0.wal': Buffer.concat([written], 100_000), '0.tmp': Buffer.alloc(100_000) })
      const contents = (folder) => listed(folder).map((name) => [name, readFileSync(join(folder, name), 'hex')])
      expect(contents(directory)).toEqual(contents(whole))
      expect([...archives].map(([path, { destroyed }]) => [path, destroyed])).toEqual([['/data/0.wal', true]])
    })

    it('fails if the engine sends less than was written', async () => {
      const copying = copiedParts([{ name: '0.wal', bytes: 64e6, writtenBytes: 8192 }], written, true)
      await expect(copying).rejects.toThrow('the engine sent only 5000 of the 8192 bytes of 0.wal')
    })
  })
})

describe("a script's copy", () => {
  /** The nodes have these logs, one for each copy. A copy of 'fails' breaks off after it has written a file. */
  function copier(...notations) {
    const directory = temporaryFolder()
    async function copyRaftLog(_, folder) {
      const k = notations.shift()
      writeNode(folder, { k: k === 'fails' ? '' : k })
      if (k === 'fails') throw new Error('the archive ended')
    }
    const copy = logCopier(
      { nodes: ['n1', 'n2'], copyRaftLog },
      { directory, path: (name) => join(directory, name) },
      kafkaRaftLog,
    )
    return {
      directory,
      take: () => copy({ name: 'cut off', log: 'k', nodes: ['n1'] }),
      stored: () => readCopy(directory, ['n1', 'n2'], kafkaRaftLog, 'cut off', 'k').members,
    }
  }

  it('replaces the one of the same name, and is read again with places that exist', async () => {
    const { directory, take, stored } = copier('0:1 0:2 hw=2', '1:3')
    await take()
    const [log] = await take()
    expect(stored()).toEqual([log])
    expect(log.events).toMatchObject([{ term: 1, place: { file: `copies/cut-off/k-0/${SEGMENT}` } }, { type: 'end' }])
    expect(existsSync(join(directory, 'evidence/n1', log.events[0].place.file))).toBe(true)
  })

  it('is not kept if it broke off, since it would seem to lack entries', async () => {
    const { take, stored } = copier('fails')
    expect(await take()).toEqual([{ node: 'n1', events: [], problem: 'the archive ended' }])
    expect(stored()).toEqual([])
  })

  it('appears in the report at the moment of its name', () => {
    const notes = { numbers: { T: 1, i: 1 }, moments: [{ name: 'cut' }, { name: 'killed' }] }
    const logs = (notation) => ({ members: [memberLog('n1', notation)] })
    expect(logMoments(notes, logs('E2:1=8'), (name) => (name === 'killed' ? logs('E1:1=7') : undefined))).toMatchObject(
      [
        { title: "at the moment 'killed'", members: [{ term: 1, entries: [{ what: 'r/k=7' }] }] },
        { title: 'at the end', members: [{ term: 2 }] },
      ],
    )
  })
})

describe('a script that waits for an entry', () => {
  function waiting(...looks) {
    function* script({ tell }) {
      tell.number('i', (yield* awaitEntry('look', ['n1', 'n2'], { key: 'r/k', value: '7' }, 20)).index)
    }
    const next = () => (looks.length > 1 ? looks.shift() : looks[0])
    return perform(script, [], '', (command) => (command.do === 'copy-logs' ? { logs: next() } : undefined))
  }
  const [HAS, LACKS] = [memberLog('n1', 'E1:1 E1:2=7'), memberLog('n2', 'E1:1')]
  const BROKEN = { node: 'n2', events: [], problem: 'the archive ended' }

  it('copies until every node has it', () => {
    const { numbers, commands } = waiting([HAS, LACKS], [HAS, BROKEN], [HAS, HAS])
    expect([numbers.i, commands.filter((command) => command.do === 'copy-logs').length]).toEqual([2, 3])
  })

  it('is not reached after its deadline, or if the runtime has no files, and says why', () => {
    expect(waiting([HAS, BROKEN]).notReached).toMatch(/7 in the log of n1, n2; .*the archive ended/)
    expect(waiting(undefined).notReached).toMatch(/cannot be copied/)
  })
})
