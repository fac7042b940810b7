/** Runs `npm test` on machines that lack something. The cases need root, and `test-in-container` needs an engine. */
import { execFileSync, spawnSync } from 'node:child_process'
import { realpathSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { DEBIAN_BASE } from '../../../systems/debian-base.ts'
import { ROOT } from '../support/ordeal.ts'

/** `wrapperFor` prepares a fresh clone, and returns the words that go before `npm test`. */
function npmTest(wrapperFor) {
  return async (out) => {
    const cwd = join(out, 'clone')
    execFileSync('git', ['clone', '--quiet', ROOT, cwd])
    execFileSync('npm', ['ci', '--silent'], { cwd })
    const [program, ...args] = [...(await wrapperFor(cwd)), 'npm', 'test']
    const { status, stdout, stderr } = spawnSync(program, args, { cwd, encoding: 'utf8', maxBuffer: 2 ** 28 })
    writeFileSync(join(out, 'output.txt'), stderr + stdout)
    return { figures: { exit: status, counts: stdout.match(/^\d+ passed, .*/gm) }, met: status === 0 }
  }
}

/** The container has a bare Debian with Node and npm. It has no git, no network and none of root's capabilities. */
async function inContainer(clone) {
  const image = await buildImage((await connectEngine()).docker, DEBIAN_BASE)
  const npm = join(realpathSync(process.env['npm_execpath']), '../..')
  const mounts = [`${clone}:/ordeal`, `${npm}:/npm:ro`, `${process.execPath}:/usr/local/bin/node:ro`]
  return [
    ...'docker run --rm --init --network none --cap-drop all --workdir /ordeal --env NO_COLOR=1'.split(' '),
    ...mounts.flatMap((mount) => ['--volume', mount]),
    ...[image, 'sh', '-c', 'ln -s /npm/bin/npm-cli.js /usr/local/bin/npm && exec "$0" "$@"'],
  ]
}

export const CASES = {
  'test-like-macos': npmTest(() => ['unshare', '--mount', 'sh', join(import.meta.dirname, 'like-macos')]),
  'test-in-container': npmTest(inContainer),
  'test-without-git': npmTest((clone) => {
    rmSync(join(clone, '.git'), { recursive: true })
    return []
  }),
}
