import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { describe, expect, it } from 'vitest'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'

const LIST_MODULES = `import { registerHooks } from 'node:module'
const loaded = []
registerHooks({ load: (url, context, next) => (loaded.push(url), next(url, context)) })
process.on('exit', () => console.error(loaded.join('\\n')))`

const FILES = {
  'own.jsonl': ['invoke', 'ok']
    .map((type, index) => `${JSON.stringify({ index, time: index, process: 0, type, f: 'write', value: 1 })}\n`)
    .join(''),
  'jepsen.edn': '{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :ok :f :write :value 1}\n',
  'plugin.mjs': "import 'ordeal'\nexport default []",
}
const FOR_RUNS = [
  '/systems/',
  '/nemesis/',
  '/harness/workloads/',
  '/harness/directed/',
  '/reports/html/',
  '/dockerode/',
]

describe('a command loads only the modules that it needs', () => {
  it.each([
    ['--version', '/cli/main.ts', [...FOR_RUNS, '/checkers/']],
    ['check own.jsonl --model register', '/checkers/compose.ts', FOR_RUNS],
    ['check jepsen.edn --model register', '/porcupine-ts/', [...FOR_RUNS, '/isolation-ts/', '/checkers/compose.ts']],
    ['run --time 100ms --nemesis none --rate 1000', '/reports/html/', ['/dockerode/', '/tar-stream/', '/fast-check/']],
    [
      'check own.jsonl --model register --plugin ./plugin.mjs',
      '/harness/index.ts',
      ['/dockerode/', '/testcontainers/'],
    ],
  ])('ordeal %s', async (line, needed, unneeded) => {
    const cwd = temporaryFolder()
    for (const [name, text] of Object.entries({ ...FILES, 'list.mjs': LIST_MODULES }))
      writeFileSync(join(cwd, name), text)
    const env = { NODE_OPTIONS: `--import ${pathToFileURL(join(cwd, 'list.mjs'))}` }
    const { exitCode, stderr } = await ordeal(line.split(' '), { cwd, env })
    expect(exitCode).toBe(0)
    expect(stderr).toContain(needed)
    expect(unneeded.filter((part) => stderr.includes(part))).toEqual([])
  })
})
