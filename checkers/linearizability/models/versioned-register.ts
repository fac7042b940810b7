/**
 * Adapts `versioned-register` to histories of the register workload, whose value shapes
 * harness/workloads/register-schema.ts defines. The shapes are validated again here, since a stored history may come
 * from anywhere. A register's value may be any scalar.
 */
import { type RegisterInput, type VersionedOutput, versionedRegister } from 'porcupine-ts'
import type { Json } from '../../../harness/core/json.ts'
import { isScalar, problem, type RegisterEffect, type RegisterModel, type Translation } from '../history-model.ts'
import { registerInput } from './register-input.ts'

export const versionedRegisterModel: RegisterModel = {
  name: versionedRegister.name,
  summary: 'one value with a growing revision: read, write, compare-and-set',
  model: versionedRegister,
  translate,
  effect: (input: RegisterInput, output) => effect(input, output as VersionedOutput | undefined),
}

function translate(f: string, invoked: Json, completed: Json | undefined): Translation {
  const input = registerInput(f, invoked)
  if (typeof input === 'string') return problem(input)
  if (completed === undefined) return { type: 'operation', input }
  if (!isOkValue(input.f, completed)) return problem(`an ok ${f} of ${JSON.stringify(completed)}`)
  // A reply that does not repeat the written value is rejected as malformed, since that is a bug of the client.
  if (input.f === 'write' && Array.isArray(completed) && completed[1] !== input.value)
    return problem(`a write of ${input.value} that was answered with ${JSON.stringify(completed)}`)
  return { type: 'operation', input, output: completed }
}

function isOkValue(f: RegisterInput['f'], completed: Json): boolean {
  if (f !== 'cas') return isVersioned(completed)
  if (typeof completed !== 'object' || completed === null || !('applied' in completed)) return false
  return completed['applied'] === true
    ? isRevision(completed['revision']) && completed['revision'] > 0
    : completed['applied'] === false && isVersioned(completed['seen'])
}

/** Accepts [revision, value], or [0, null] for a register that was never written. */
function isVersioned(json: Json | undefined): boolean {
  if (!Array.isArray(json) || json.length !== 2) return false
  const [revision, value] = json as readonly Json[]
  return isRevision(revision) && (revision === 0 ? value === null : isScalar(value))
}

function isRevision(json: Json | undefined): json is number {
  return typeof json === 'number' && Number.isInteger(json) && json >= 0
}

function effect(input: RegisterInput, output: VersionedOutput | undefined): RegisterEffect {
  const seen = output === undefined ? undefined : versionIn(output)
  switch (input.f) {
    case 'read':
      return seen === undefined ? {} : { observes: seen }
    case 'write':
      return { writes: { ...seen, value: input.value } }
    case 'cas': {
      const [from, to] = input.value
      if (seen !== undefined) return { observes: seen }
      const revision = output !== undefined && 'revision' in output ? { revision: output.revision } : {}
      return { writes: { value: to, ...revision }, observes: { value: from } }
    }
  }
}

/**
 * Returns the revision and value that the output reports. An applied compare-and-set reports no value, and gives
 * undefined.
 */
function versionIn(output: VersionedOutput) {
  if (!('applied' in output)) return { revision: output[0], value: output[1] }
  return output.applied ? undefined : { revision: output.seen[0], value: output.seen[1] }
}
