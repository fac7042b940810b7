/** Takes the commands from the README, and says how a test treats each. A command that no rule knows is an error. */
import { codeBlocks, inlineCode, pages } from './markdown.ts'
import { saveBlock } from './typed-lines.ts'

export const README = pages().find(({ path }) => path === 'README.md')

/**
 * The first rule that matches a command says what it needs:
 *
 * - `clone`: It is a script of ordeal's own project, which CI and the cases `first-start` run.
 * - `reader`: It starts from the reader's own files. The tests of its page run it on an example.
 * - `project`, `tarball`, `git`: It makes the project, or installs ordeal in one of the two ways.
 * - `nothing`: It needs only the installed package.
 * - `time`: It needs no more than that, but takes too long for a test, so only the acceptance cases run it.
 * - `hour`: It explores a real cluster for an hour. A test of etcd runs one seed of it.
 * - `guarantees`, `kv`, `shop`: It belongs to that example on containers.
 */
const RULES = [
  { pattern: /^npm (start|test|run test:slow|run docs:site)$/, needs: 'clone' },
  { pattern: /^npx ordeal (init --test |.* (FILE|COMMAND)\b)/, needs: 'reader' },
  { pattern: /^npm init -y$/, needs: 'project' },
  { pattern: /^npm (pack --quiet \S+|install --save-dev --ignore-scripts \.\/ordeal-\S+\.tgz)$/, needs: 'tarball' },
  { pattern: /^npm install --save-dev --allow-git=root git\+https:\S+$/, needs: 'git' },
  { pattern: /^npx ordeal guarantees /, needs: 'guarantees' },
  { pattern: /^(CGO_ENABLED=0 .*go build -o kv\/|npx ordeal run --compose \.\/kv\/)/, needs: 'kv' },
  { pattern: /^(npm install --prefix shop$|npx ordeal run --compose \.\/shop\/)/, needs: 'shop' },
  { pattern: /^cp -R node_modules\/ordeal\/\S+ \.$/, needs: 'nothing' },
  { pattern: /^npx ordeal (init$|suite suite\.yaml$|new |run --system raft-kv )/, needs: 'nothing' },
  { pattern: /^npx ordeal bugs$/, needs: 'time' },
  { pattern: /^npx ordeal explore --system etcd .* --budget 1h$/, needs: 'hour', exit: 1 },
  // The search is meant to find its bug, and the shrunk case still has it.
  { pattern: /^npx ordeal explore --bug /, needs: 'nothing', exit: 1 },
  { pattern: /^npx ordeal shrink runs\/latest$/, needs: 'nothing' },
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

/** Saves the files that the README prints. */
export function saveReadmeFiles(folder) {
  for (const { language, code } of codeBlocks(README)) if (language === 'yaml') saveBlock(code, folder)
}
