/** An exported class or type name means one thing, so that a search or a signature says which one is meant. */
import { describe, expect, it } from 'vitest'
import { sourceFiles } from '../support/source-files.ts'

/** These are packages of their own, whose names are public. */
const PACKAGES = /^checkers\/(porcupine|isolation)-ts\//
const DECLARATION = /^export (?:abstract )?(?:class|interface|type) (\w+)/gm

/** Returns each name that several of the files declare, with those files. */
function repeatedNames(files) {
  const declared = files.flatMap(({ path, text }) =>
    [...text.matchAll(DECLARATION)].map(([, name]) => ({ name, path })),
  )
  const repeated = [...Map.groupBy(declared, ({ name }) => name)].filter(([, all]) => all.length > 1)
  return repeated.map(([name, all]) => ({ name, paths: all.map(({ path }) => path) }))
}

describe('the name of an exported class or type', () => {
  it('is declared only once in the source', () => {
    const files = sourceFiles(['harness', 'systems', 'nemesis', 'checkers', 'reports'])
    expect(repeatedNames(files.filter(({ path }) => !PACKAGES.test(path)))).toEqual([])
  })

  it('counts as repeated if two files declare it, but not if one only passes it on or keeps it to itself', () => {
    const files = [
      { path: 'a.ts', text: 'export class Session {}\nexport type Ending = 1\n' },
      { path: 'b.ts', text: "export type Session<T> = T\nexport type { Ending } from './a.ts'\n" },
      { path: 'c.ts', text: 'type Ending = 2\n' },
    ]
    expect(repeatedNames(files)).toEqual([{ name: 'Session', paths: ['a.ts', 'b.ts'] }])
  })
})
