/** The proof of a violation names operations by their indices, which appear in its sentence as `(operation 5)`. */
import type { Violation } from './result.ts'

type Proof = NonNullable<Violation['proof']>

/**
 * Returns the proof with each operation index i replaced by `source(i)`, both in its list and in its sentence. This
 * turns indices into a subset of the history into indices into the whole.
 */
export function proofWith({ operations, sentence }: Proof, source: (index: number) => number): Proof {
  return { operations: operations.map(source), sentence: renamed(sentence, (index) => `operation ${source(index)}`) }
}

export function renamed(sentence: string, name: (index: number) => string): string {
  return sentence.replaceAll(/\(operation (\d{1,9})\)/g, (_, index) => `(${name(Number(index))})`)
}
