/**
 * Translates the events of a history into operations of a model, with each key as a separate part. The key is either
 * its own field, or part of the value as in Jepsen's independent keys, [key value]. The first invocation determines
 * which form is used, and all others must follow it. Transactions name their keys in their own steps.
 */
import { plainDigits, withType } from '../formats/exact-number.ts'
import type { Model } from '../model.ts'
import type { Operation } from '../operation.ts'
import { acknowledged, anything, isName, nothing, type Shape } from '../shipped/shapes.ts'
import { type Asked, plainly, type ShippedModel } from '../shipped/shipped-model.ts'
import { excerpt, isEqual, type Value } from '../value.ts'
import { earlierOperations } from './first-state.ts'
import { inWordsOf } from './other-words.ts'
import { type PairedOperation, type PairedOperations, pairEvents } from './pair-events.ts'
import { MalformedHistory, malformed, type RecordedEvent } from './recorded-event.ts'

/**
 * A translated history. `invocations[i]` and `completions[i]` are the events of `operations[i]`, and a crashed
 * operation has no completion.
 */
export type ReadHistory = {
  readonly model: Model<unknown, Asked, unknown>
  readonly operations: readonly Operation<Asked, unknown>[]
  readonly invocations: readonly RecordedEvent[]
  readonly completions: readonly (RecordedEvent | undefined)[]
  /** The keys in order of first appearance. The list is empty if the history is about a single object. */
  readonly keys: readonly (string | number)[]
  /**
   * The number of synthetic operations at the beginning. They are not in the file, and set up the given initial state.
   */
  readonly earlier: number
  /** The number of operations that did not happen because they failed or were refused. */
  readonly notDone: number
  /** The inputs of the failed operations, each with its invocation event. */
  readonly failed: readonly { readonly input: Asked; readonly invocation: RecordedEvent; readonly call: number }[]
  readonly isByTime: boolean
  /** This is true if the file does not say when its operations began. */
  readonly lacksRealTime: boolean
  /**
   * If something in the file is uncertain (tied timestamps, a truncated last value), this holds the operations with
   * only what is certain, and the reason. A violation counts only if those operations show one too.
   */
  readonly certain?: { readonly operations: readonly Operation<Asked, unknown>[]; readonly doubt: string }
}

type Keying = 'field' | 'tuple' | 'none'
type Located = { readonly asked: Value; readonly answered: Value | undefined; readonly key?: string | number }
type Translation = { readonly operation: Operation<Asked, unknown>; readonly keys?: readonly (string | number)[] }

/**
 * Translates the events. `initial` is the initial state, in the form that the model's `initial` accepts. Throws
 * MalformedHistory for anything that the model cannot read.
 */
export function readOperations(events: readonly RecordedEvent[], shipped: ShippedModel, initial?: Value): ReadHistory {
  return translateAll(pairEvents(events), shipped, initial)
}

/** Returns the reason why the model cannot read the operations, or undefined if it can. */
export function problemWith(paired: PairedOperations, shipped: ShippedModel): MalformedHistory | undefined {
  try {
    translateAll(paired, shipped, undefined)
    return undefined
  } catch (error) {
    if (error instanceof MalformedHistory) return error
    throw error
  }
}

/** Translates operations whose invocations and completions are already paired into the model's inputs and outputs. */
export function translateAll(given: PairedOperations, shipped: ShippedModel, initial: Value | undefined): ReadHistory {
  const recorded = inWordsOf(shipped, given)
  const keying = keyingOf(recorded.operations, shipped)
  const happened: PairedOperation[] = []
  const inFile = recorded.operations.flatMap((operation) => {
    const translation = translate(operation, keying, shipped)
    if (translation === undefined) return []
    happened.push(operation)
    return [translation]
  })
  const named = [...new Set(inFile.flatMap(({ keys = [] }) => keys))]
  refuseKeysThatLookAlike(named, (key) => happened[inFile.findIndex(({ keys = [] }) => keys.includes(key))])
  // The initial state of a model with transactions names its keys itself.
  const earlierKeying = keying === 'none' || shipped.severalKeys !== undefined ? 'none' : 'field'
  if (initial !== undefined && shipped.severalKeys !== undefined && inFile.some(({ keys }) => keys === undefined))
    throw new MalformedHistory(
      undefined,
      `the first state of ${shipped.name} names keys, but the operations have none; give each a key`,
    )
  const earlier = earlierOperations(shipped, initial, earlierKeying === 'none' ? undefined : named, named)
  const paired = [...earlier, ...happened]
  const translations = [
    ...earlier.flatMap((operation) => translate(operation, earlierKeying, shipped) ?? []),
    ...inFile,
  ]
  const whole = shipped.severalKeys === 'whole' && translations.some(({ keys = [] }) => keys.length !== 1)
  const operations = translations.map(({ operation, keys }) => {
    const key = whole ? undefined : keys?.[0]
    return key === undefined ? operation : { ...operation, input: { ...operation.input, key } }
  })
  const keys = [...new Set(operations.flatMap(({ input }) => (input.key === undefined ? [] : [input.key])))]
  const model = keys.length === 0 ? shipped.model : { ...shipped.model, split: ({ key }: Asked) => key ?? '' }
  return {
    model,
    operations,
    invocations: paired.map(({ invocation }) => invocation),
    completions: paired.map(({ completion }) => completion),
    keys,
    earlier: earlier.length,
    notDone: recorded.failed.length + recorded.operations.length - happened.length,
    failed: failedOf(recorded, keying, shipped),
    isByTime: recorded.isByTime,
    lacksRealTime: recorded.lacksRealTime === true,
    ...certainOf(paired, operations),
  }
}

function certainOf(
  paired: readonly PairedOperation[],
  operations: readonly Operation<Asked, unknown>[],
): Pick<ReadHistory, 'certain'> {
  if (paired.every(({ sure }) => sure === undefined)) return {}
  const cut = paired.find(({ completion }) => completion?.mayBeCut === true)?.completion
  const isDrained = paired.some(({ completion, sure }) => completion?.f === 'drain' && sure !== undefined)
  return {
    certain: {
      operations: operations.map((operation, at) => {
        const { sure } = paired[at] as PairedOperation
        if (sure === undefined) return operation
        const { input, output } = operation
        return sure.return === undefined
          ? { input, call: sure.call }
          : { input, output, call: sure.call, return: sure.return }
      }),
      doubt:
        cut === undefined
          ? `whether it is a violation depends on ${isDrained ? 'when a drain took each of its values' : 'the order of events that have the same time'}`
          : `whether it is a violation depends on ${excerpt(cut.value)} in line ${cut.line}, which has no line end, ` +
            'so the rest of the value may be missing; if it is whole, add the line end',
    },
  }
}

/**
 * Rejects keys such as 1 and "1". They may be one object written by two tools, or two objects, and either guess may be
 * wrong.
 */
function refuseKeysThatLookAlike(
  keys: readonly (string | number)[],
  operationOn: (key: string | number) => PairedOperation | undefined,
): void {
  const known = new Map<string, string | number>()
  for (const key of keys) {
    const text = plainDigits(key)
    const other = known.get(text)
    const [first, second] = other === undefined ? [] : [operationOn(other), operationOn(key)]
    if (other !== undefined && first !== undefined && second !== undefined)
      throw malformed(
        second.invocation,
        `its key is ${withType(key)}, but that of line ${first.invocation.line} is ${withType(other)}; write it in one way`,
      )
    known.set(text, key)
  }
}

/** Translates the failed operations. They constrain nothing, so those that the model cannot read are skipped. */
function failedOf({ failed }: PairedOperations, keying: Keying, shipped: ShippedModel): ReadHistory['failed'] {
  return failed.flatMap((operation) => {
    try {
      const translation = translate(operation, keying, shipped)
      if (translation === undefined) return []
      const { operation: asked, keys } = translation
      const key = keys?.length === 1 ? keys[0] : undefined
      const input = key === undefined ? asked.input : { ...asked.input, key }
      return [{ input, invocation: operation.invocation, call: operation.call }]
    } catch (error) {
      if (error instanceof MalformedHistory) return []
      throw error
    }
  })
}

function keyingOf(paired: readonly PairedOperation[], shipped: ShippedModel): Keying {
  const first = paired[0]
  if (first === undefined) return 'none'
  const { key } = first.invocation
  const isTransaction = ({ invocation }: PairedOperation) => invocation.f === 'txn'
  if (shipped.severalKeys !== undefined && paired.some(isTransaction)) {
    const plain = paired.find((each) => !isTransaction(each) && Object.hasOwn(shipped.functions, each.invocation.f))
    if (plain !== undefined)
      throw malformed(
        plain.invocation,
        `a plain ${plain.invocation.f} among transactions; write it as a txn of one step`,
      )
    if (key === undefined) return 'none'
    throw malformed(first.invocation, 'a transaction names its keys itself; it has none beside it')
  }
  if (key !== undefined) return 'field'
  const shapes = shapeOf(first.invocation, shipped)
  const inner = tupleOf(first.asked)
  if (inner === undefined || fits(shapes, first.asked, first.answered)) return 'none'
  const answered = first.answered === undefined ? undefined : tupleOf(first.answered)
  return fits(shapes, inner.value, answered?.value) ? 'tuple' : 'none'
}

type Shapes = ShippedModel['functions'][string]

/**
 * Returns true if `asked` is a valid invocation value for this function. An invocation may also repeat its completion's
 * value, as in `:invoke :read 2`, if that is a valid result and not a mere acknowledgement.
 */
function fits(shapes: Shapes, asked: Value, answered: Value | undefined): boolean {
  if (shapes.asked.fits(asked)) return true
  return (
    answered !== undefined &&
    saysMore(shapes.answered) &&
    shapes.asked.fits(questionOf(shapes, asked, answered)) &&
    shapes.answered.fits(answered)
  )
}

/**
 * Returns true if an `ok` completion of this type must carry a result, as that of a read does. It is false where any
 * value is accepted, as for a write.
 */
function saysMore(answered: Shape): boolean {
  return answered !== acknowledged && answered !== anything
}

/**
 * Removes the answer from an invocation. Histories that Knossos has completed repeat it there: `{:type :invoke, :f
 * :read, :value 2}`.
 */
function questionOf(shapes: Shapes, asked: Value, answered: Value | undefined): Value {
  return shapes.asked === nothing && (answered === undefined || isEqual(asked, answered)) ? null : asked
}

/** Translates one operation for the model. Returns undefined if its answer says that nothing happened. */
function translate(operation: PairedOperation, keying: Keying, shipped: ShippedModel): Translation | undefined {
  const { invocation, completion, call } = operation
  const { f, process } = invocation
  const { asked: given, answered, key } = located(operation, keying)
  const shapes = shapeOf(invocation, shipped)
  const asked = questionOf(shapes, given, answered)
  if (!shapes.asked.fits(asked))
    throw malformed(invocation, `a ${f} of ${excerpt(asked)}, not of ${shapes.asked.says}${longNumber(asked)}`)
  if (completion?.hasNoValue === true && saysMore(shapes.answered))
    throw malformed(completion, `an ok ${f} without a value; write null (nil in EDN) if nothing was there`)
  if (answered !== undefined && !shapes.answered.fits(answered))
    throw malformed(
      completion ?? invocation,
      `an ok ${f} with ${excerpt(answered)}, not ${shapes.answered.says}${longNumber(answered)}`,
    )
  const translated = (shipped.translate ?? plainly)({ f, asked, answered: answer(answered, shapes), process })
  if ('problem' in translated) throw malformed(completion ?? invocation, `${f}: ${translated.problem}`)
  if ('refused' in translated) return undefined
  const { input, output, keys = key === undefined ? undefined : [key] } = translated
  if (shipped.severalKeys === 'refused' && f === 'txn' && keys?.length !== 1)
    throw malformed(
      invocation,
      `a transaction on ${keys?.length ?? 0} keys: ${shipped.name} is judged key by key, and a transaction is never split`,
    )
  const returned = operation.return === undefined ? {} : { output, return: operation.return }
  return { operation: { input, call, ...returned }, ...(keys === undefined ? {} : { keys }) }
}

/**
 * Returns a hint for an error message if the value holds a number that is too large or precise for a double, and was
 * therefore read as text.
 */
function longNumber(value: Value): string {
  const found = JSON.stringify(value)
    .match(/[-\w.]{16,}/g)
    ?.find((word) => plainDigits(word) !== word)
  return found === undefined ? '' : `: ${plainDigits(found)} is too large or too precise for this model`
}

/**
 * Returns null in place of a completion's value if it only acknowledges the operation, as that of a write does. Equal
 * operations then look equal to the search.
 */
function answer(answered: Value | undefined, shapes: { readonly answered: Shape }): Value | undefined {
  return answered !== undefined && shapes.answered === acknowledged ? null : answered
}

function located({ invocation, completion, asked, answered }: PairedOperation, keying: Keying): Located {
  const { key } = invocation
  if (keying === 'field') {
    if (key === undefined) throw malformed(invocation, 'it has no key, though the operations before it have one')
    return { asked, answered, key }
  }
  if (key !== undefined) throw malformed(invocation, 'it has a key, though the operations before it have none')
  if (keying === 'none') return { asked, answered }
  const outer = tupleOf(asked)
  if (outer === undefined) throw malformed(invocation, `its value is not [key, value]: ${excerpt(asked)}`)
  if (answered === undefined) return { asked: outer.value, answered, key: outer.key }
  const reply = tupleOf(answered)
  if (reply?.key !== outer.key)
    throw malformed(completion ?? invocation, `its value is not [${outer.key}, value]: ${excerpt(answered)}`)
  return { asked: outer.value, answered: reply.value, key: outer.key }
}

function tupleOf(value: Value): { readonly key: string | number; readonly value: Value } | undefined {
  if (!Array.isArray(value) || value.length !== 2) return undefined
  const [key, inner = null] = value as readonly Value[]
  return isName(key) ? { key, value: inner } : undefined
}

function shapeOf(invocation: RecordedEvent, { name, functions }: ShippedModel): Shapes {
  const { f } = invocation
  const shapes = Object.hasOwn(functions, f) ? functions[f] : undefined
  if (shapes !== undefined) return shapes
  const known = Object.keys(functions).join(', ')
  throw malformed(invocation, `the model ${name} knows no function '${f}' (${known})`)
}
