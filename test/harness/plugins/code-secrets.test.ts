/** The known secrets belong to the process, so each test has values of its own. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { hideSecrets, noteSecrets } from '../../../harness/core/hide-secrets.ts'
import { secretsInCode, secretsInConfiguration } from '../../../harness/core/secrets-in-text.ts'
import { noteSecretsOfCode, readCopy, withoutSecretsInCode } from '../../../harness/plugins/code-secrets.ts'
import { requireStorable } from '../../../harness/plugins/plan-file.ts'
import { expandSuite } from '../../../harness/suite/cells.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

function copyOf(code) {
  noteSecretsOfCode(code)
  return withoutSecretsInCode(code, () => '#')
}

describe('a copy of code', () => {
  it.each(
    [
      "const BROKER = 'amqp://admin:#@localhost'",
      "const headers = { Authorization: 'Bearer #' }",
      'headers.set("Authorization", "Bearer #")',
      "const CLEAN = 'mysql -uroot -p#'",
      "spawn('sh', ['redis-cli', '-a', '#'])",
      'const dsn = `host=db\n  password=#`',
      "const env = { ETCDCTL_USER: 'root:#' }",
      "const token = process.env.TOKEN ?? '#'",
      "// Don't use amqp://admin:#@localhost",
    ].map((code, i) => [code, `Zq8madeUp${i}x`]),
  )('lacks the secret in %s', (code, secret) => expect(copyOf(code.replace('#', secret))).toBe(code))

  it('keeps an identifier that is spelled like a secret', () => {
    const code = "const password = 'madeUpSesame'; login({ madeUpSesame: 1 }, `${madeUpSesame}`) // madeUpSesame"
    expect(copyOf(code)).toBe("const password = '#'; login({ madeUpSesame: 1 }, `${madeUpSesame}`) // #")
  })

  it('gets each secret back from an original whose lines have moved, but does not guess between similar lines', () => {
    const [copy, original] = ['copy.ts', 'original.ts'].map((name) => join(temporaryFolder(), name))
    const code = (...secrets) => secrets.map((secret) => `login('${secret}')\n`).join('')
    const stored = code('{secret:ORDEAL_SECRET_901}', '{secret:ORDEAL_SECRET_902}')
    writeFileSync(copy, stored)
    writeFileSync(original, `// A new line.\n${code('made-up-first', 'made-up-second')}`)
    expect(readCopy(copy, original)).toBe(code('made-up-first', 'made-up-second'))
    writeFileSync(original, code('made-up-second'))
    expect(readCopy(copy, original)).toBe(stored)
  })
})

it.each([
  "res.token ?? 'unknown'",
  "isToken ? token : 'leader'",
  "isSet ? password : 'missing'",
  "const words = { pass: 'success' }",
  "const FIELD_TOKEN = 'fencingToken'",
  "const HEADER_TOKEN = 'x-fencing-token'",
  "httpClient({ write: 'PUT /{key}?token={token}' })",
  'const url = `amqp://admin:${password}@localhost` // Give --password first.',
  "describe('Basic reads')",
])('the code %s has no secret', (code) => expect(secretsInCode(code)).toEqual([]))

it.each([
  'location / {\n  proxy_pass http://app:8080;\n  fastcgi_pass backend;\n}',
  'proxy_pass: http://app:8080',
  'CREATE TABLE users (\n  fencing_token bigint,\n  password text\n);',
  '{ "dependencies": { "jsonwebtoken": "latest" } }',
])('the configuration %j has no secret', (text) => expect(secretsInConfiguration(text)).toEqual([]))

describe('the command of a plan', () => {
  it.each([
    ["curl -H 'Idempotency-Key: order-1' localhost", 'order-1'],
    [`curl -d '{"idempotencyKey":"order-1"}' localhost`, 'order-1'],
    ['LOCK_KEY=leader ./drop', 'leader'],
    ['sysctl -p99-ordeal.conf', '99-ordeal.conf'],
  ])('may be %s, and no log loses the value', (command, value) => {
    requireStorable(command)
    expect(hideSecrets(value)).toBe(value)
  })

  it('may not have a value that ordeal would hide in a log', () => {
    expect(() => requireStorable('BILLING_KEY=7f3a9c21made ./charge')).toThrow('seems to contain a password')
  })

  it('may contain a value that another command assigns to a name that only suggests a secret', () => {
    noteSecrets({}, ['LOCK_KEY=made-up-lock ./app'])
    expect(() => requireStorable('./drop made-up-lock')).not.toThrow()
  })

  it.each(['mysql -pmadeup', "curl -H 'X-Api-Key: made-up' localhost", 'PGPASSWORD=madeup psql'])(
    'must not be %s',
    (command) => expect(() => requireStorable(command)).toThrow('seems to contain a password'),
  )
})

it('the name of a cell keeps a value that merely mixes letters and digits', () => {
  const env = [{ JAVA_OPTS: '-Xmx512m' }, { JAVA_OPTS: '-Xmx256m' }, { STORE: 's3backend' }]
  const names = expandSuite({ matrix: { env } }).cells.map(({ name }) => name)
  expect(names).toEqual(['JAVA_OPTS=-Xmx512m', 'JAVA_OPTS=-Xmx256m', 'STORE=s3backend'])
})
