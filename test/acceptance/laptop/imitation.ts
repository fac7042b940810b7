/**
 * Imitates a laptop with Docker Desktop in a company's network. An ordinary user works in a fresh clone, through the tunnel, with an
 * HTTP proxy that leads nowhere, and pulls the stand-ins for the vendors' images. It needs root, to become that user.
 */
import assert from 'node:assert'
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { execa } from 'execa'
import { ROOT } from '../support/ordeal.ts'
import { startRegistry } from '../vendor-images/registry.ts'
import { fillRegistry, removePulled } from '../vendor-images/stand-ins.ts'

const NOBODY = 65534

/** Returns a case. `measure` gets a function that starts a shell command as the user, and the clone in which it runs. */
export function onLaptop(measure) {
  return async (out) => {
    const clone = freshClone(out)
    const { mirror, stop } = await startRegistry(process.env['ACCEPTANCE_REGISTRY'] ?? join(out, 'registry'))
    let proxied = 0
    const proxy = createServer((socket) => socket.destroy()).on('connection', () => proxied++)
    try {
      await once(proxy.listen(0, '127.0.0.1'), 'listening')
      await fillRegistry(mirror)
      const url = `http://127.0.0.1:${proxy.address().port}`
      const env = {
        ...{ HOME: out, PATH: process.env['PATH'], npm_config_update_notifier: 'false' },
        ...{ http_proxy: url, https_proxy: url, no_proxy: 'localhost,127.0.0.1' },
        ...{ ORDEAL_TUNNEL: 'always', ORDEAL_GET_IMAGES: 'pull', ORDEAL_REGISTRY_MIRROR: mirror },
      }
      const log = ['pipe', { file: join(out, 'output.txt'), append: true }]
      const user = { uid: NOBODY, gid: statSync('/var/run/docker.sock').gid, cwd: clone, env, extendEnv: false }
      const start = (command) =>
        execa('sh', ['-c', `exec ${command}`], { ...user, stdout: log, stderr: log, reject: false })
      const { figures, met } = await measure(start, clone)
      return { figures: { ...figures, proxied }, met: met && proxied === 0 }
    } finally {
      proxy.close()
      await stop()
      removePulled(mirror)
    }
  }
}

function freshClone(out) {
  const clone = join(out, 'clone')
  execFileSync('git', ['clone', '--quiet', '--no-hardlinks', ROOT, clone])
  // On a kernel that cannot destroy sockets, `ss --kill` succeeds and does nothing.
  const sockets = join(clone, 'harness/runtime/docker/ports/sockets.ts')
  const source = readFileSync(sockets, 'utf8')
  assert.match(source, /'--kill'/)
  writeFileSync(sockets, source.replaceAll("'--kill'", "'--numeric'"))
  execFileSync('chown', ['-R', String(NOBODY), out])
  execFileSync('cp', ['-al', join(ROOT, 'node_modules'), clone])
  execFileSync('touch', [join(clone, 'node_modules/.package-lock.json')])
  return clone
}
