import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { listingModules } from '../../support/loaded-modules.ts'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'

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
  '/harness/simulator/',
  '/reports/html/',
  '/dockerode/',
]

describe('a command loads only the modules that it needs', () => {
  it.each([
    ['--version', '/cli/main.ts', [...FOR_RUNS, '/checkers/']],
    ['check own.jsonl --model register', '/checkers/compose.ts', FOR_RUNS],
    ['check jepsen.edn --model register', '/porcupine-ts/', [...FOR_RUNS, '/isolation-ts/', '/checkers/compose.ts']],
    [
      'run --time 100ms --nemesis none --rate 1000',
      '/reports/html/',
      ['/dockerode/', '/tar-stream/', '/fast-check/', '/systems/etcd/', '/scenarios/'],
    ],
    ['run --system kafka --dry-run', '/systems/kafka/', ['/systems/etcd/', '/systems/raft-kv/', '/scenarios/']],
    [
      'check own.jsonl --model register --plugin ./plugin.mjs',
      '/harness/index.ts',
      ['/dockerode/', '/testcontainers/'],
    ],
  ])('ordeal %s', async (line, needed, unneeded) => {
    const cwd = temporaryFolder()
    for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text)
    const { exitCode, stderr } = await ordeal(line.split(' '), { cwd, env: listingModules() })
    expect(exitCode).toBe(0)
    expect(stderr).toContain(needed)
    expect(unneeded.filter((part) => stderr.includes(part))).toEqual([])
  })
})
