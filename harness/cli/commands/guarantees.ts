/**
 * `ordeal guarantees`: plays directed scenarios, and prints what was reached and what held, with the facts.
 * A play in containers is container-plays.ts, a simulated one simulated-play.ts.
 */
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import {
  countsOf,
  type FormAttempts,
  formOf,
  formsTable,
  formText,
  isHeld,
  type Tries,
} from '../../../reports/text/guarantees.ts'
import { INDEX_FILE } from '../../../reports/write-index.ts'
import { attemptInContainers } from '../../execute/directed/container-attempts.ts'
import { type AttemptPlan, planScripts, type ScriptOptions } from '../../execute/directed/plan-attempts.ts'
import { type SimulatedForm, simulatedForms } from '../../execute/directed/simulated-attempts.ts'
import { displayPath } from '../../execute/display-path.ts'
import { indexRuns } from '../../execute/write-reports.ts'
import { loadNamedScripts } from '../../plugins/plugins-of-options.ts'
import { integer } from '../../scenario/scenario-options.ts'
import { EXIT, worstExitCode } from '../exit-codes.ts'
import { interruptible } from '../terminal/interruptible.ts'
import { coloursOn, print, printColoured } from '../terminal/output.ts'
import type { StatusLine } from '../terminal/status-line.ts'

export type GuaranteesOptions = ScriptOptions & {
  readonly repeat?: string
  readonly out: string
  readonly json?: boolean
}

const REPEAT_MAX = 100_000

const LINES_ABOVE_TABLE = 20

/** What is printed of one form; `json` is its part of what `--json` prints. */
type FormResult = { readonly plays: FormAttempts; readonly json: unknown }

/** Plays what the names ask for, each form `repeat` times. Resolves with the exit code. */
export async function guarantees(words: readonly string[], typed: GuaranteesOptions): Promise<number> {
  const { names, options } = await loadNamedScripts(words, typed)
  const planned = planScripts(names, options, randomBytes(4).readUInt32LE())
  const repeat = integer('repeat', options.repeat ?? '1', 1, REPEAT_MAX)
  const forms: FormResult[] = []
  const colour = coloursOn(process.stdout)
  await interruptible(
    async (status, signal) => {
      for await (const form of runForms(planned, { repeat, out: options.out, status, signal })) {
        forms.push(form)
        status.clear()
        if (options.json === true) continue
        // Of many forms, only the first that does not hold shows its facts. The table at the end has all.
        if (planned.length === 1) printColoured(formText(form.plays, colour))
        else if (forms.find(({ plays }) => !isHeld(plays)) === form)
          printColoured(formText(form.plays, colour, LINES_ABOVE_TABLE))
      }
    },
    () => `removing what was started; what was recorded stays in ${displayPath(options.out)}`,
  )
  indexRuns(options.out)
  const plays = forms.map((form) => form.plays)
  if (options.json !== true && planned.length > 1) {
    printColoured(formsTable(plays, colour))
    print(`reports: ${displayPath(join(options.out, INDEX_FILE))}\n`)
  }
  if (options.json === true) print(`${JSON.stringify(forms.flatMap(({ json }) => json))}\n`)
  return worstExitCode(forms.flatMap(({ plays }) => plays.results.map(({ verdict }) => EXIT[verdict])))
}

export type Playing = {
  /** Attempts of each form. */
  readonly repeat: number
  readonly out: string
  readonly status: Pick<StatusLine, 'step' | 'progress'>
  /** Gets the folder of each try in containers. */
  readonly onBegun?: (directory: string) => void
  readonly signal: AbortSignal
}

/** The results of each form in turn. Rejects as runs do, and with the signal's reason. */
export async function* runForms(planned: readonly AttemptPlan[], playing: Playing): AsyncGenerator<FormResult> {
  const simulated = planned.filter(({ system }) => system.runtime === 'sim')
  for await (const form of simulatedForms(simulated, playing)) yield { plays: form, json: [jsonOf(form)] }
  for (const each of planned) {
    const { system, plan, scenario } = each
    if (system.runtime === 'sim') continue
    const plays: Tries[] = []
    for (let i = 1; i <= playing.repeat; i++) {
      const label = `${scenario.name}:${plan.form}${playing.repeat === 1 ? '' : ` ${i}/${playing.repeat}`}`
      const onStep = (text: string) => playing.status.step(`${label}${text}`)
      plays.push(await attemptInContainers(each, system, { ...playing, onStep }))
    }
    yield { plays: formOf(plan, plays), json: plays.map((tries) => tries.map(({ record }) => record)) }
  }
}

/** Records of thousands of plays would be gigabytes: counts, and where the plays that were kept are. */
function jsonOf({ plan, results, kept }: SimulatedForm) {
  return { plan, ...countsOf(results), kept: kept.flatMap((tries) => tries.map(({ folder }) => folder)) }
}
