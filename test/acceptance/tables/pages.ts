/** The pages and sections of the docs that are derived from the stored results. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { SUITES } from '../suites.ts'
import { PUBLISHED_RESULTS, readResults } from '../support/results.ts'
import { brokersTable } from './brokers.ts'
import { faultTable } from './faults-by-node.ts'
import { SECTIONS } from './figure-rows.ts'
import { figuresTable } from './figures.ts'
import { shopTable } from './shop.ts'

export const README = join(PUBLISHED_RESULTS, '..', 'README.md')
export const MORE = join(PUBLISHED_RESULTS, '..', 'more.md')
/** The comparison of the brokers is the last section of this page. */
const KAFKA = join(PUBLISHED_RESULTS, '..', '..', 'systems', 'kafka.md')
/** The comparison of the shop's variants is the table at the end of this page. */
const TUTORIAL = join(PUBLISHED_RESULTS, '..', '..', 'guide', 'event-driven.md')
const LAST_TABLE = /(?:^\|.*\n)+(?!.|\n)/m
/** Matches the first table under the heading "Figures". The rest of its page is written by hand. */
const FIGURES = /(?<=^## Figures\n\n)(?:\|.*\n)+/m

/** The README has the rows that help to choose or size ordeal. Each is named here by its first case. */
const MAIN_ROWS = [
  'etcd-kill-partition',
  'rabbitmq-queue-*',
  'unsafe-*',
  'kafka-start',
  'leader-crash-*',
  'mistake-total',
  'at-random-total',
  'outside-hashicorp-*',
  'outside-etcd-1',
  'all-forms-*',
  'explore-10000-seeds',
  'bugs-searched',
  'bugs-unseen',
  'idle-helpers',
  'every-engine',
  'etcd-logs',
  'isolation-large-file',
]

const isMain = ([, names]) => MAIN_ROWS.includes(names.split(' ')[0])

/** Returns the page's text with a new table of the rows that `belongs` accepts. */
function withFigures(path, belongs, results) {
  const page = readFileSync(path, 'utf8')
  if (!FIGURES.test(page)) throw new Error(`${path} has no table directly under the heading "Figures"`)
  const sections = Object.entries(SECTIONS)
    .map(([title, rows]) => [title, rows.filter(belongs)])
    .filter(([, rows]) => rows.length > 0)
  return page.replace(FIGURES, () => `${figuresTable(Object.fromEntries(sections), SUITES, results)}\n`)
}

/** Returns the text that each page should have, by its path. */
export function derivedPages() {
  const results = readResults(PUBLISHED_RESULTS)
  const brokers = `## RabbitMQ against Kafka

\`npm run acceptance rabbitmq kafka\` measures these figures and rewrites this section.

${brokersTable(results)}
`
  const faults = `# Every kind of fault at each node of a three-node etcd

\`npm run acceptance faults-by-node link-faults-by-node\` measures these figures and rewrites this page. *Healed in* is the time that it took
to undo the fault. *All answer after* is the time from then until every node answered a linearizable read again.

${faultTable(Object.values(results).flat())}
`
  return {
    [README]: withFigures(README, isMain, results),
    [MORE]: withFigures(MORE, (row) => !isMain(row), results),
    [KAFKA]: readFileSync(KAFKA, 'utf8').replace(/^## RabbitMQ against Kafka\n.*/ms, () => brokers),
    [TUTORIAL]: readFileSync(TUTORIAL, 'utf8').replace(LAST_TABLE, () => `${shopTable(results.shop)}\n`),
    [join(PUBLISHED_RESULTS, 'faults-by-node.md')]: faults,
  }
}

export function writePages() {
  for (const [path, text] of Object.entries(derivedPages())) writeFileSync(path, text)
}
