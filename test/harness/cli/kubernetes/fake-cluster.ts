import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { onTestFinished } from 'vitest'
import { temporaryFolder } from '../../../support/ordeal-command.ts'
import { ROOT } from '../../../support/source-files.ts'

export function folderWith(files) {
  const folder = temporaryFolder()
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text, { mode: 0o755 })
  }
  return folder
}

/**
 * Returns the environment in which ordeal finds fake-kubectl.ts. In `mishaps`, a verb or a kind gives the error for it, `waiting`
 * keeps pods from starting, `answers` replaces their output, and the first pod's connection breaks after the line with `cutAt`.
 */
export function fakeCluster(mishaps = {}) {
  const own = resolve(ROOT)
  const folder = folderWith({
    kubectl: `#!/bin/sh\nexec node --no-warnings '${import.meta.dirname}/fake-kubectl.ts' "$@"`,
    'quick/tar': `#!/bin/sh
PATH=\${PATH#*:}
tar --exclude='${own.slice(1)}/*' "$@" && mkdir -p 'files${dirname(own)}' && ln -s '${own}' 'files${own}'`,
    'mishaps.json': JSON.stringify(mishaps),
  })
  onTestFinished(() => rmSync(folder, { recursive: true, maxRetries: 10 }), 120_000) // A pod may still be ending.
  const log = join(folder, 'calls.jsonl')
  const calls = () =>
    existsSync(log)
      ? readFileSync(log, 'utf8')
          .trim()
          .split('\n')
          .map((line) => JSON.parse(line))
      : []
  return {
    env: { FAKE_CLUSTER: folder, PATH: `${folder}:${dirname(process.execPath)}:${process.env.PATH}` },
    calls,
    jobs: () => calls().flatMap(({ manifest }) => (manifest?.kind === 'Job' ? manifest : [])),
  }
}
