/** Users keep the reports, messages and generated files of earlier releases, so the pages that those name must stay. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { ROOT } from '../support/source-files.ts'

/**
 * The pages that the messages, reports, templates and examples of a release name. Releases before 0.4.0 name only pages
 * of this list, but some of them in other folders.
 */
const NAMED = [
  'extend/adding-a-nemesis.md',
  'findings/dqlite.md',
  'findings/hashicorp-snapshots.md',
  'findings/nats.md',
  'generated/caught-from-outside.md',
  'generated/clusters.md',
  'guide/suites.md',
  'guide/test-your-own-code.md',
  'guide/test-your-own-system.md',
  'guide/validate-your-raft-store.md',
  'guide/your-configuration.md',
  'reference/checking-a-client.md',
  'reference/checking-a-history.md',
  'reference/clocks.md',
  'reference/compose.md',
  'reference/configuration.md',
  'reference/engines.md',
  'reference/mishaps.md',
  'reference/plans.md',
  'reference/risks.md',
  'reference/stored-formats.md',
  'reference/system-definitions.md',
  'reference/watches.md',
]

describe('the manual', () => {
  it('still has every page that an earlier release refers its users to', () => {
    expect(NAMED.filter((page) => !existsSync(join(ROOT, 'docs', page)))).toEqual([])
  })
})
