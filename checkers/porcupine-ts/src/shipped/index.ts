/** The registry of the models that the package ships, under the names that `--model` accepts. */
import { COLLECTIONS } from './collections.ts'
import { LOCKS, semaphoreOf } from './locks.ts'
import { REGISTERS } from './registers.ts'
import type { ShippedModel } from './shipped-model.ts'
import { TRANSACTIONS } from './transactions.ts'

const FIXED: readonly ShippedModel[] = [...REGISTERS, ...TRANSACTIONS, ...LOCKS, ...COLLECTIONS]

const SEMAPHORE = { name: 'semaphore:N', summary: 'N permits, such as semaphore:2: acquire n, release n' }

/** The name and a one-line summary of every shipped model, for help texts. */
export const SHIPPED_MODELS: readonly { readonly name: string; readonly summary: string }[] = [
  ...FIXED.map(({ name, summary }) => ({ name, summary })),
  SEMAPHORE,
]

/**
 * Looks up a model by name, and returns undefined if there is none. A semaphore's name ends with its number of permits:
 * `semaphore:2`.
 */
export function shippedModel(name: string): ShippedModel | undefined {
  const permits = /^semaphore:([1-9]\d{0,8})$/.exec(name)?.[1]
  return permits === undefined ? FIXED.find((shipped) => shipped.name === name) : semaphoreOf(Number(permits))
}
