import { existsSync, mkdirSync, readFileSync, readlinkSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { extract, pack } from 'tar-stream'
import { describe, expect, it } from 'vitest'
import { fetchFolder, sendFiles } from '../../../../harness/runtime/docker/runner-files.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'

function containerWith(entries) {
  const archive = pack()
  for (const [header, text] of entries) archive.entry(header, text ?? '')
  archive.finalize()
  return { getArchive: async () => Readable.from(archive) }
}

describe('the files of the runner', () => {
  it('are sent under their own paths, without .git', async () => {
    const folder = temporaryFolder()
    for (const each of ['lib/.git', 'empty']) mkdirSync(join(folder, each), { recursive: true })
    for (const each of ['lib/.git/config', 'lib/a.ts']) writeFileSync(join(folder, each), 'text')
    const names = []
    const putArchive = async (archive) => {
      for await (const entry of archive.pipe(extract())) {
        names.push(`/${entry.header.name}`)
        entry.resume()
      }
    }
    await sendFiles({ putArchive }, [folder])
    expect(names).toEqual([join(folder, 'empty'), join(folder, 'lib/a.ts')])
  })

  it('come back beside earlier runs, and replace the link to the latest one', async () => {
    const out = temporaryFolder()
    mkdirSync(join(out, 'old'))
    symlinkSync('old', join(out, 'latest'))
    const container = containerWith([
      [{ name: 'runs/', type: 'directory' }],
      [{ name: 'runs/latest', type: 'symlink', linkname: 'new' }],
      [{ name: 'runs/new/record.json' }, '{}'],
    ])
    await fetchFolder(container, out)
    expect(readlinkSync(join(out, 'latest'))).toBe('new')
    expect(readFileSync(join(out, 'latest/record.json'), 'utf8')).toBe('{}')
    expect(existsSync(join(out, 'old'))).toBe(true)
  })

  it('are refused if a name leaves the folder', async () => {
    const out = join(temporaryFolder(), 'out')
    await expect(fetchFolder(containerWith([[{ name: 'out/../stray' }, 'x']]), out)).rejects.toThrow('outside')
    expect(existsSync(join(out, '../stray'))).toBe(false)
  })
})
