import { existsSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { unpacked } from '../../support/unpacked.ts'

/** Returns the bundle's README and its file names, and checks that each file matches the original. */
async function bundled(folder: string, target: string) {
  const entries = await unpacked(target)
  const prefix = `${basename(folder)}/`
  const files = [...entries.keys()].map((name) => name.slice(prefix.length))
  for (const file of files.filter((each) => each !== 'README.txt'))
    expect(entries.get(prefix + file)?.equals(readFileSync(join(folder, file)))).toBe(true)
  return { files, readme: entries.get(`${prefix}README.txt`)?.toString() ?? '' }
}

describe('ordeal bundle', () => {
  it('packs a run into an archive beside its folder, and prints the path', async () => {
    const out = temporaryFolder()
    await ordealHere(['run', '--nemesis', 'none', '--time', '1s', '--seed', '5', '--out', out])
    const folder = realpathSync(join(out, 'latest'))
    const { exitCode, stdout } = await ordealHere(['bundle', join(out, 'latest')])
    expect([exitCode, stdout]).toEqual([0, `${folder}.tar.gz\n`])
    const { files, readme } = await bundled(folder, `${folder}.tar.gz`)
    expect(files).toEqual([
      'README.txt',
      'closing.jsonl',
      'code-signature.txt',
      'history.jsonl',
      'junit.xml',
      'plan.sha256',
      'plan.yaml',
      'record.json',
      'report.html',
      'scenario.json',
      'schedule.json',
    ])
    expect(readme).toContain('Verdict: VALID')
    expect(readme).toContain('  ordeal check FOLDER\n')
    expect(readme).toContain('  ordeal run FOLDER\n')
  })

  it('packs a campaign case into the file that --out names, with its replay command in the README', async () => {
    const out = temporaryFolder()
    const seeds = ['--seeds', '1', '--first-seed', '3', '--workers', '1', '--keep']
    await ordealHere(['explore', ...seeds, '--out', out])
    const target = join(out, 'sent.tgz')
    expect(await ordealHere(['bundle', join(out, 'latest'), '--out', target])).toMatchObject({ exitCode: 0 })
    const { files, readme } = await bundled(realpathSync(join(out, 'latest')), target)
    expect(files).toContain('case.json')
    expect(readme).toContain('  ordeal replay FOLDER\n')
  })

  it('packs an attempt of a directed scenario', async () => {
    const out = temporaryFolder()
    const args = ['guarantees', 'leader-crash-after-commit', '--system', 'raft-kv', '--seed', '1', '--out', out]
    await ordealHere(args)
    const folder = realpathSync(join(out, 'latest'))
    expect(await ordealHere(['bundle', folder])).toMatchObject({ exitCode: 0 })
    const { files, readme } = await bundled(folder, `${folder}.tar.gz`)
    expect(files).toContain('script.json')
    expect(readme).toContain('Outcome: HELD')
  })

  it('refuses a folder whose copy of code has a secret, as those of 0.8.0 may', async () => {
    const out = temporaryFolder()
    await ordealHere(['run', '--nemesis', 'none', '--time', '1s', '--seed', '5', '--out', out])
    const folder = realpathSync(join(out, 'latest'))
    mkdirSync(join(folder, 'plugins'))
    writeFileSync(join(folder, 'plugins/login.ts'), "export const password = 'made-up-in-bundle'\n")
    const { exitCode, stderr } = await ordealHere(['bundle', folder])
    expect([exitCode, existsSync(`${folder}.tar.gz`)]).toEqual([2, false])
    expect(stderr).toContain('plugins/login.ts')
    writeFileSync(join(folder, 'plugins/login.ts'), "export const password = '{secret:ORDEAL_SECRET_1}'\n")
    expect(await ordealHere(['bundle', folder])).toMatchObject({ exitCode: 0 })
  })

  it('refuses a folder that does not hold a run', async () => {
    const folder = temporaryFolder()
    expect(await ordealHere(['bundle', folder])).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('(NOT_A_RUN)'),
    })
    expect(existsSync(`${folder}.tar.gz`)).toBe(false)
  })
})
