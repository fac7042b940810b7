import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { filesOf } from '../../../harness/run/store/bundle.ts'
import { allTextOf } from '../../support/all-text.ts'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { LINUX, needs } from '../../support/prerequisites.ts'

/** A run keeps a copy of this file, so the file must not spell out the password. */
const system = (name, end) => `import { defineSystem } from 'ordeal'
const DB_PW = ['qzx', 'local'].join('-')
let calls = 0, served
export default defineSystem({
  name: '${name}', local: true, nodes: { min: 1, max: 1 }, functions: ['read', 'write'],
  start: () => ({ command: ['sh', '-c', 'echo login failed: $DB_PW; ${end}'], environment: { DB_PW, OTHER_PW: '1234' } }),
  ready: async ({ port }) => { served = port; if ('${name}' === 'exits') throw new Error(DB_PW) },
  client: ({ port }) => ({
    invoke: async ({ f, value }) => port === served && ++calls % 3
      ? { type: 'ok', value: f === 'read' ? 1234 : value }
      : { type: 'fail', value, error: { code: 'LOGIN', message: 'login failed: ' + DB_PW } },
    close: async () => {},
  }),
})`

it(
  'a secret that a local server or a client in TypeScript prints reaches no file of a suite',
  needs(LINUX),
  async () => {
    const cwd = temporaryFolder()
    const out = join(cwd, 'out')
    writeFileSync(join(cwd, 'serves.mjs'), system('serves', 'exec sleep 300'))
    writeFileSync(join(cwd, 'exits.mjs'), system('exits', 'exit 1'))
    const matrix = { system: ['./serves.mjs', './exits.mjs'] }
    writeFileSync(
      join(cwd, 'suite.yaml'),
      JSON.stringify({ nemesis: 'none', time: '1s', rate: 30, seeds: [1], matrix }),
    )
    const env = {
      GITHUB_ACTIONS: 'true',
      GITHUB_STEP_SUMMARY: join(out, 'step-summary.md'),
      DOCKER_HOST: `unix://${cwd}/no-engine`,
    }
    const { stdout, stderr } = await ordeal(['suite', 'suite.yaml', '--retries', '0', '--out', out], { cwd, env })
    const having = (pattern) =>
      filesOf(out)
        .filter((file) => pattern.test(allTextOf(readFileSync(join(out, file)))))
        .join('\n')
    expect(having(/qzx-/)).toBe('')
    expect(stdout + stderr).not.toContain('qzx-')
    const quoting = having(/login failed/)
    for (const name of ['index.html', 'junit.xml', 'result.json', 'code-quality.json', 'step-summary.md', 'server.log'])
      expect(quoting, stdout + stderr).toContain(name)
    expect(having(/^unpacked: .*1234/m), stdout + stderr).toContain('report.html')
    expect(stdout.replace(/\s+/g, ' ')).toContain('read 1234')
  },
)
