/**
 * Lists what a stored scenario or attempt would make this machine execute, start or touch, beyond what ordeal ships.
 * The rows in core/options.ts say which options name such things, and trust.ts guards them for every command.
 */

import type { Trust } from '../core/option-kinds.ts'
import { ROWS, storedValue } from '../core/option-rows.ts'
import type { Scenario } from '../core/scenario.ts'
import { fileWithWord } from './import-plugin.ts'
import { isInline, isPlanFile } from './plan-file.ts'

export type Demanding = Partial<Pick<Scenario, 'nemeses' | 'plans' | 'image' | 'sameImages' | 'attached'>> & {
  readonly plugins?: readonly string[] | undefined
}

/** Returns the files and packages that would be executed, as the user typed them. */
export function codeNamedBy(spec: Demanding): readonly string[] {
  const { nemeses = [], plans = [] } = spec
  const ofPlans = plans.flatMap(({ from = '', families = [] }) => {
    // Inline steps and YAML files are data. The code that they ask for is checked when they are read.
    const isData = isInline(from) || isPlanFile(from)
    return [...(isData ? [] : [fileWithWord(from)?.from ?? []].flat()), ...families]
  })
  return [...new Set([valuesNeeding('code', spec), nemeses.flatMap(({ from }) => from ?? []), ofPlans].flat())]
}

/** Lists the files, commands, images and servers that a scenario uses. The list is signed to record trust, or else shown to the user. */
export function demandsOf(spec: Demanding): readonly string[] {
  // Stored signatures cover these words in this order.
  const actions: { readonly [trust in Exclude<Trust, 'code'>]: string } = {
    command: 'run the command',
    image: 'start the image',
    'compose file': 'start the compose file',
    variable: 'give the compose file',
    container: spec.attached?.compose === undefined ? 'use the container' : 'use the service',
    server: 'use the server',
  }
  const others = Object.entries(actions).flatMap(([trust, action]) =>
    valuesNeeding(trust, spec).map((value) => `${action} ${JSON.stringify(value)}`),
  )
  return [...codeNamedBy(spec).map(toExecute), ...others]
}

function valuesNeeding(trust: string, spec: Demanding): readonly string[] {
  return ROWS.filter((row) => row.trust === trust).flatMap((row) => {
    const value = storedValue(spec, row) ?? []
    return [Array.isArray(value) ? value : row.kind.write(value)].flat()
  })
}

export function toExecute(path: string): string {
  return `execute ${JSON.stringify(path)}`
}

/** A shell string and its ['sh', '-c', string] form get the same description, so that trusting one also trusts the other. */
export function toRunInNode(command: unknown): string {
  const words = Array.isArray(command) ? command.map(String) : ['sh', '-c', command]
  const isText = words.length === 3 && words[0] === 'sh' && words[1] === '-c'
  return `run the command ${JSON.stringify(isText ? words[2] : words)} in a node`
}

export function toStart(image: string): string {
  return `start the image ${JSON.stringify(image)}`
}
