import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { temporaryFolder } from '../../support/ordeal-command.ts'

/** Makes a git clone that has these files, all of them committed. */
export function cloneWith(files: Readonly<Record<string, string>>) {
  const root = temporaryFolder()
  const identity = ['-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false']
  const git = (...args: string[]) => execFileSync('git', [...identity, ...args], { cwd: root, stdio: 'ignore' })
  const write = (name: string, text: string) => {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(join(root, name), text)
  }
  const commit = () => {
    git('add', '--all')
    git('commit', '--message', 'a commit')
  }
  git('init')
  for (const [name, text] of Object.entries({ '.gitignore': '.vitest\nnode_modules\nignored\n', ...files }))
    write(name, text)
  commit()
  return { root, write, commit }
}
