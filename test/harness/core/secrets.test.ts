import { describe, expect, it } from 'vitest'
import { CommandClient } from '../../../harness/command-client/command-client.ts'
import { moveSecrets, restoreSecrets } from '../../../harness/core/secrets.ts'

describe('secrets in a command', () => {
  it.each([
    ['PGPASSWORD=x psql', 'PGPASSWORD=# psql'],
    ["client --password 'a $& b' -v", "client --password '#' -v"],
    ['client --api-key="a\\"b"; true', 'client --api-key="#"; true'],
    ['client --db-pass secret', 'client --db-pass #'],
    ['client postgres://me:p@ss@localhost:5432/db', 'client postgres://me:#@localhost:5432/db'],
    ["client 'http://localhost/?token=abc&n=1'", "client 'http://localhost/?token=#&n=1'"],
    ["client -H 'Authorization: Bearer a.b'", "client -H 'Authorization: Bearer #'"],
    ['etcdctl --user root:a:b get', 'etcdctl --user root:# get'],
    ["curl -u 'me:a b' x", "curl -u 'me:#' x"],
    ['client --user="$ME:a b"', 'client --user="$ME:#"'],
    ["ETCDCTL_USER=root:'a b' client", "ETCDCTL_USER=root:'#' client"],
    ['mysql -uroot -pTr0ub4dor -e "truncate kv"', 'mysql -uroot -p# -e "truncate kv"'],
    ['docker exec db mysqldump -P3306 -p123456 shop', 'docker exec db mysqldump -P3306 -p# shop'],
    ["/usr/bin/mariadb -p'two words' -h db", "/usr/bin/mariadb -p'#' -h db"],
    ['./reset -pS3cret-enough', './reset -p#'],
    ['./reset -uadmin -pletmein', './reset -uadmin -p#'],
    ['./reset -u admin -p hunter2x', './reset -u admin -p #'],
    ['redis-cli -p 6379 -a letmein flushall; ls -a here', 'redis-cli -p 6379 -a # flushall; ls -a here'],
    ['valkey-cli -a "a b" ping', 'valkey-cli -a "#" ping'],
    ['redis-cli AUTH default letmein', 'redis-cli AUTH default #'],
    ['redis-cli CONFIG SET requirepass letmein', 'redis-cli CONFIG SET requirepass #'],
    ['redis-cli AUTH letmein 2>&1', 'redis-cli AUTH # 2>&1'],
    ['sshpass -p letmein ssh -p 22 n1', 'sshpass -p # ssh -p 22 n1'],
    ['mongosh -u root -p letmein', 'mongosh -u root -p #'],
    ['mosquitto_pub -p 1883 -P letmein', 'mosquitto_pub -p 1883 -P #'],
    ['rabbitmqctl add_user shop letmein', 'rabbitmqctl add_user shop #'],
    ['etcdctl user add shop:letmein', 'etcdctl user add shop:#'],
    [`psql -c "ALTER ROLE a PASSWORD 'letmein'"`, `psql -c "ALTER ROLE a PASSWORD '#'"`],
    ["client 'root:letmein@tcp(db:3306)/shop'", "client 'root:#@tcp(db:3306)/shop'"],
    ['TOKEN=abc client --token abc', 'TOKEN=# client --token #'],
  ])('are replaced by placeholders in %s, and can be restored', (typed, hidden) => {
    const environment = {}
    const stored = moveSecrets(typed, environment)
    expect(stored).toBe(hidden.replaceAll('#', '{secret:ORDEAL_SECRET_1}'))
    expect(moveSecrets(stored, environment)).toBe(stored)
    expect(restoreSecrets(stored, environment)).toBe(typed)
    expect(() => restoreSecrets(stored, {})).toThrow('not stored')
  })

  it.each([
    ['STRIPE_KEY=sk_one1 ./billing sk_one1', 'STRIPE_KEY=# ./billing #'],
    ["env SECRET_KEY_BASE='a b' rails", "env SECRET_KEY_BASE='#' rails"],
    ['sh -c \'export REDISCLI_AUTH="quince"; redis-cli\'', 'sh -c \'export REDISCLI_AUTH="#"; redis-cli\''],
    ['JAVA_OPTS="-Xmx1g -Dstripe.key=sk_two2" java', 'JAVA_OPTS="-Xmx1g -Dstripe.key=#" java'],
  ])('are recognised by the name of their variable in %s', (typed, hidden) => {
    const environment = {}
    const stored = moveSecrets(typed, environment)
    expect(stored).toBe(hidden.replaceAll('#', '{secret:ORDEAL_SECRET_1}'))
    expect(moveSecrets(stored, environment)).toBe(stored)
    expect(restoreSecrets(stored, environment)).toBe(typed)
  })

  it.each([
    'ROUTING_KEY=orders TLS_KEY=/etc/tls/key USE_AUTH=true STRIPE_KEY=$KEY LOCK_KEY=lock-{instance} client --key=id',
    'client --password "$PW" --token=$(cat file) redis://:$PW@localhost',
    'docker run --user 1000:1000 client -u http://n1 --user "root:$PW" user_id=7',
    'mkdir -p data1/x2y && mkdir -pv out && cp -pr a b && find . -print0 -prune && cc -pthread -pedantic a.c',
    'docker run -u 1000 -p8080:80 -p127.0.0.1:80:80/tcp -p 9090 -a stdout app -p8080 -port8080 -peer1=n1:7000 -p/srv/v1a',
    'mysql -uroot -p shop && mysql -p"$PW" -P3306 && mysql -p$PW; mkdir -pv x',
    'redis-cli -p 6379 -a "$PW" ping | grep -a PONG; journalctl -u etcd -p warning; docker compose -p shop2go up',
    'client --no-password --bypass cache --password-file /etc/pw http://localhost:80/a@b',
  ])('are not falsely detected in %s', (typed) => expect(moveSecrets(typed, { PWD: '/work' })).toBe(typed))

  it("include the password that follows any user's name in Redis's AUTH", () => {
    expect(moveSecrets('redis-cli AUTH inventory letmein', {})).not.toContain('letmein')
  })

  it('are replaced by the name of the environment variable that holds them', () => {
    const environment = { A_TOKEN: 'a.cd', B_TOKEN: 'a.cde' }
    expect(moveSecrets('a.cde a.cd abcd', environment)).toBe('{secret:B_TOKEN} {secret:A_TOKEN} abcd')
  })
})

it.each([
  ['its error', `read line; echo '{"id":1,"type":"fail","error":"'$DB_PASSWORD'"}'`],
  ['its stderr before exiting', 'read line; echo $DB_PASSWORD >&2'],
])('a secret that a client prints in %s is not recorded', async (_, script) => {
  const client = new CommandClient(
    ['sh', '-c', script],
    { PATH: process.env['PATH'], DB_PASSWORD: 'hunter22' },
    '127.0.0.1:1',
  )
  const completion = await client.invoke({ f: 'read', key: 'k', value: null }, 1_000)
  await client.close()
  expect(completion.error?.message).toContain('{secret:DB_PASSWORD}')
  expect(JSON.stringify(completion)).not.toContain('hunter22')
})
