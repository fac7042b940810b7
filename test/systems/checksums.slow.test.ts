/**
 * Checks that the package managers which supply the images' contents verify checksums. Each one is pointed at a
 * loopback mirror that serves a modified file, and must fail. The tests use the real scripts that build the images.
 */
import { spawn, spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { describe, expect, it, onTestFinished } from 'vitest'
import { temporaryFolder } from '../support/ordeal-command.ts'
import { GIT_CLONE, needs, tools } from '../support/prerequisites.ts'
import { ROOT } from '../support/source-files.ts'

type Mirror = { readonly url: string; readonly asked: string[] }

/** Starts an HTTP mirror that serves `answer(path)`, or 404 if that is undefined. */
async function mirror(answer: (path: string) => string | Buffer | undefined): Promise<Mirror> {
  const asked: string[] = []
  const server = createServer(({ url = '' }, response) => {
    asked.push(url)
    const text = answer(url)
    response.writeHead(text === undefined ? 404 : 200).end(text)
  })
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening))
  onTestFinished(() => void server.close())
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, asked }
}

function run(command: readonly string[], cwd: string, env: { readonly [name: string]: string } = {}) {
  const [program = '', ...args] = command
  const child = spawn(program, args, { cwd, env: { ...process.env, ...env } })
  let output = ''
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => {
      output += text
    })
  return new Promise<{ readonly exitCode: number | null; readonly output: string }>((resolve, reject) => {
    child.on('error', reject)
    child.on('close', (exitCode) => resolve({ exitCode, output }))
  })
}

/** Builds a ZIP archive of uncompressed files (PKZIP's APPNOTE.TXT, 4.3). */
function zipOf(files: { readonly [name: string]: string }): Buffer {
  const local: Buffer[] = []
  const central: Buffer[] = []
  let offset = 0
  for (const [name, text] of Object.entries(files)) {
    const about = Buffer.alloc(26)
    about.writeUInt16LE(20, 0)
    about.writeUInt32LE(crc32(text), 10)
    about.writeUInt32LE(text.length, 14)
    about.writeUInt32LE(text.length, 18)
    about.writeUInt16LE(name.length, 22)
    const where = Buffer.alloc(14)
    where.writeUInt32LE(offset, 10)
    const entry = Buffer.concat([Buffer.from('PK\x03\x04'), about, Buffer.from(name + text)])
    local.push(entry)
    central.push(Buffer.from('PK\x01\x02\x14\x00'), about, where, Buffer.from(name))
    offset += entry.length
  }
  const directory = Buffer.concat(central)
  const end = Buffer.alloc(18)
  end.writeUInt16LE(local.length, 4)
  end.writeUInt16LE(local.length, 6)
  end.writeUInt32LE(directory.length, 8)
  end.writeUInt32LE(offset, 12)
  return Buffer.concat([...local, directory, Buffer.from('PK\x05\x06'), end])
}

describe('a downloaded file that does not match its checksum', () => {
  it('stops the build of etcd, even with Go’s checksum database turned off', needs(tools('go')), async () => {
    const goMod = 'module go.etcd.io/etcd/server/v3\n\ngo 1.24\n'
    const changed = zipOf({
      'go.etcd.io/etcd/server/v3@v3.7.3/go.mod': goMod,
      'go.etcd.io/etcd/server/v3@v3.7.3/main.go': 'package main\n\nfunc main() {}\n',
    })
    const answers: { readonly [ending: string]: string | Buffer } = {
      info: '{"Version":"v3.7.3","Time":"2026-01-01T00:00:00Z"}',
      mod: goMod,
      zip: changed,
    }
    const isServer = /^\/go\.etcd\.io\/etcd\/server\/v3\/@v\/v3\.7\.3\.(\w+)$/
    const proxy = await mirror((path) => answers[isServer.exec(path)?.[1] ?? ''])
    const folder = temporaryFolder()
    const { exitCode, output } = await run(['sh', 'prepare.sh', '3.7.3', folder], join(ROOT, 'systems/etcd/image/go'), {
      GOPROXY: proxy.url,
      GOSUMDB: 'off',
      GOMODCACHE: join(folder, 'modules'),
      GOTOOLCHAIN: 'local',
    })
    expect(exitCode).not.toBe(0)
    expect(output).toContain('checksum mismatch')
  })

  it('stops the build of Kafka before Maven downloads any jar', needs(tools('mvn')), async () => {
    const repository = await mirror((path) => {
      const [version, artifact, ...group] = path.split('/').slice(1, -1).reverse()
      if (/\.(sha1|md5)$/.test(path)) return '0'.repeat(40)
      if (!path.endsWith('.pom')) return undefined
      return `<project><modelVersion>4.0.0</modelVersion><groupId>${group.reverse().join('.')}</groupId>
        <artifactId>${artifact}</artifactId><version>${version}</version></project>`
    })
    const home = temporaryFolder()
    mkdirSync(join(home, '.m2'))
    const settings = `<settings><mirrors><mirror><id>here</id><mirrorOf>*</mirrorOf><url>${repository.url}</url></mirror></mirrors></settings>`
    writeFileSync(join(home, '.m2/settings.xml'), settings)
    const { exitCode, output } = await run(
      ['sh', 'prepare.sh', '4.3.1', home],
      join(ROOT, 'systems/kafka/image/server'),
      // The optimising compiler and the parallel collector only cost CPU time in a JVM that ends so soon.
      {
        MAVEN_OPTS: `-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Duser.home=${home} -Dmaven.repo.local=${home}/repository`,
      },
    )
    expect(exitCode).not.toBe(0)
    expect(output).toContain('Checksum validation failed')
    // Maven must have requested a POM but no jar, which shows that it rejected the POM.
    expect(repository.asked.filter((path) => path.endsWith('.pom'))).not.toEqual([])
    expect(repository.asked.filter((path) => path.endsWith('.jar'))).toEqual([])
  })

  it('is refused by apt-get', needs(tools('apt-get')), async () => {
    const folder = temporaryFolder()
    const original = 'the package as it was listed'
    const sha256 = createHash('sha256').update(original).digest('hex')
    const list = `Package: thing\nVersion: 1\nArchitecture: all\nFilename: thing.deb\nSize: ${original.length}\nSHA256: ${sha256}\n`
    const changed = original.replace('was', 'is!')
    const repository = await mirror(
      (path) => ({ '/./Packages': list, '/./thing.deb': changed, '/thing.deb': changed })[path],
    )
    for (const path of ['state/lists/partial', 'cache/archives/partial', 'etc/apt'])
      mkdirSync(join(folder, path), { recursive: true })
    writeFileSync(join(folder, 'status'), '')
    // The repository is marked as trusted because this test is not about signatures, and apt would not read an unsigned
    // list.
    writeFileSync(join(folder, 'etc/apt/sources.list'), `deb [trusted=yes] ${repository.url} ./\n`)
    const options = Object.entries({
      'Dir::Etc': `${folder}/etc/apt`,
      'Dir::State': `${folder}/state`,
      'Dir::State::status': `${folder}/status`,
      'Dir::Cache': `${folder}/cache`,
      'APT::Sandbox::User': 'root',
      'Acquire::http::Proxy': 'DIRECT',
    }).flatMap(([name, value]) => ['-o', `${name}=${value}`])
    expect((await run(['apt-get', ...options, 'update'], folder)).exitCode).toBe(0)
    const { exitCode, output } = await run(['apt-get', ...options, 'download', 'thing'], folder)
    expect([exitCode, output]).toEqual([100, expect.stringContaining('Hash Sum mismatch')])
  })
})

describe('the integrity checks of package managers', () => {
  it('are not turned off by any image recipe or script', needs(GIT_CLONE), () => {
    const places = ['systems', 'harness/runtime/docker/helpers', 'scripts']
    const off =
      'allow-unauthenticated|trusted=yes|AllowInsecure|force-yes|GOINSECURE|-insecure|lax-checksums|strict-ssl'
    const using = (pattern: string) =>
      spawnSync('git', ['grep', '-lE', pattern, '--', ...places], { cwd: ROOT, encoding: 'utf8' })
    expect(using('apt-get install').stdout).toContain('rabbitmq/image/debian/Dockerfile')
    // The only match is harmless: CockroachDB's --insecure starts the tested server without TLS and downloads nothing.
    expect(using(off).stdout).toBe('systems/cockroachdb/container.ts\n')
  })

  it.each(['package-lock.json', 'scripts/site/package-lock.json'])('cover every npm package in %s', (file) => {
    const { packages } = JSON.parse(readFileSync(join(ROOT, file), 'utf8')) as {
      readonly packages: { readonly [path: string]: { readonly link?: true; readonly integrity?: string } }
    }
    const installed = Object.entries(packages).filter(
      ([path, { link }]) => /(^|\/)node_modules\//.test(path) && link !== true,
    )
    expect(installed.length).toBeGreaterThan(100)
    expect(installed.filter(([, { integrity }]) => integrity === undefined).map(([path]) => path)).toEqual([])
  })
})
