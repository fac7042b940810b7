/**
 * Runs the Python, Go and Java example clients of docs/guide/test-your-own-system.md against the example server on the
 * loopback interface.
 */
import { execFileSync, spawn } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it, vi } from 'vitest'
import { LossyProxy } from '../../../harness/client-check/lossy-proxy.ts'
import { requireServer } from '../../../harness/client-check/reachable.ts'
import { CommandClient } from '../../../harness/command-client/command-client.ts'
import { codeBlocks, pages } from '../../support/markdown.ts'
import { needs, tools } from '../../support/prerequisites.ts'
import { ROOT } from '../../support/source-files.ts'

const EXAMPLE = join(ROOT, 'docs/examples/kv')
const LINES_MAX = 40
const DEADLINE_MS = 20_000
const OUT = mkdtempSync(join(tmpdir(), 'ordeal-test-'))

const PYTHON = pages()
  .filter(({ path }) => path === 'docs/guide/test-your-own-system.md')
  .flatMap(codeBlocks)
  .find(({ language }) => language === 'py')

/** `build` returns the command that starts the client. */
const CLIENTS = [
  {
    language: 'Python',
    tools: ['python3'],
    code: PYTHON?.code ?? '',
    build: () => ['python3', '-c', PYTHON?.code ?? ''],
  },
  { language: 'Go', tools: ['go'], code: source('client.go'), build: () => [goProgram('client')] },
  {
    language: 'Java',
    tools: ['javac', 'java'],
    code: source('Client.java'),
    build: () => {
      execFileSync('javac', ['-d', OUT, join(EXAMPLE, 'Client.java')])
      return ['java', '-cp', OUT, 'Client']
    },
  },
]

function source(name: string): string {
  return readFileSync(join(EXAMPLE, name), 'utf8')
}

function goProgram(name: string): string {
  const program = join(OUT, name)
  execFileSync('go', ['build', '-o', program, join(EXAMPLE, `${name}.go`)], {
    env: { ...process.env, CGO_ENABLED: '0' },
  })
  return program
}

/**
 * Starts the example server behind a proxy, and returns the proxy. It can refuse connections to imitate a stopped
 * server.
 */
async function startServer(): Promise<LossyProxy> {
  const free = await LossyProxy.open('127.0.0.1:1')
  await free.close()
  const PEERS = free.address
  const server = spawn(goProgram('server'), { env: { PEERS, LISTEN: free.address }, stdio: 'inherit' })
  closing.push(() => server.kill())
  await vi.waitFor(() => requireServer(free.address), { timeout: DEADLINE_MS })
  const proxy = await LossyProxy.open(free.address)
  closing.push(() => void proxy.close())
  return proxy
}

const closing: (() => void)[] = []
afterAll(() => {
  for (const close of closing) close()
  rmSync(OUT, { recursive: true })
})

/** The shared server. It is started by the first test whose tools are installed. */
let starting: Promise<LossyProxy> | undefined

/** Returns the first of these programs that is not installed. */
async function tryClient({ language, code, build }: (typeof CLIENTS)[number]): Promise<void> {
  expect(code.trimEnd().split('\n').length).toBeLessThanOrEqual(LINES_MAX)
  starting ??= startServer()
  const server = await starting
  const client = new CommandClient(build(), process.env, server.address)
  const key = `run-2026.12-${language}-k1`
  const ask = (f: string, value: number | null) => client.invoke({ f, key, value }, DEADLINE_MS)
  const error = { message: expect.stringMatching(/./) }
  try {
    expect(await ask('read', null)).toEqual({ type: 'ok', value: null })
    expect(await ask('write', 30)).toEqual({ type: 'ok', value: 30 })
    expect(await ask('read', null)).toEqual({ type: 'ok', value: 30 })
    await server.refuse()
    expect(await ask('read', null)).toMatchObject({ type: 'fail', error })
    expect(await ask('write', 31)).toMatchObject({ type: 'info', error })
    await server.accept()
    expect(await ask('read', null)).toEqual({ type: 'ok', value: 30 })
  } finally {
    await client.close()
  }
}

for (const client of CLIENTS) {
  const name = `the client in ${client.language} has at most ${LINES_MAX} lines and reports what happened`
  it(name, needs(tools('go', ...client.tools)), () => tryClient(client))
}
