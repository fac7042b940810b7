import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { asTyped, callOptions } from '../../../harness/suite/cell-options.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

/** `what` is a system, a part and the names of files, whose texts are separated by a line of equals signs. */
export function planned(what, texts, options = {}) {
  const [system, part, ...names] = what.split(' ')
  const folder = temporaryFolder()
  const paths = texts.split('\n====\n').map((text, i) => {
    const path = join(folder, names[i] ?? `file${i + 1}`)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, text)
    return path
  })
  return scenarioFromOptions(asTyped(callOptions({ system, nemesis: 'none', [`${part}Config`]: paths, ...options })), 1)
}
