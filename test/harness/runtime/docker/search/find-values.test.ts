import { posix } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { pack } from 'tar-stream'
import { describe, expect, it } from 'vitest'
import { findValues } from '../../../../../harness/runtime/docker/search/find-values.ts'

const VALUE = 1_234_567_890
const bind = (Source, Destination, RW = true) => ({ Type: 'bind', Source, Destination, RW })
const DATA = { Mounts: [bind('/host/data', '/data')], files: ['/data/log'] }

/** Each of the node's files holds the value. `changes` are written as `docker diff` prints them. */
function node(name, { Mounts = [], changes, files, content = `=${VALUE}`, breaks = 0 }) {
  const server = {
    inspect: async () => ({ Mounts, HostConfig: {} }),
    changes: async () =>
      changes?.map((line) => ({ Kind: 'CAD'.indexOf(line[0]), Path: line.slice(2) })) ?? Buffer.from('null'),
    async getArchive({ path }) {
      const inside = files.filter((file) => `${file}/`.startsWith(`${path}/`))
      if (inside.length === 0) throw Object.assign(new Error('no such file'), { statusCode: 404 })
      const archive = pack()
      for (const file of inside) archive.entry({ name: posix.relative(posix.dirname(path), file) }, content)
      archive.finalize()
      return Readable.from([(await buffer(archive)).subarray(0, breaks-- > 0 ? 515 : undefined)])
    },
  }
  return { name, server }
}

const placesIn = async (...nodes) => (await findValues(nodes, [VALUE])).map(({ node, file }) => `${node} ${file}`)

describe('the search of containers', () => {
  it('reports the node, file, offset and encoding', async () => {
    expect(await findValues([node('n1', DATA)], [VALUE])).toEqual([
      { value: VALUE, node: 'n1', file: '/data/log', offset: 1, encoding: 'text' },
    ])
  })

  it('leaves out read-only mounts and whatever another node can write', async () => {
    const common = [bind('/host/all', '/data/all'), bind('/host', '/data/code', false)]
    const files = ['/data/all/log', '/data/code/x', '/data/inbox/x', '/data/log']
    const first = node('n1', { Mounts: [bind('/host/n1', '/data'), ...common], files })
    const second = node('n2', {
      Mounts: [bind('/host/n10', '/data'), bind('/host/n1/inbox', '/out'), ...common],
      files: [...files, '/out/x'],
    })
    expect(await placesIn(first, second)).toEqual(['n1 /data/log', 'n2 /data/inbox/x', 'n2 /data/log'])
    expect(await findValues([first, second], [VALUE], ['n1'])).toMatchObject([{ node: 'n1', file: '/data/log' }])
  })

  it("reads what changed in the container's layer, but no file of the image and none that has vanished", async () => {
    const changes = [
      'C /var',
      'C /var/db',
      'A /var/wal',
      'A /var/wal/1',
      'A /gone',
      'C /usr',
      'A /app',
      'A /app/code',
      'A /app/state',
    ]
    const files = ['/var/db', '/var/old', '/var/wal/1', '/usr/old', '/app/code/x', '/app/state']
    const Mounts = [bind('/host/code', '/app/code', false)]
    expect(await placesIn(node('n1', { Mounts, changes, files }))).toEqual([
      'n1 /var/db',
      'n1 /var/wal/1',
      'n1 /app/state',
    ])
  })

  it('reads a broken archive again, and rejects if it keeps breaking', async () => {
    expect(await placesIn(node('n1', { ...DATA, breaks: 2 }))).toEqual(['n1 /data/log'])
    await expect(placesIn(node('n1', { ...DATA, breaks: 3 }))).rejects.toMatchObject({ code: 'FILES_NOT_SEARCHED' })
  })

  it('rejects if a node has more data than the limit', async () => {
    const large = node('n1', { ...DATA, content: Buffer.alloc(2 ** 20 + 1) })
    await expect(findValues([large], [VALUE], undefined, 2 ** 20)).rejects.toThrow(
      'the files of n1 could not be searched: they exceed the limit of 1 MiB, which was reached in /data/log',
    )
  })
})
