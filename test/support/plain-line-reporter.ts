/**
 * A vitest reporter that ends a run with the tests that this machine could not run, and then one plain line: `N passed,
 * N failed`, with `, N skipped` if there are any. A file that could not be loaded, or an error outside of any test, counts as one failure.
 */
import type { Reporter, SerializedError, TestModule } from 'vitest/node'

declare module 'vitest' {
  interface TaskMeta {
    /** The test was skipped for this reason (prerequisites.ts). */
    missing?: string
    /** A test that gets an image names it here, so that the gate lists the image's time. */
    image?: string
  }
}

export type Tally = { readonly passed: number; readonly failed: number; readonly skipped: number }

export function tallyLine({ passed, failed, skipped }: Tally): string {
  return `${passed} passed, ${failed} failed${skipped === 0 ? '' : `, ${skipped} skipped`}`
}

type Countable = Pick<TestModule, 'children' | 'errors'>

export function tallyOf(modules: readonly Countable[], unhandled: readonly unknown[]): Tally {
  const tally = { passed: 0, failed: unhandled.length, skipped: 0 }
  for (const module of modules) {
    tally.failed += module.errors().length
    for (const suite of module.children.allSuites()) tally.failed += suite.errors().length
    for (const test of module.children.allTests()) {
      const { state } = test.result()
      if (state !== 'pending') tally[state] += 1
    }
  }
  return tally
}

/** At most this many tests or files are named for one reason. */
const MOST_NAMED = 4

/** Lists the tests that were skipped for a reason (prerequisites.ts), grouped by that reason. */
export function skippedText(modules: readonly Pick<TestModule, 'children' | 'relativeModuleId'>[]): string {
  const skipped = modules.flatMap(({ children, relativeModuleId: file }) =>
    [...children.allTests('skipped')].flatMap((test) => {
      const result = test.result()
      const reason = (result.state === 'skipped' ? result.note : undefined) ?? test.meta().missing
      return reason === undefined ? [] : [{ reason, file, title: `${file}: ${test.fullName}` }]
    }),
  )
  return [...Map.groupBy(skipped, ({ reason }) => reason)]
    .map(([reason, tests]) => {
      const names = [...new Set(tests.map(({ file, title }) => (tests.length > MOST_NAMED ? file : title)))]
      const more = names.length > MOST_NAMED ? [`and ${names.length - MOST_NAMED} more files`] : []
      const count = tests.length === 1 ? '1 test was' : `${tests.length} tests were`
      const lines = [
        `${count} skipped, because ${reason.trim().replaceAll('\n', '\n  ')}`,
        ...[...names.slice(0, MOST_NAMED), ...more].map((name) => `  - ${name}`),
      ]
      return `${lines.join('\n')}\n\n`
    })
    .join('')
}

// biome-ignore lint/style/noDefaultExport: vitest loads a reporter of one's own by its default export.
export default class PlainLineReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], unhandled: readonly SerializedError[]): void {
    process.stdout.write(`\n${skippedText(modules)}${tallyLine(tallyOf(modules, unhandled))}\n`)
  }
}
