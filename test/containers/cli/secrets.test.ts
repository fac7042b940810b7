/** Lets services and a client print secrets of every origin, and searches all that CI could upload. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { filesOf } from '../../../harness/run/store/bundle.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { imageTag } from '../../../harness/runtime/docker/images/image-tag.ts'
import { NODE_IMAGE } from '../../../harness/runtime/docker/images/runner-image.ts'
import { allTextOf } from '../../support/all-text.ts'
import { COMPOSE, withCompose } from '../../support/compose-program.ts'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { needs } from '../../support/prerequisites.ts'
import { describeWithEngine } from '../engine-gate.ts'

/** Every secret but the two ordinary words has this in it, so a search also finds one that was shortened or escaped. */
const MARK = 'qzx-'
const ENVIRONMENT = { API_TOKEN: 'qzx-token', DB_PW: 'qzx-short' }
const VARIABLES = {
  API_TOKEN: null,
  A: '$DB_PW',
  B: '$DB_PASSWORD',
  ADMIN_PASSWORD: 'qzx-<"literal">$$',
  DATABASE_URL: 'postgres://app:qzx-in%40url@postgres/app',
  POSTGRES_PASSWORD: 'postgres',
  OTHER_PASSWORD: '1234',
}

/** The server refuses every third call with its secrets. Each read returns 1234, which nobody has written. */
const SERVER = `
const values = ${JSON.stringify(Object.keys(VARIABLES))}.map((name) => process.env[name])
const text = ['login failed:', ...values, decodeURIComponent(new URL(process.env.DATABASE_URL).password)].join(' ')
console.log(text, JSON.stringify(values))
if (process.argv[1] === 'exit') process.exit(1)
setInterval(() => console.log('ERROR', text), 200)
let calls = 0
require('http').createServer((_, response) => response.end(++calls % 3 ? '' : text)).listen(8080)`

const CLIENT = `
import { createInterface } from 'node:readline'
for await (const line of createInterface({ input: process.stdin })) {
  const { id, f, deadlineMs } = JSON.parse(line)
  const error = await fetch('http://' + process.env.ORDEAL_TARGET, { signal: AbortSignal.timeout(deadlineMs) })
    .then((response) => response.text()).catch(String)
  const failure = { type: f === 'read' ? 'fail' : 'info', error }
  console.log(JSON.stringify({ id, ...(error ? failure : { type: 'ok', value: f === 'read' ? 1234 : null }) }))
}`

function project(mode, scale) {
  const postgres = { image: imageTag(NODE_IMAGE), command: ['node', '-e', SERVER, mode], environment: VARIABLES, scale }
  // Ordeal is sure to see the exit only while it waits for the service.
  return JSON.stringify({ services: { postgres: { ...postgres, 'x-ordeal': { ready: String(mode !== 'exit') } } } })
}

const client = `'${process.execPath}' client.mjs qzx-dotenv`
const FILES = {
  '.env': 'DB_PASSWORD=qzx-dotenv\n',
  'serves.yaml': project('serve', 1),
  'exits.yaml': project('exit', 3),
  'client.mjs': CLIENT,
  'suite.yaml': JSON.stringify({
    ...{ port: 8080, client, nemesis: 'none', time: '1s', rate: 30, concurrency: 1, seeds: [1] },
    matrix: { compose: ['./serves.yaml', './exits.yaml'] },
  }),
}

describeWithEngine('secrets that a service prints', () => {
  describe('with compose installed', needs(COMPOSE), () => {
    it('reach no file of a run, an attempt, a suite or a bundle, and change no value or name', async () => {
      await buildImage((await connectEngine()).docker, NODE_IMAGE)
      const cwd = temporaryFolder()
      const out = join(cwd, 'out')
      mkdirSync(out)
      for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text)
      const github = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: join(out, 'step-summary.md') }
      const options = { cwd, env: { ...withCompose(), ...ENVIRONMENT, ...github } }
      const cluster = ['--compose', './exits.yaml', '--port', '8080', '--client', client]
      const ended = await Promise.all([
        ordeal(['suite', 'suite.yaml', '--retries', '0', '--out', 'out/suite'], options),
        ordeal(['guarantees', 'committed-write-survives:first-read', ...cluster, '--out', 'out/attempts'], options),
      ])
      const terminal = ended.map(({ stdout, stderr }) => stdout + stderr).join('\n')
      const run = dirname(filesOf(out).find((file) => file.endsWith('nodes/postgres/server.log')) ?? '').replace(
        /.nodes.*/,
        '',
      )
      const bundled = await ordeal(['bundle', join(out, run), '--out', 'out/bundle.tar.gz'], { cwd })
      expect(bundled.exitCode, terminal + bundled.stderr).toBe(0)

      const files = filesOf(out).map((file) => [file, allTextOf(readFileSync(join(out, file)))])
      const texts = [...files, ['terminal', terminal]]
      const leak = new RegExp(`.{0,60}${MARK}.{0,20}`)
      expect(texts.flatMap(([file, text]) => (text.includes(MARK) ? `${file}: ${leak.exec(text)}` : []))).toEqual([])
      const quoting = texts.flatMap(([file, text]) => (text.includes('login failed') ? file : [])).join('\n')
      const uploaded = [
        'index.html',
        'junit.xml',
        'result.json',
        'code-quality.json',
        'step-summary.md',
        'bundle.tar.gz',
      ]
      for (const name of [...uploaded, /^attempts.*server.log/m]) expect(quoting, terminal).toMatch(name)
      const kept = (file) => allTextOf(readFileSync(join(out, run, file)))
      expect(kept('report.html')).toMatch(/^unpacked: .*1234/m)
      expect(kept('nodes/postgres/server.log')).toContain('{secret:POSTGRES_PASSWORD} {secret:OTHER_PASSWORD}')
      expect(kept('history.jsonl')).toMatch(/^(?=.*"node":"postgres").*"value":1234/m)
      expect(JSON.parse(kept('record.json')).verdict).toBe('invalid')
    })
  })
})
