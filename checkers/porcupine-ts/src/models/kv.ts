/**
 * Models one key of a store of strings, initially '', as in Porcupine's kv histories. Each key is a separate part.
 *
 * | f      | input value | output     |
 * |--------|-------------|------------|
 * | get    | null        | the string |
 * | put    | the string  | anything   |
 * | append | the string  | anything   |
 */
import type { Contents } from '../contents.ts'
import { decideKv } from '../deciders/kv.ts'
import { type Deed, ILLEGAL, type Model } from '../model.ts'

export type KvInput =
  | { readonly f: 'get'; readonly value: null }
  | { readonly f: 'put' | 'append'; readonly value: string }

/** The output of a get is the string that it saw. The output of a put or append is ignored. */
export type KvOutput = string | null

const contents: Contents<string, KvInput, KvOutput> = {
  model: () => kv,
  kind: 'join',
  put: ({ value }) => value,
  seen: ({ f }, output) => (f === 'get' && output !== '' ? output : null),
}

export const kv: Model<string, KvInput, KvOutput> = {
  name: 'kv',
  init: '',
  step(state, input, output) {
    switch (input.f) {
      case 'get':
        return output === undefined || output === state ? state : ILLEGAL
      case 'put':
        return input.value
      case 'append':
        return state + input.value
    }
  },
  isReadOnly: (input) => input.f === 'get',
  kind: ({ f, value }, output) => (f !== 'get' ? [f, value] : typeof output === 'string' ? [f, output] : undefined),
  viable,
  enables,
  contents,
  decide: decideKv,
  describe: (input, output) => {
    if (input.f === 'get') return `get -> ${output === undefined ? '?' : JSON.stringify(output)}`
    return `${input.f} ${JSON.stringify(input.value)}${output === undefined ? ' -> ?' : ''}`
  },
  describeState: (state) => JSON.stringify(state),
}

/**
 * Returns false if the remaining operations cannot produce the string that a get saw. A string only grows until the
 * next put. So it must begin with the current state or with the value of a remaining put, and its rest must consist of
 * remaining appends.
 */
function viable(state: string, goal: Deed<KvInput, KvOutput>, others: readonly Deed<KvInput, KvOutput>[]): boolean {
  const seen = goal.output
  if (typeof seen !== 'string' || state === seen) return true
  if (begins(seen, state) && canGrow(seen, state.length, others)) return true
  for (const { input } of others)
    if (input.f === 'put' && begins(seen, input.value) && canGrow(seen, input.value.length, others)) return true
  return false
}

function enables({ input }: Deed<KvInput, KvOutput>, { input: asked, output: seen }: Deed<KvInput, KvOutput>): boolean {
  if (input.f === 'get') return false
  if (asked.f !== 'get' || typeof seen !== 'string') return true
  return input.f === 'put' ? seen === input.value : seen.endsWith(input.value)
}

/**
 * Returns false if the remaining appends cannot build the rest of `seen`. It follows them while only one fits, and
 * returns true as soon as there is a choice.
 */
function canGrow(seen: string, from: number, others: readonly Deed<KvInput, KvOutput>[]): boolean {
  const used: number[] = []
  for (let at = from; at < seen.length; ) {
    let fitting = -1
    for (let i = 0; i < others.length; i++) {
      const { f, value } = (others[i] as Deed<KvInput, KvOutput>).input
      if (f !== 'append' || !seen.startsWith(value, at) || used.includes(i)) continue
      if (value === '' || (fitting !== -1 && others[fitting]?.input.value !== value)) return true
      fitting = i
    }
    if (fitting === -1) return false
    used.push(fitting)
    at += others[fitting]?.input.value?.length ?? 0
  }
  return true
}

/**
 * This does what `startsWith` does, but faster. In V8, `startsWith` costs some nanoseconds per matching character,
 * whereas a slice is compared at once.
 */
function begins(text: string, part: string): boolean {
  return text.slice(0, part.length) === part
}
