import { chmodSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Readable } from 'node:stream'
import { buffer, text } from 'node:stream/consumers'
import { extract } from 'tar-stream'
import { expect, it } from 'vitest'
import { tarOf } from '../../../../../harness/runtime/docker/images/tar-of.ts'
import { temporaryFolder } from '../../../../support/ordeal-command.ts'

async function listing(archive: Readable): Promise<readonly string[]> {
  const entries = extract()
  entries.end(await buffer(archive))
  const lines: string[] = []
  for await (const entry of entries) {
    const { name, type, mode = 0, linkname } = entry.header
    const content = await text(entry as unknown as AsyncIterable<Buffer>)
    lines.push(type === 'symlink' ? `${name} -> ${linkname}` : `${name} ${type} ${mode.toString(8)} ${content}`.trim())
  }
  return lines
}

it('an archive keeps modes, symlinks, empty folders and long names, and replaces the contents of the named files', async () => {
  const folder = temporaryFolder()
  const long = 'l'.repeat(150)
  mkdirSync(join(folder, 'bin/empty'), { recursive: true })
  for (const name of ['bin/run', 'Dockerfile', long]) writeFileSync(join(folder, name), 'old')
  const modes = { bin: 0o750, 'bin/empty': 0o1777, 'bin/run': 0o755, Dockerfile: 0o600, [long]: 0o644 }
  for (const [name, mode] of Object.entries(modes)) chmodSync(join(folder, name), mode)
  symlinkSync('bin', join(folder, 'sbin'))
  expect(await listing(tarOf(folder, ['.'], { Dockerfile: 'newer' }))).toEqual([
    'Dockerfile file 600 newer',
    'bin directory 750',
    'bin/empty directory 1777',
    'bin/run file 755 old',
    `${long} file 644 old`,
    'sbin -> bin',
  ])
})

it('a file that cannot be read fails the archive instead of shortening it', async () => {
  await expect(buffer(tarOf(temporaryFolder(), ['gone']))).rejects.toMatchObject({ code: 'ENOENT' })
})
