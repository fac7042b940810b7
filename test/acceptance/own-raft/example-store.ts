/** The whole command `ordeal guarantees` runs on the guide's example store, with default options. */
import { execFileSync } from 'node:child_process'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../support/ordeal.ts'
import { bySeed } from '../support/records.ts'
import { guarantees } from './stores.ts'

function allForms(out) {
  cpSync(join(ROOT, 'docs/examples/raft'), out, { recursive: true })
  execFileSync('go', ['build', '-o', 'server', '.'], { cwd: out, env: { ...process.env, CGO_ENABLED: '0' } })
  const figures = guarantees('--system ./store.ts', out)
  return { figures, met: figures.exitCode === 0 }
}

export const EXAMPLE_STORE_CASES = bySeed('all-forms', () => allForms)
