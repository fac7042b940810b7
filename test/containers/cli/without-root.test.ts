/** Runs the four uses on real etcd as a user who may only use the engine's socket, as on a hosted runner. */
import { chmodSync, globSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, it } from 'vitest'
import { SHIM, temporaryFolder } from '../../support/ordeal-command.ts'
import { tools } from '../../support/prerequisites.ts'
import { imagesOrSkip } from '../../support/real-images.ts'
import { ROOT } from '../../support/source-files.ts'
import { describeWithEngine } from '../engine-gate.ts'

const NOBODY = 65_534
const IS_ROOT = process.getuid() === 0
const SUITE = `system: etcd
seeds: [1]
rate: 50
include:
  - { name: leader-crash, nemesis: ./crash.mjs, time: 8s }
`
const PLAN = `import { plan } from 'ordeal'

export default plan(function* (t) {
  yield* t.kill('leader', { at: '1s', for: '2s' })
  yield* t.isolate('follower', { for: '1s' })
})
`

/** The clone may lie in a folder that only root can enter, so the user gets a view of it in a mount namespace of its own. */
function asNobody(folder) {
  const view = join(folder, 'ordeal')
  mkdirSync(view, { recursive: true })
  const { gid } = statSync(process.env.DOCKER_HOST?.replace('unix://', '') ?? '/var/run/docker.sock')
  const mounted = ['unshare', '--mount', 'sh', '-c', 'mount --bind "$0" "$1" && shift && exec "$@"', ROOT, view]
  const command = [process.execPath, SHIM].map((path) => path.replace(join(ROOT, '/'), join(view, '/')))
  return [...mounted, 'setpriv', `--reuid=${NOBODY}`, `--regid=${NOBODY}`, `--groups=${gid}`, ...command]
}

describeWithEngine(
  'a user without root',
  () => {
    it("runs a suite with a plan, reads its report, and validates both of Raft's guarantees", async (context) => {
      await imagesOrSkip('etcd', context)
      const home = temporaryFolder()
      const cwd = join(home, 'project')
      mkdirSync(cwd)
      for (const folder of [home, cwd]) chmodSync(folder, 0o777)
      writeFileSync(join(cwd, 'suite.yaml'), SUITE)
      writeFileSync(join(cwd, 'crash.mjs'), PLAN)
      const [program, ...start] = IS_ROOT ? asNobody(home) : [process.execPath, SHIM]
      const env = { HOME: home, TMPDIR: home, NO_COLOR: '1', NODE_COMPILE_CACHE: join(home, 'cache') }
      const ordeal = (line) => execa(program, [...start, ...line.split(' ')], { cwd, env })

      await ordeal('suite suite.yaml --out suite')
      const [page] = globSync('suite/**/report.html', { cwd }).map((path) => join(cwd, path))
      expect(readFileSync(page, 'utf8')).toContain('<title>✓ valid · leader-crash · ')
      expect(statSync(page).uid).not.toBe(0)

      const forms = 'leader-crash-after-commit:small minority-write-rolled-back:client-deadline'
      const { stdout } = await ordeal(`guarantees ${forms} --system etcd --jobs 1`)
      expect(stdout).toContain('Of 2 forms, 2 held')
    })
  },
  IS_ROOT ? tools('unshare', 'setpriv') : undefined,
)
