import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { COMMIT_VARIABLES, WORKSPACE_VARIABLES } from '../../harness/execute/ci-variables.ts'
import { SHARD_VARIABLES } from '../../harness/suite/shard.ts'
import { ROOT, sourceFiles } from '../support/source-files.ts'

/** Users set none of these for ordeal. All but PATH pass between its own processes, or from its tests. */
const INTERNAL = /^(PATH|ORDEAL_(APART|CLIENT|CONFIGURATION|COOKIE|ENGINE_ROOT|HANDED_OVER))$/
/** Matches ordeal's own names anywhere, and other names where the code looks them up. */
const VARIABLE = /\bORDEAL_\w*[A-Z\d]\b|(?<=\b(?:env|variables)\[')[A-Z_]+(?='\])/g

const read = (path) => readFileSync(join(ROOT, path), 'utf8')
const SOURCE = [
  ...sourceFiles(['harness', 'systems', 'nemesis', 'checkers', 'reports']).map(({ text }) => text),
  ...globSync(['harness/cli/*.js', 'scripts/*.js', 'scripts/engine'], { cwd: ROOT }).map(read),
].join('\n')

describe('the table of environment variables', () => {
  it('has exactly those that the source uses', () => {
    const used = [...SOURCE.match(VARIABLE), ...SHARD_VARIABLES, ...COMMIT_VARIABLES, ...WORKSPACE_VARIABLES]
    // The sections after the table name the variables of examples.
    const [table] = read('docs/reference/variables.md').split('\n## ')
    const listed = table.match(/(?<=`)[A-Z][A-Z\d_]+(?=`)/g)
    expect(new Set(listed)).toEqual(new Set(used.filter((name) => !INTERNAL.test(name))))
  })
})
