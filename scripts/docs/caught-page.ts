/** Prints the table of the defects that the forms from outside catch. */
import { CAUGHT_FROM_OUTSIDE } from '../../reports/caught-from-outside.generated.ts'
import { worthOfHeld } from '../../reports/guarantee-limits.ts'
import { BUGS } from '../../systems/raft-kv/bugs/index.ts'
import { isExercised, SEEDS, settingsOf, topicOf } from '../outside/catches.ts'
import { code, codes, markdownTable } from './markdown.ts'

export function caughtPage(): string {
  const rows = [...Map.groupBy(BUGS, topicOf)].flatMap(([topic, bugs]) =>
    bugs.map((bug) => {
      const { form, seeds } = CAUGHT_FROM_OUTSIDE.find((row) => row.bug === bug.name) ?? {}
      const miss = isExercised(bug) ? 'not caught' : 'not run, since no form uses the feature'
      return [
        topic,
        code(bug.name),
        codes(settingsOf(bug)),
        ...(form ? [code(form), `${seeds} of ${SEEDS.length}`] : [miss, '']),
      ]
    }),
  )
  return `# What the forms from outside catch

${worthOfHeld().replaceAll('. ', '.\n')}

    npx ordeal guarantees --by outside --nodes 3 --system raft-kv --set bug=log-check-by-length --seed 1

\`npm run docs:caught\` does this for each [bug](bugs.md), and repeats the first form that catches it with more seeds. Only what clients
saw counts, as on your own store. Another seed may catch a further bug. In containers, \`power-loss\` runs only with \`--power-loss\`.

${markdownTable(['topic', 'bug', 'settings', 'first form that catches it', 'seeds'], rows)}`
}
