/**
 * The registry of models that a history can be checked against: all that porcupine-ts ships, and those of plugins. The
 * registers have their own adapters here, which also allow anomalies to be named. The model of the workload
 * `fenced-lock` reads only that workload's values, so it is not listed for histories from elsewhere.
 */
import { type Asked, SHIPPED_MODELS, type ShippedModel, shippedModel, type Translated } from 'porcupine-ts'
import type { Json } from '../../../harness/core/json.ts'
import { unknownName } from '../../../harness/core/nearest.ts'
import { type HistoryModel, problem, type Translation } from '../history-model.ts'
import { fencedLockModel } from './fenced-lock.ts'
import { OWN_MODELS, ownModel } from './own.ts'
import { casRegisterModel, registerModel } from './register.ts'
import { versionedRegisterModel } from './versioned-register.ts'

/**
 * Adapts any model of porcupine-ts to recorded histories, validating values against the shapes that the package
 * declares for it.
 */
function objectModel(shipped: ShippedModel): HistoryModel {
  const { name, summary, model } = shipped
  return {
    name,
    summary,
    model,
    translate(f, asked, answered, process) {
      const shapes = Object.hasOwn(shipped.functions, f) ? shipped.functions[f] : undefined
      if (shapes === undefined) return problem(`the model knows no function '${f}'`)
      if (!shapes.asked.fits(asked)) return problem(`${f} of ${JSON.stringify(asked)}, not of ${shapes.asked.says}`)
      if (answered !== undefined && !shapes.answered.fits(answered))
        return problem(`ok ${f} with ${JSON.stringify(answered)}, not ${shapes.answered.says}`)
      const input: Asked = { f, value: asked }
      const translated = shipped.translate?.({ f, asked, answered, process }) ?? { input, output: answered }
      return translation(shipped, f, translated, answered)
    },
  }
}

function translation(
  { severalKeys }: ShippedModel,
  f: string,
  translated: Translated,
  answered: Json | undefined,
): Translation {
  if ('problem' in translated) return problem(`${f}: ${translated.problem}`)
  if ('refused' in translated) return { type: 'refused' }
  const { input, output, keys = [] } = translated
  const operation = { type: 'operation', input, ...(answered === undefined ? {} : { output }) } as const
  if (severalKeys !== 'refused' || f !== 'txn') return operation
  const [key] = keys
  if (key === undefined || keys.length > 1)
    return problem(`a transaction on ${keys.length} keys; the model judges each key by itself`)
  return { ...operation, key: String(key) }
}

const REGISTERS: readonly HistoryModel[] = [registerModel, casRegisterModel, versionedRegisterModel]

/** The model names as `ordeal list models` prints them. In `semaphore:N`, N stands for a number. */
export const MODEL_NAMES: readonly string[] = SHIPPED_MODELS.map(({ name }) => name)

/** The built-in models that take no parameter, which excludes `semaphore:N`. */
export const MODELS: readonly HistoryModel[] = MODEL_NAMES.flatMap((name) => findModel(name) ?? [])

export function findModel(name: string | undefined): HistoryModel | undefined {
  const register = REGISTERS.find((model) => model.name === name)
  if (register !== undefined || name === undefined) return register
  const own = OWN_MODELS.find((model) => model.name === name)
  if (own !== undefined) return ownModel(own)
  if (name === fencedLockModel.name) return fencedLockModel
  const shipped = shippedModel(name)
  return shipped && objectModel(shipped)
}

/** Looks up a model by name. Throws UsageError UNKNOWN_MODEL. */
export function modelNamed(name: string): HistoryModel {
  const found = findModel(name)
  if (found !== undefined) return found
  throw unknownName('UNKNOWN_MODEL', 'model', name, MODEL_NAMES)
}
