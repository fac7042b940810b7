/** Takes the commands from the README, and says how a test treats each. A command that no rule knows is an error. */
import { codeBlocks, inlineCode, pages } from './markdown.ts'

export const README = pages().find(({ path }) => path === 'README.md')

/**
 * The first rule that matches a command says what it needs:
 *
 * - `clone`: It is a script of ordeal's own project, which CI and the cases `first-start` run.
 * - `project`, `tarball`: It makes the project, or installs ordeal in it.
 * - `nothing`: It needs only the installed package.
 * - `hour`: It explores a real cluster for an hour. A test of etcd runs one seed of it.
 * - `guarantees`: It tests the guarantees on containers.
 */
const RULES = [
  { pattern: /^npm (start|test|run check|run test:slow|run docs:site)$/, needs: 'clone' },
  { pattern: /^npm init -y$/, needs: 'project' },
  { pattern: /^npm (pack --quiet \S+|install --save-dev --ignore-scripts \.\/ordeal-\S+\.tgz)$/, needs: 'tarball' },
  { pattern: /^npx ordeal guarantees /, needs: 'guarantees' },
  { pattern: /^npx ordeal (init$|suite suite\.yaml$|new |run --system raft-kv )/, needs: 'nothing' },
  { pattern: /^npx ordeal explore --system etcd .* --budget 1h$/, needs: 'hour', exit: 1 },
]

/** Returns the commands of a page in their order, each with what it needs and its exit code. */
export function readmeSteps(page = README) {
  const typed = codeBlocks(page)
    .filter(({ language }) => !['yaml', 'js', 'text'].includes(language))
    .flatMap(({ code }) => code.trim().split(/(?<!\\)\n/))
    .map((text) => text.replace(/ +#.*/, ''))
  const inline = inlineCode(page).filter((text) => /^(npm|npx|node|git|docker|cp) |^ordeal \w+ /.test(text))
  // One command may be the beginning of another.
  const place = (text) => page.text.search(`${RegExp.escape(text.split('\n')[0])}(?! -)`)
  return [...new Set([...typed, ...inline])]
    .sort((a, b) => place(a) - place(b))
    .map((text) => {
      const line = text.replace(/\\\n */g, '')
      const rule = RULES.find(({ pattern }) => pattern.test(line))
      if (rule === undefined) throw new Error(`test/support/readme.ts has no rule for this command: ${line}`)
      return { line, needs: rule.needs, exit: rule.exit ?? 0 }
    })
}
