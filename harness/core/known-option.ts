/** The rows of the table of options (options.ts) that say which crashes, findings and anomalies may pass. */
import { isFindingName } from './doubts/doubt.ts'
import { UsageError } from './errors.ts'
import { MAPPING, ON_BY_DEFAULT, option } from './option-kinds.ts'
import { CELLS, DIRECTED, RUNS } from './option-places.ts'
import { expectationOf, malformed, parseSettings } from './option-values.ts'
import type { Expectation } from './scenario.ts'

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

type Asked = {
  readonly known?: object | undefined
  readonly expect?: string | Expectation | undefined
  readonly stopOnViolation?: unknown
}

/** Returns true for `invalid:NAME` and `unknown:CODE`. Only these fail if the run also has a crash or an exit, so only they can be combined with `known`. */
export function isNamedExpectation(expect: Asked['expect']): boolean {
  const expected = typeof expect === 'string' ? expectationOf(expect) : expect
  return expected?.anomaly !== undefined
}

/** Throws UsageError NOT_TOGETHER if `known` is combined with an option that could make it hide a second anomaly. */
export function checkKnown({ known, expect, stopOnViolation }: Asked): void {
  if (known === undefined || (expect === undefined && stopOnViolation !== true)) return
  if (stopOnViolation === true || !isNamedExpectation(expect))
    throw new UsageError(
      'NOT_TOGETHER',
      `known cannot be combined with ${stopOnViolation === true ? 'stopOnViolation' : 'expect, unless that names an anomaly or a finding'}`,
      {
        hint: 'With both, a known anomaly could hide another. Remove one of them.',
      },
    )
  const other = Object.keys(known).find((name) => !isFindingName(name))
  if (other !== undefined)
    throw new UsageError('NOT_TOGETHER', `known takes only findings beside expect, and '${other}' is none`, {
      hint: 'To accept several anomalies, list them all under known, and remove expect.',
    })
}
