/** Follows docs/guide/validate-your-raft-store.md with one form, before and after the mistake that the page plants. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { COMPOSE, withCompose } from '../../support/compose-program.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { tools } from '../../support/prerequisites.ts'
import { ROOT } from '../../support/source-files.ts'
import { installFromHere, typeLine } from '../../support/typed-lines.ts'
import { describeWithEngine } from '../engine-gate.ts'

const PAGE = readFileSync(join(ROOT, 'docs/guide/validate-your-raft-store.md'), 'utf8')
const lineWith = (text) => PAGE.split('\n').find((line) => line.includes(text))
const FORM = 'uncommitted-write-committed-later:leader-alone'

/** Returns the record of the try that counts. */
function runExample(command, exitCode, edit = (source) => source) {
  const project = temporaryFolder()
  const [folder, main] = [join(project, 'raft'), join(project, 'raft/main.go')]
  installFromHere(project)
  typeLine(lineWith('cp -R'), project)
  writeFileSync(main, edit(readFileSync(main, 'utf8')))
  typeLine(lineWith('go build'), folder)
  return JSON.parse(typeLine(`PATH='${withCompose().PATH}' ${command} --json # exit ${exitCode}`, folder))[0].at(-1)
}

describeWithEngine(
  'the example store on hashicorp/raft',
  () => {
    it('commits the write of an isolated leader later, when it runs from its compose file', () => {
      // The second attempt takes over the first one's network, in a process that no other job keeps alive.
      const command = `${lineWith('guarantees --compose')} ${FORM} --repeat 2 --jobs 1`
      expect(runExample(command, 0)).toMatchObject({ outcome: 'held', verdict: 'valid', evidence: 'markers' })
    })

    it('is caught with the right cause if it reports a lost leadership as a failure', () => {
      const [, right, wrong] = /replace `(.+?)` with `(.+?)`/.exec(PAGE)
      const { facts, diagnosis } = runExample(lineWith(`guarantees ${FORM}`), 1, (source) =>
        source.replace(right, wrong),
      )
      expect(facts.filter(({ status }) => status === 'refuted')).toMatchObject([{ name: 'failure-is-final' }])
      expect(diagnosis.causes).toEqual(['unknown-as-failure'])
    })
  },
  COMPOSE ?? tools('go', 'python3'),
)
