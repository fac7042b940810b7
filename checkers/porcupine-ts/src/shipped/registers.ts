/**
 * Describes how histories record registers. An `ok` compare-and-set was applied, unless its value is false or {
 * applied: false }. In that case it was refused, which shows that the register did not hold `from`.
 */
import { casRegister } from '../models/cas-register.ts'
import { register } from '../models/register.ts'
import { versionedRegister } from '../models/versioned-register.ts'
import { isRecord, isScalar, type Value } from '../value.ts'
import { afterOne, VERSIONED } from './first-states.ts'
import { acknowledged, anything, change, isNatural, nothing, type Shape, scalar, scalarOrNull } from './shapes.ts'
import { plainly, type Recorded, type ShippedModel, type Translated } from './shipped-model.ts'

const versioned: Shape = { says: '[revision, value], or [0, null] before the first write', fits: isVersioned }

const versionedChange: Shape = {
  says: '{ applied: true, revision } or { applied: false, seen: [revision, value] }',
  fits: (value) => {
    if (!isRecord(value)) return false
    const { applied, revision, seen } = value
    return applied === true ? isNatural(revision) && revision > 0 : applied === false && isVersioned(seen)
  },
}

const READ_AND_WRITE = {
  read: { asked: nothing, answered: scalarOrNull },
  write: { asked: scalar, answered: acknowledged },
}

const WRITTEN = afterOne('write', scalar, '0')

export const REGISTERS: readonly ShippedModel[] = [
  {
    name: register.name,
    summary: 'one value: read, write',
    model: register,
    functions: READ_AND_WRITE,
    initial: WRITTEN,
  },
  {
    name: casRegister.name,
    summary: 'one value: read, write, compare-and-set',
    model: casRegister,
    functions: { ...READ_AND_WRITE, cas: { asked: change, answered: anything } },
    translate: applied,
    initial: WRITTEN,
  },
  {
    name: versionedRegister.name,
    summary: 'one value with a growing revision: read, write, compare-and-set',
    model: versionedRegister,
    functions: {
      read: { asked: nothing, answered: versioned },
      write: { asked: scalar, answered: versioned },
      cas: { asked: change, answered: versionedChange },
    },
    translate: ownValue,
    initial: VERSIONED,
  },
]

function applied(recorded: Recorded): Translated {
  const { f, asked, answered } = recorded
  if (f !== 'cas' || answered === undefined) return plainly(recorded)
  const refused = answered === false || (isRecord(answered) && answered['applied'] === false)
  return { input: { f, value: asked }, output: { applied: !refused } }
}

/**
 * Translates an operation, and rejects a write whose reply does not repeat the written value. That is a fault of the
 * client and not of the system.
 */
function ownValue(recorded: Recorded): Translated {
  const { f, asked, answered } = recorded
  if (f === 'write' && Array.isArray(answered) && answered[1] !== asked)
    return { problem: `a write of ${JSON.stringify(asked)} that was answered with ${JSON.stringify(answered)}` }
  return plainly(recorded)
}

function isVersioned(value: Value | undefined): boolean {
  if (!Array.isArray(value) || value.length !== 2) return false
  const [revision, held] = value as readonly Value[]
  return isNatural(revision) && (revision === 0 ? held === null : isScalar(held))
}
