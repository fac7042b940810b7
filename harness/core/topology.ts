/**
 * Objects that come and go, such as topics, queues and bindings. The `key` of an operation is an object's name. The workload changes a name
 * with one request at a time, and never again after an unknown outcome, so each name is a register whose state needs no search.
 */
import type { CompletionType } from './history/op.ts'
import type { Json } from './json.ts'
import { UNREADABLE } from './unreadable.ts'

export const MAKE_OBJECT = 'make-object'
/** Leaves something in the object: a message, or for an exchange a binding. */
export const USE_OBJECT = 'use-object'
export const REMOVE_OBJECT = 'remove-object'
/** The owner lets go of its object, which the system must then remove. */
export const RELEASE_OBJECT = 'release-object'
/** Asks the client's node for the object. If it exists, the read succeeds only if the object works through that node. */
export const READ_OBJECT = 'read-object'

/** A node may take this long to learn of a change. Kafka documents "several seconds", and RabbitMQ only that its nodes catch up. */
export const METADATA_DELAY_NS = 20e9

export type ObjectKind = {
  /** The system's word, such as 'topic'. */
  readonly kind: string
  /** The object may vanish with the connection that made it, so only that owner can tell whether it must exist. */
  readonly isOwned?: true
  /** If the object must keep its contents, this is the word for one of them, such as 'binding'. A queue's messages are not checked. */
  readonly keeps?: string
  /** A node that lags may put a use into a former life of the object, so only the first life must keep its contents. */
  readonly mayUseFormerLife?: true
}

export type ObjectRequest = ObjectKind & {
  /** A number that no other use has. */
  readonly content?: number
  /** A read gets the `former` contents and those that must be `kept`, in case the system cannot list an object's own. */
  readonly former?: readonly number[]
  readonly kept?: readonly number[]
  /** The acknowledgement of a creation has the system's own id for the new object, if there is one. */
  readonly id?: string
}

export type ObjectState = {
  readonly exists: boolean
  /** The system's own id for this life of the object. */
  readonly id?: string
  readonly contents?: readonly number[]
  /** The answer comes from the owner, whose connection and consumer are still open. */
  readonly isOfOwner?: true
  /** True if the object's owner is gone, so that the system must remove the object. If it is absent, an acknowledged release counts as true. */
  readonly isAbandoned?: boolean
}

export type ObjectLife = ObjectKind & {
  readonly expected: 'present' | 'absent' | 'either'
  /** The id that the last acknowledged creation gave. */
  readonly id?: string | undefined
  readonly isReleased?: true
  /** What was acknowledged in this life of the object, and in those before it. */
  readonly contents: readonly number[]
  readonly former: readonly number[]
}

type Completed = { readonly type: CompletionType; readonly f: string; readonly value: Json }

/** Returns what is known of a name after this completion, which must not be that of a read. */
export function lifeAfter(before: ObjectLife | undefined, { type, f, value }: Completed): ObjectLife {
  const { content, id, former: _, kept: __, ...kind } = value as ObjectRequest
  const life = before ?? { ...kind, expected: 'absent', contents: [], former: [] }
  if (f === USE_OBJECT) return type === 'ok' ? { ...life, contents: [...life.contents, content as number] } : life
  if (type === 'fail') return life
  if (type === 'info' || life.expected === 'either') return { ...life, expected: 'either' }
  if (f === RELEASE_OBJECT) return { ...life, expected: 'either', isReleased: true }
  if (f === MAKE_OBJECT) return { ...life, expected: 'present', id }
  const { keeps: _keeps, ...forgetful } = life
  const former = [...life.former, ...life.contents]
  return { ...(life.mayUseFormerLife ? forgetful : life), expected: 'absent', contents: [], former }
}

export type WrongObject<Answer> = {
  readonly name:
    | 'lost-object'
    | 'deleted-object-returned'
    | 'abandoned-object'
    | 'garbage-read'
    | 'former-contents'
    | 'objects-differ'
  /** The answers that show it. */
  readonly wrong: readonly Answer[]
}

/** Returns true if the name belongs to another object than the one whose creation was acknowledged. */
export function isReplaced(life: ObjectLife, { id }: ObjectState): boolean {
  return life.id !== undefined && id !== undefined && id !== life.id
}

/** Returns an acknowledged content that the object should have kept, and lacks. */
export function missingIn(life: ObjectLife, { contents = [] }: ObjectState): number | undefined {
  return life.keeps === undefined ? undefined : life.contents.find((each) => !contents.includes(each))
}

/** Compares the nodes' last answers on one name with its life, and with each other. */
export function wrongObject<Answer extends ObjectState>(
  life: ObjectLife,
  answers: readonly Answer[],
): WrongObject<Answer> | undefined {
  const { expected, isOwned, isReleased, former } = life
  const isWhole = (answer: Answer) =>
    answer.exists && !isReplaced(life, answer) && missingIn(life, answer) === undefined
  const isLost = (answer: Answer) => expected === 'present' && !isWhole(answer) && (!isOwned || answer.isOfOwner)
  const states = new Set(answers.map(({ exists, id }) => `${exists} ${id}`))
  const all: readonly WrongObject<Answer>[] = [
    { name: 'lost-object', wrong: answers.filter(isLost) },
    { name: 'deleted-object-returned', wrong: answers.filter(({ exists }) => exists && expected === 'absent') },
    {
      name: 'abandoned-object',
      wrong: answers.filter(({ exists, isAbandoned = isReleased }) => exists && isAbandoned),
    },
    { name: 'garbage-read', wrong: answers.filter(({ contents }) => contents?.includes(UNREADABLE)) },
    {
      name: 'former-contents',
      wrong: answers.filter(({ contents }) => contents?.some((each) => former.includes(each))),
    },
    { name: 'objects-differ', wrong: states.size > 1 ? answers : [] },
  ]
  return all.find(({ wrong }) => wrong.length > 0)
}
