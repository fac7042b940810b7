/** The rows of the table of options (options.ts) that say which crashes, findings and anomalies may pass. */
import { UsageError } from './errors.ts'
import { MAPPING, ON_BY_DEFAULT, option } from './option-kinds.ts'
import { CELLS, DIRECTED, RUNS } from './option-places.ts'
import { malformed, parseSettings } from './option-values.ts'

const KNOWN: typeof MAPPING = {
  ...MAPPING,
  placeholder: 'name=reason',
  read(typed, flag) {
    const wrong = typed.find((each) => !/^[^=]+=\s*\S/.test(each))
    if (wrong !== undefined)
      throw malformed(flag, wrong, "a name and a reason or a link, such as 'degraded=see bug 12'")
    return parseSettings(typed, flag)
  },
}

const OF_FINDINGS = 'crashes and other findings to tolerate, each with a reason or a link'

export const TOLERATED = {
  failOnCrash: option(ON_BY_DEFAULT, "a crash in a server's log makes the verdict unknown", {
    in: [...RUNS, ...DIRECTED],
    field: 'failsOnCrash',
  }),
  known: option(
    KNOWN,
    'anomalies (such as any-loss), findings and crashes to tolerate, each with a reason or a link; any other fails',
    {
      in: ['run', 'run()', 'guarantees', 'guarantee()', ...CELLS],
      field: 'known',
      trust: 'none',
      helpIn: { guarantees: OF_FINDINGS, 'guarantee()': OF_FINDINGS },
    },
  ),
}

/** Throws UsageError NOT_TOGETHER if `known` comes with an option that ends the search at the first anomaly. */
export function checkKnown({ known, expect, stopOnViolation }: { readonly [name: string]: unknown }): void {
  if (known === undefined || (expect === undefined && stopOnViolation !== true)) return
  throw new UsageError('NOT_TOGETHER', `known cannot be combined with ${expect ? 'expect' : 'stopOnViolation'}`, {
    hint: 'With both, a known anomaly could hide another. Remove one of them.',
  })
}
