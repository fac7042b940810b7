/** Checks that docs/reference/troubleshooting.md lists every error code of the source, and no others. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { ROOT, sourceFiles } from '../support/source-files.ts'

const EXIT_CODES = { Usage: '2', Environment: '3', Plugin: '4', Internal: '70' }

/** Returns the codes that the text passes directly to an error class or to `unknownName`, each with its exit code. */
function directCodes(text) {
  const calls = text.matchAll(/(?:new (Usage|Environment|Plugin|Internal)Error|unknownName)\(\s*'([A-Z_]+)'/g)
  return [...calls].map(([, kind = 'Usage', code]) => ({ code, exit: EXIT_CODES[kind] }))
}

/**
 * These patterns find error codes that are passed to a helper, which throws them later. They exclude `{ code, message
 * }`, the outcome of an operation, and EIO, the error of a simulated disk.
 */
const INDIRECT = [
  /\b(?:code|notLoaded|noDefault): '(?!EIO)([A-Z_]+)'(?!,\s*message)/g,
  /#break\(\s*'([A-Z_]+)'/g,
  /\bcode = .* \? '([A-Z_]+)' : '([A-Z_]+)'/g,
  /^const ([A-Z_]+) = '\1'$/gm,
]

function indirectCodes(text) {
  return INDIRECT.flatMap((pattern) => [...text.matchAll(pattern)].flatMap(([, ...codes]) => codes))
}

const SOURCE = sourceFiles(['harness', 'systems', 'nemesis', 'checkers', 'reports'])
const DIRECT = SOURCE.flatMap(({ text }) => directCodes(text))
const CODES = new Set([
  ...DIRECT.map(({ code }) => code),
  ...SOURCE.filter(({ path }) => path.startsWith('harness/')).flatMap(({ text }) => indirectCodes(text)),
])

const ROWS = readFileSync(join(ROOT, 'docs/reference/troubleshooting.md'), 'utf8')
  .split('\n')
  .filter((line) => /^\| `[A-Z_]+`/.test(line))
  .map((line) => line.split('|').map((cell) => cell.trim()))
  .flatMap(([, codes, exits, ...rest]) =>
    codes.match(/[A-Z_]+/g).map((code) => ({ code, exits: exits.split(', '), cells: rest.slice(0, -1) })),
  )
const DOCUMENTED = ROWS.map(({ code }) => code)

describe('the troubleshooting page', () => {
  it('lists every error code of the source', () => {
    expect(CODES.size).toBeGreaterThan(150)
    expect([...CODES].filter((code) => !DOCUMENTED.includes(code))).toEqual([])
  })

  it('lists no code that the source lacks, and no code twice', () => {
    expect(DOCUMENTED.filter((code, i) => !CODES.has(code) || DOCUMENTED.indexOf(code) !== i)).toEqual([])
  })

  it('gives the exit code of the error class that is thrown', () => {
    const isListed = ({ code, exit }) => ROWS.some((row) => row.code === code && row.exits.includes(exit))
    expect(DIRECT.filter((thrown) => !isListed(thrown))).toEqual([])
  })

  it('gives each code a topic, or a cause and a remedy', () => {
    expect(ROWS.filter(({ cells }) => cells.length === 0 || cells.includes(''))).toEqual([])
  })
})

describe('the search for error codes', () => {
  it('finds a code on the line after the error class', () => {
    expect(directCodes("new PluginError(\n  'A_B', 'x')")).toEqual([{ code: 'A_B', exit: '4' }])
  })

  it('finds a code that is passed to a helper, but not the code of a failed operation', () => {
    expect(indirectCodes("check({ code: 'A_B', what })\nreturn { code: 'C_D', message }")).toEqual(['A_B'])
  })
})
