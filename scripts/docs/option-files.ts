/** Lists what is generated from the table of options, and writes its page of the reference. */
import { CLUSTER_KINDS } from '../../harness/core/option-kinds.ts'
import { dashed, ROWS } from '../../harness/core/option-rows.ts'
import { code, codes, markdownTable, plain } from './markdown.ts'
import { optionTypesText, shippedNamesText } from './option-types.ts'
import { suiteSchemaText } from './suite-schema.ts'

/** The text of each file, by its path in the project. */
export const OPTION_FILES = {
  'harness/core/shipped-names.generated.ts': shippedNamesText(),
  'harness/suite/option-types.generated.ts': optionTypesText(),
  'harness/suite.schema.json': suiteSchemaText(),
}

export function optionsPage(): string {
  const sections = [...Map.groupBy(ROWS, ({ heading }) => heading)].map(([heading, rows]) => {
    const lines = rows.map(({ name, key, help, in: places, clusters }) => {
      const commands = places.filter((place) => /^\w+$/.test(place))
      const flag = commands.length > 0 ? code(`--${dashed(name)}`) : ''
      const scope = clusters ? `; only for ${clusters.map((kind) => CLUSTER_KINDS[kind]).join(' or ')}` : ''
      return [flag, commands.length < places.length ? code(key) : '', plain(help + scope), codes(places)]
    })
    return `## ${heading.slice(0, -1)}\n\n${markdownTable(['flag', 'key', 'meaning', 'taken by'], lines)}`
  })
  return `# Options

An option is a flag on the command line, and a key in [a suite's cell](../reference/suites.md), in [\`run()\`](../reference/library.md)
and in [vitest](../reference/library.md), where \`scenario()\` takes the keys of \`run()\`. The defaults are those of \`ordeal run\`.
[Commands](commands.md) has the defaults of the other commands, and their further flags.

Ordeal obeys each option, or refuses it before anything starts. So it refuses two values for a flag that takes one, an option that does not
apply to your kind of cluster, and an option at the top of a suite that applies to none of its cells.

${sections.join('\n')}`
}
