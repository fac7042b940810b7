import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { ordeal, temporaryFolder } from '../../../support/ordeal-command.ts'

/** The first process of this client breaks for good at its third add. The counter is the size of a file. */
const CLIENT = `
import { appendFileSync, readFileSync } from 'node:fs'
import { createInterface } from 'node:readline'
const [how, port] = process.argv.slice(2)
const file = (key) => import.meta.dirname + '/key-' + key
const read = (key) => readFileSync(file(key), { flag: 'a+' }).length
let [adds, isBroken] = [0, false]
for await (const line of createInterface({ input: process.stdin })) {
  const { id, f, key } = JSON.parse(line)
  if (f === 'add' && ++adds === 3 && how !== 'never' && read('broken') === 0) {
    appendFileSync(file('broken'), 'x')
    console.error('broken for good')
    isBroken = true
    if (how === 'crash') process.exit(7)
  }
  const works = process.env.ORDEAL_TARGET.endsWith(':' + port) && !(isBroken && f === 'add')
  if (works && f === 'add') appendFileSync(file(key), 'x')
  console.log(JSON.stringify(works ? { id, type: 'ok', value: read(key) } : { id, type: 'info', error: 'no luck' }))
}`

async function runClient(how, ...more) {
  const out = temporaryFolder()
  const server = createServer((socket) => socket.destroy())
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void server.close())
  const { port } = server.address()
  writeFileSync(join(out, 'client.mjs'), CLIENT)
  const options = `--servers 127.0.0.1:${port} --workload counter --time 2s --deadline 10s --rate 50 --concurrency 1 --seed 1`
  const client = `${process.execPath} ${join(out, 'client.mjs')} ${how} ${port}`
  const result = await ordeal(['run', ...options.split(' '), '--client', client, '--out', out, ...more])
  return { ...result, folder: join(out, 'latest') }
}

it('keeps the stderr of a client that crashed, and reports its replacement', async () => {
  const { exitCode, stdout, folder } = await runClient('crash')
  expect([exitCode, stdout]).toEqual([0, expect.stringContaining('1 crash, 1 replacement')])
  expect(readFileSync(join(folder, 'clients/n1.log'), 'utf8')).toMatch(/broken for good\n.*exit code 7/)
  expect(readFileSync(join(folder, 'report.html'), 'utf8')).toContain('1 crash, 1 replacement')
})

it.each([
  ['never', 0, '0 crashes, 0 replacements'],
  ['crash', 1, 'client-crashed'],
  ['info', 1, 'stuck-client'],
])('with --keep-client, the failure %s ends with %i and says "%s"', async (how, code, text) => {
  const { exitCode, stdout, folder } = await runClient(how, '--keep-client', '--client-recovery', '500ms')
  expect([exitCode, stdout]).toEqual([code, expect.stringContaining(text)])
  expect((await ordeal(['check', folder])).exitCode).toBe(code)
})
