/** Models for the worker threads of the tests to import. */
import { ILLEGAL, type Model } from '../../../checkers/porcupine-ts/src/model.ts'

type Input = { readonly key: string; readonly value: number }

/**
 * In this model every order leads to a different state and the value 0 is never legal, so the search never ends within
 * a test.
 */
export const endless: Model<string, Input, null> = {
  name: 'endless',
  init: '',
  step: (state, { value }) => (value === 0 ? ILLEGAL : `${state} ${value}`),
  split: ({ key }) => key,
  describe: ({ value }) => String(value),
}

/** This model falsely claims that the operations on the key `false` are read-only. */
export const lying: Model<number, Input, null> = {
  name: 'lying',
  init: 0,
  step: (state, { value }) => state + value,
  isReadOnly: ({ key }) => key === 'false',
  split: ({ key }) => key,
  describe: ({ value }) => `add ${value}`,
}
