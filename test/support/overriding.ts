/** Tests add their own options to a common command line, whereas ordeal refuses two values of one option. */
import { dashed, ROWS } from '../../harness/core/option-rows.ts'

const flagsOf = (...forms) => ROWS.flatMap(({ name, kind }) => (forms.includes(kind.form) ? `--${dashed(name)}` : []))
const KEPT = [...flagsOf('switch', 'list', 'files', 'names', 'mapping'), '--checker', '--with']

/** Returns the arguments without each `--option VALUE` that a later one overrides. */
export function withoutOverridden(args: readonly string[]): readonly string[] {
  const own = args.includes('--') ? args.slice(0, args.indexOf('--')) : args
  const isOverridden = (at: number) =>
    /^--[a-z-]+$/.test(own[at] ?? '') &&
    !KEPT.includes(own[at]) &&
    !own[at + 1]?.startsWith('--') &&
    own.includes(own[at], at + 1)
  return args.filter((_, at) => !isOverridden(at) && !isOverridden(at - 1))
}
