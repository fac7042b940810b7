/** The known secrets belong to the process, so each test has values of its own. */
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { EnvironmentError } from '../../../harness/core/errors.ts'
import { hideInError, hideInOwnText, hideSecrets, noteSecrets } from '../../../harness/core/hide-secrets.ts'
import { moveSecrets } from '../../../harness/core/secrets.ts'
import { isHarmless, noteProject, noteVariables } from '../../../harness/runtime/docker/compose/project-secrets.ts'
import { sealLog, withoutSecrets } from '../../../harness/runtime/host/log-secrets.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

describe('a secret', () => {
  it('is hidden as Go escapes it in JSON', () => {
    noteSecrets({ GO_PASSWORD: 'Tr0ub&dor<9' })
    expect(hideSecrets('"Tr0ub\\u0026dor\\u003c9"')).toBe('"{secret:GO_PASSWORD}"')
  })

  it.each([
    'PGPASSWORD',
    'DB_PW',
    'DBPASS',
    'MYSQL_PWD',
    'STRIPE_KEY',
    'SECRET_KEY_BASE',
    'REDISCLI_AUTH',
    'ERLANG_COOKIE',
  ])('is recognised in %s', (name) => {
    noteSecrets({ [name]: `of-${name}` })
    expect(hideSecrets(`(of-${name})`)).toBe(`({secret:${name}})`)
  })

  it.each([
    ['PWD', '/Some'],
    ['PASSWORD_FILE', 'db.txt'],
    ['TLS_KEY', '/certs/server.key'],
    ['ROUTING_KEY', 'orders.created'],
    ['POSTGRES_HOST_AUTH_METHOD', 'trust'],
    ['ALLOW_EMPTY_PASSWORD', 'true'],
    ['TOKEN_TTL', '3600'],
  ])('is not suspected in %s=%s', (name, value) => {
    noteSecrets({ [name]: value })
    expect(hideSecrets(value)).toBe(value)
  })

  it('is hidden as JSON and URLs escape it, and line by line', () => {
    noteSecrets({ A_TOKEN: 'a"b c/d', B_KEY: 'first-line\nsecond-line' })
    const hidden = hideSecrets('a\\"b c/d a%22b%20c%2Fd second-line')
    expect(hidden).toBe('{secret:A_TOKEN} {secret:A_TOKEN} {secret:B_KEY}')
    expect(hideSecrets(hidden)).toBe(hidden)
  })

  it.each(['', 'a', 'ab', 'shop:'])('is hidden in base64 after the text %j', (before) => {
    noteSecrets({ BASE_TOKEN: 'made?up>in~base64' })
    for (const encoding of ['base64', 'base64url']) {
      const hidden = hideSecrets(Buffer.from(`${before}made?up>in~base64.`).toString(encoding))
      expect(hidden).toMatch(/^[\w+/-]{0,7}\{secret:BASE_TOKEN\}[\w+/=-]{0,5}$/)
    }
  })

  it('is hidden without the scheme of its header, and also when decoded', () => {
    noteSecrets({ Authorization: `Basic ${btoa('shop:made-up-basic')}` })
    noteSecrets({ Authorization: 'Bearer made-up-bearer' })
    expect(hideSecrets('made-up-basic made-up-bearer')).not.toContain('made-up')
  })

  it('is hidden in any URL, while a port is not', () => {
    expect(hideSecrets('amqp://me:p@s@host:1/ {"a":"http://h:80","b":"c@d"}')).toBe(
      'amqp://me:{secret:password}@host:1/ {"a":"http://h:80","b":"c@d"}',
    )
  })

  it('is hidden in every part of an error', () => {
    noteSecrets({ C_TOKEN: 'in-an-error' })
    const error = new EnvironmentError('X', 'in-an-error', {
      hint: 'in-an-error',
      facts: { lines: ['in-an-error'] },
      cause: new Error('in-an-error'),
    })
    expect([error.message, error.hint, ...error.facts.lines, error.cause.message]).toEqual(
      Array(4).fill('{secret:C_TOKEN}'),
    )
  })

  it('that is an ordinary word leaves values, codes, times, longer words and commands as they are', () => {
    noteSecrets({ D_PASSWORD: '1871' })
    const error = { code: '1871', message: '1871-01-02T03:04:05.1871Z 18710 1871' }
    expect(hideInError({ type: 'fail', value: '1871', error })).toEqual({
      type: 'fail',
      value: '1871',
      error: { code: '1871', message: '1871-01-02T03:04:05.1871Z 18710 {secret:D_PASSWORD}' },
    })
    expect([hideInOwnText('seed 1871'), moveSecrets('client 1871', {})]).toEqual(['seed 1871', 'client 1871'])
  })
})

describe('a log', () => {
  it('loses a secret wherever its chunks are split, and keeps bytes that are no text', async () => {
    noteSecrets({ E_TOKEN: 'geheim-äö' })
    const logOf = (word) => Buffer.concat([Buffer.from([0xff, 10]), Buffer.from(`é ${word}\n${word}`)])
    const log = logOf('geheim-äö')
    for (let at = 0; at <= log.length; at++) {
      const chunks = await Array.fromAsync(withoutSecrets([log.subarray(0, at), log.subarray(at)]))
      expect(Buffer.concat(chunks)).toEqual(logOf('{secret:E_TOKEN}'))
    }
  })

  it('stays clean after it was sealed, although its server still prints', async () => {
    noteSecrets({ F_TOKEN: 'still-printed' })
    const file = join(temporaryFolder(), 'server.log')
    const server = openSync(file, 'a')
    writeSync(server, 'still-printed\n')
    await sealLog(file)
    writeSync(server, 'still-printed\n')
    closeSync(server)
    expect(readFileSync(file, 'utf8')).toBe('{secret:F_TOKEN}\n')
  })
})

describe('a compose project', () => {
  it('has secrets in .env, commands, build arguments, files and values that look like passwords', () => {
    const folder = temporaryFolder()
    writeFileSync(join(folder, '.env'), 'G_PW="from-dotenv"\nLOGIN=xk3Fq9zzt\n')
    writeFileSync(join(folder, 'key'), 'from-a-file\n')
    const service = {
      command: ['redis-server', '--requirepass', 'two; words'],
      healthcheck: { test: ['CMD-SHELL', 'ping --password=from-a-check'] },
      build: { args: { NPM_TOKEN: 'from-$$-build' } },
      environment: { X: 'xk3Fq9zzt', H_PASSWORD: 'named-service' },
    }
    const config = { services: { 'named-service': service }, secrets: { key: { file: join(folder, 'key') } } }
    noteProject(config, noteVariables(join(folder, 'compose.yaml'), {}))
    for (const secret of ['from-dotenv', 'xk3Fq9zzt', 'from-a-file', 'two; words', 'from-a-check', 'from-$-build'])
      expect(hideSecrets(secret)).toMatch(/^\{secret:\w+\}$/)
    expect(hideInOwnText('named-service has died')).toBe('named-service has died')
  })

  it.each([
    ['redis.conf', 'port 6379\nrequirepass TULIP\n'],
    ['users.acl', 'user shop on >TULIP ~* +@all\n'],
    ['my.cnf', '[client]\npassword = "TULIP"\n'],
    ['rabbitmq.conf', 'default_pass = TULIP # for tests\n'],
    ['app.yaml', 'db:\n  url: postgres://shop:TULIP@db/shop\n'],
    ['app.json', '{ "db": { "password": "TULIP" } }'],
    ['users.xml', '<shop><password>TULIP</password></shop>'],
    ['settings.py', "API_TOKEN = 'TULIP'\n"],
    ['db_password', 'TULIP\n'],
    ['login', 'TULIP\n'],
  ])('has a secret in the mounted file %s, but does not suspect its other values', (name, text) => {
    const folder = join(temporaryFolder(), 'mounted')
    const secret = `tulip-in-${btoa(name).replaceAll('=', '')}`
    mkdirSync(folder)
    writeFileSync(join(folder, name), text.replace('TULIP', secret))
    writeFileSync(join(folder, 'package.json'), '{ "jsonwebtoken": "^9.0.2", "sort_key": "created-at" }')
    const volumes = [{ type: 'bind', source: folder, target: '/etc/app' }]
    noteProject({ services: { db: { volumes, environment: { ROOT_PASSWORD_FILE: '/etc/app/login' } } } }, {})
    expect(hideSecrets(`${secret} ^9.0.2 created-at 6379`)).toMatch(/^\{secret:\w+\} \^9.0.2 created-at 6379$/)
  })

  it.each([
    ['BUG', 'dual-write', true],
    ['VERSION', '3.6.0-rc1', true],
    ['TAG', 'a1b2c3d4e', true],
    ['DB_PW', 'plainword', false],
    ['LOGIN', 'hunter2xy', false],
  ])('stores %s=%s of the environment: %s', (name, value, isStored) => {
    expect(isHarmless(name, value, { services: { a: { image: 'app:a1b2c3d4e' } } })).toBe(isStored)
  })
})
