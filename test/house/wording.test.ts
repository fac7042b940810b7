/** Keeps unusual or inconsistent words out of what users read: the messages in the code, and the docs. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { ROOT, sourceFiles } from '../support/source-files.ts'

/** Maps each pattern to avoid to the word to write instead. */
const WORDS: Readonly<Record<string, string>> = {
  impugned: 'not confirmed',
  '(its|the|a) twin|cross-check(s|ed)?|second opinion': 'recheck',
  'in code:': 'one name for both code and docs',
  surely: 'definitely',
  'convict(s|ed|ions?)?': 'catches',
  'mend(s|ed)?': 'fixes',
  'for ever': 'permanently',
  'put off': 'skewed',
  doubled: 'duplicated',
  'bears?|borne': 'tolerate',
  'told of|told by|be told(?! apart)': 'recorded, reported, decided',
  '(brought|brings?) about': 'forced, reached',
  'at hand': 'this',
  'goes on': 'continues',
  'never came to|came to no': 'reached',
  'be played|play it again': 'run',
}

function badWords(text: string): readonly string[] {
  return Object.entries(WORDS).flatMap(([pattern, better]) => {
    const [found] = new RegExp(`\\b(${pattern})(?!\\w)`, 'i').exec(text) ?? []
    return found === undefined ? [] : [`'${found}': write '${better}'`]
  })
}

/** Returns the string literals that have several words. A literal of one word is a name or a stored value, not a message. */
function textsOf(code: string): string {
  const bare = code.replaceAll(/^\s*(\/\*\*|\*|\/\/).*$|\s\/\/ .*$/gm, '')
  const quoted = bare.match(/'[^'\n]*'/g) ?? []
  const templates =
    bare
      .replaceAll(/\$\{[^{}`]*\}/g, '')
      .replaceAll(/\$\{[^`]*`/g, '')
      .match(/`[^`\n]*`|"[^"\n]*"|>[^<>\n=]*</g) ?? []
  return [...quoted, ...templates].filter((text) => /\w \w/.test(text)).join('\n')
}

describe('the list of words to avoid', () => {
  it('matches nothing in help texts, errors, progress lines and reports', () => {
    const files = sourceFiles(['harness', 'systems', 'nemesis', 'checkers', 'reports'])
    expect(files.flatMap(({ path, text }) => badWords(textsOf(text)).map((word) => `${path}: ${word}`))).toEqual([])
  })

  it('matches nothing in the docs', () => {
    const prose = (path: string) =>
      readFileSync(join(ROOT, path), 'utf8')
        .replaceAll(/```[\s\S]*?```|`[^`]*`/g, '')
        .replaceAll(/\s+/g, ' ')
    // The generated result tables are skipped, because they quote porcupine-ts, which uses the avoided word "twin" for
    // an identical operation.
    const exclude = ['docs/measured/results/**']
    const pages = globSync(['*.md', 'docs/**/*.md', 'checkers/*/README.md'], { cwd: ROOT, exclude })
    expect(pages.flatMap((path) => badWords(prose(path)).map((word) => `${path}: ${word}`))).toEqual([])
  })

  it('asks for "recheck" in place of its older names', () => {
    expect(badWords('the cross-check agrees')).toEqual(["'cross-check': write 'recheck'"])
    expect(badWords('attempt (in code: play)')).toHaveLength(1)
    expect(badWords('the recheck agrees')).toEqual([])
  })

  it('applies to messages, but not to comments and stored values', () => {
    expect(badWords(textsOf("say('it surely failed')\nsay(`the clock is put off`)"))).toHaveLength(2)
    expect(badWords(textsOf("// it surely failed\nconst phase = 'impugned'"))).toEqual([])
  })
})
