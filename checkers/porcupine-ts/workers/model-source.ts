/** Describes where a thread finds the model. Functions cannot be sent to a thread, so it imports them itself. */
import type { Model } from '../src/model.ts'
import { shippedModel } from '../src/shipped/index.ts'

/**
 * Either the name of a shipped model, which is split by the `key` of its inputs if `keyed` is true, or a named export
 * of a module. `module` is a URL, such as import.meta.url.
 */
export type ModelSource =
  | { readonly shipped: string; readonly keyed?: boolean }
  | { readonly module: string; readonly name: string }

type AnyModel = Model<unknown, unknown, unknown>

/**
 * Loads the model. The promise rejects with a TypeError if there is no such model, or with the error of a failed
 * import.
 */
export async function modelFrom(source: ModelSource): Promise<AnyModel> {
  if ('shipped' in source) {
    const found = shippedModel(source.shipped)?.model
    if (found === undefined) throw new TypeError(`there is no shipped model '${source.shipped}'`)
    const model = found as unknown as AnyModel
    return source.keyed === true ? { ...model, split: keyOf } : model
  }
  const exported: unknown = (await import(source.module))[source.name]
  if (typeof exported === 'object' && exported !== null && 'step' in exported) return exported as AnyModel
  throw new TypeError(`${source.module} exports no model '${source.name}'`)
}

function keyOf(input: unknown): string | number {
  return (input as { readonly key?: string | number }).key ?? ''
}
