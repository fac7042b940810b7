import { randomUUID } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, it } from 'vitest'
import { noteProgramSecrets } from '../../../harness/app/program-secrets.ts'
import { readTemplate } from '../../../harness/app/template.ts'
import { hideSecrets, noteSecrets } from '../../../harness/core/hide-secrets.ts'
import { moveSecrets, restoreSecrets } from '../../../harness/core/secrets.ts'
import { requireStorable } from '../../../harness/plugins/plan-file.ts'
import { loadRunPreparer } from '../../../harness/scenario/prepare-run.ts'
import { identityOfRun } from '../../../harness/suite/cell-identity.ts'
import { expandSuite } from '../../../harness/suite/cells.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

afterEach(() => {
  for (const name of Object.keys(process.env)) if (name.startsWith('ORDEAL_SECRET_')) delete process.env[name]
})

it('stores a command without the value of STRIPE_KEY, and keeps that value out of the digest that identifies its cell', async () => {
  const runWith = async (key) => {
    const typed = { app: `STRIPE_KEY=${key} ./billing {brokers}`, results: `list-charges ${key}` }
    return (await loadRunPreparer({ system: 'kafka', from: 'orders', ...typed })).prepareOffline(1)
  }
  const run = await runWith('sk_tulip1')
  expect(JSON.stringify(run.scenario)).not.toContain('sk_tulip1')
  expect(hideSecrets('using sk_tulip1')).toBe('using {secret:STRIPE_KEY}')
  expect(identityOfRun(run)).toEqual(identityOfRun(await runWith('sk_tulip2')))
})

it('hides the value in the logs of a repeated run', () => {
  moveSecrets('STRIPE_KEY={secret:ORDEAL_HIDDEN_1} x', { ORDEAL_HIDDEN_1: 'sk_tulip4' })
  expect(hideSecrets('sk_tulip4')).toBe('{secret:ORDEAL_HIDDEN_1}')
})

it('refuses a plan for such a value only if it looks random, or is known as a password', () => {
  expect(() => requireStorable('STRIPE_KEY=sk_tulip3 charge')).toThrow('seems to contain a password')
  expect(() => requireStorable('SORT_KEY=created reindex created_tulip5')).not.toThrow()
  noteSecrets({ DB_PASSWORD: 'created_tulip5' })
  expect(() => requireStorable('reindex created_tulip5')).toThrow('seems to contain a password')
})

it('keeps a secret out of the name of a cell if only the environment or the compose file reveals it', () => {
  const folder = temporaryFolder()
  const environment = '    environment:\n      DB_PASSWORD: ${LOGIN:-x}\n      BUG: $BUG\n'
  writeFileSync(join(folder, 'compose.yaml'), `services:\n  db:\n${environment}`)
  noteSecrets({ MY_SECRET: 'tulip-known' })
  const matrix = { env: [{ LOGIN: 'tulip-login', BUG: 'dual-write' }], before: ['reset tulip-known; mysql -pbulb-7'] }
  const [{ name }] = expandSuite({ compose: './compose.yaml', matrix }, {}, folder).cells
  expect(name).toBe('BUG=dual-write LOGIN=hidden-1 before=reset hidden-1; mysql -phidden-1')
})

it('keeps a secret out of the name of a cell if only another option reveals it', () => {
  const { cells } = expandSuite({ app: 'STRIPE_KEY=sk_tulip12 x', matrix: { results: ['list sk_tulip12'] } })
  expect(cells.map(({ name }) => name)).toEqual(['results=list hidden-1'])
})

it("keeps the values out of the names of a suite's cells", () => {
  const app = ['PGPASSWORD=a STRIPE_KEY=sk_a x', 'PGPASSWORD=b STRIPE_KEY=sk_a x', 'PGPASSWORD=b STRIPE_KEY=sk_b x']
  expect(expandSuite({ matrix: { app } }).cells.map(({ name }) => name)).toEqual([
    'app=PGPASSWORD=hidden-1 STRIPE_KEY=hidden-1 x',
    'app=PGPASSWORD=hidden-2 STRIPE_KEY=hidden-1 x',
    'app=PGPASSWORD=hidden-2 STRIPE_KEY=hidden-2 x',
  ])
})

it("hides the secrets of a service's files and variables, and refuses a plan that spells one out", () => {
  const folder = join(temporaryFolder(), 'my service')
  mkdirSync(folder)
  writeFileSync(join(folder, '.env'), 'DB_PASSWORD=tulip-6\nQUEUE=tulip-7\n')
  writeFileSync(join(folder, 'test.env'), 'API_TOKEN=tulip-8\n')
  noteProgramSecrets({ command: `cd '${folder}' && node --env-file=test.env .`, env: { MAIL_KEY: 'tulip-9' } })
  expect(hideSecrets('tulip-6 tulip-7 tulip-8 tulip-9')).toBe(
    '{secret:DB_PASSWORD} tulip-7 {secret:API_TOKEN} {secret:MAIL_KEY}',
  )
  expect(() => requireStorable('login tulip-6')).toThrow('seems to contain a password')
})

it.each([
  '---\nX-Api-Key: TULIP\n---\n{"id": {id}}',
  '---\r\nx-auth-token: "TULIP"\r\n---\r\n{id}',
  '---\nX-Api-Key: "TULIP" # for tests\n---\n{id}',
  '---\nAuthorization: Token TULIP\n---\n{id}',
  '---\nCookie: order={id}; session=TULIP\n---\n{id}',
  '{"id": {id}, "card": {"password": "TULIP"}}',
  '{\n  "id": {id},\n  "apiKey": "TULIP"\n}',
  "curl -s -H 'X-Api-Key: TULIP' localhost/rows",
  'curl --header "Cookie: a=b; session=TULIP" localhost/rows',
  'curl -H X-Api-Key:TULIP localhost/rows',
  '{"id": {id}, "password": "$TULIP"}',
  "curl -H 'X-Api-Key: $TULIP' localhost/rows",
  `curl -H 'Cookie: sid="TULIP"' localhost/rows`,
  '---\nAuthorization: Digest username="bob", response="TULIP"\n---\n{id}',
  "---\nX-Api-Key: abc'TULIP\n---\n{id}",
  "curl -b 'session=TULIP' localhost/rows",
  'curl --cookie session=TULIP localhost/rows',
  'curl -d "{\\"token\\": \\"TULIP\\"}" localhost/rows',
])('stores %j without its secret, and can put it back', (template) => {
  const environment = {}
  const secret = `tulip-${randomUUID()}`
  const text = template.replace('TULIP', secret)
  const stored = moveSecrets(text, environment)
  expect(stored).not.toContain(secret)
  expect(restoreSecrets(stored, environment)).toBe(text)
  expect(moveSecrets(stored, environment)).toBe(stored)
})

it.each([
  '---\nkey: same\nIdempotency-Key: order-{id}\nX-Routing-Key: shop.orders\n---\n{"key": "c-17", "id": {id}}',
  'curl -H "X-Api-Key: $API_KEY" -H "Accept: application/json" -b cookies.txt localhost/rows',
  `curl -H 'Authorization: Bearer '"$TOKEN" -d '{"token":"'"$TOKEN"'","password":"'$PW'"}' localhost/rows`,
  'list-rows <<END\npassword: $DB_PASSWORD\nEND',
])('leaves %j as it is', (text) => {
  expect(moveSecrets(text, {})).toBe(text)
})

it('hides a number, and a token without its scheme', () => {
  moveSecrets('---\nAuthorization: Token tulip-11\n---\n{"password": 9876543210, "id": {id}}', {})
  expect(hideSecrets('Token tulip-11, 9876543210')).toBe('Token {secret:Authorization}, {secret:password}')
})

it('hides the secrets of a file of --message in the logs', () => {
  const file = join(temporaryFolder(), 'order.txt')
  writeFileSync(file, '---\nX-Api-Key: tulip-10\n---\n{"id": {id}}')
  readTemplate(file)
  expect(hideSecrets('got tulip-10')).toBe('got {secret:X_Api_Key}')
})
