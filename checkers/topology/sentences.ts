/** Words what is wrong with an object. */
import { listed } from '../../harness/core/listed.ts'
import { isReplaced, missingIn, type WrongObject } from '../../harness/core/topology.ts'
import type { ObjectAnswer, ObjectHistory } from './object-history.ts'

export type Wrong = WrongObject<ObjectAnswer> & { readonly object: ObjectHistory }

/** `content` is the message or the binding that the sentence names. */
type Worded = { readonly sentence: string; readonly content?: number | undefined }

export function whatIsWrong({ name, wrong, object }: Wrong): Worded {
  const { life, lastChange } = object
  const subject = `the ${life.kind} '${object.key}'`
  const late = `when the final reads had lasted ${Math.floor(Math.min(...wrong.map(({ sinceNs }) => sinceNs)) / 1e9)} s`
  if (name === 'lost-object') return whatIsLost(object, wrong, subject, late)
  if (name === 'garbage-read')
    return { sentence: `through ${nodesOf(wrong)}, ${subject} has a message whose bytes no client can have sent` }
  if (name === 'former-contents') {
    const content = wrong.flatMap(({ contents = [] }) => contents).find((each) => life.former.includes(each))
    const through = nodesOf(wrong.filter(({ contents }) => contents?.includes(content as number)))
    const has = `through ${through} it still has the ${life.keeps ?? 'message'} ${content} from its former life`
    return { sentence: `${subject} was deleted and created again, but ${has}`, content }
  }
  if (name === 'deleted-object-returned') {
    const before = lastChange === undefined ? 'its creation had failed' : 'its deletion was acknowledged'
    return { sentence: `${subject} existed on ${nodesOf(wrong)} ${late}, although ${before}` }
  }
  if (name === 'abandoned-object') {
    const gone = life.isReleased ? 'had released it' : 'had lost its connection'
    return { sentence: `${subject} existed on ${nodesOf(wrong)} ${late}, although its owner ${gone}` }
  }
  const byState = Map.groupBy(wrong, ({ exists, id }) =>
    exists ? `existed${id ? ` with the id ${id}` : ''}` : 'was missing',
  )
  const states = [...byState].map(([state, same]) => `${state} on ${nodesOf(same)}`)
  return { sentence: `${late}, ${subject} ${states.join(', but ')}` }
}

/** The nodes may lack different things, so the sentence names only those that agree with the first. */
function whatIsLost({ life }: ObjectHistory, wrong: readonly ObjectAnswer[], subject: string, late: string): Worded {
  const [first] = wrong as [ObjectAnswer]
  const where = (isAlike: (answer: ObjectAnswer) => boolean) => `on ${nodesOf(wrong.filter(isAlike))} ${late}`
  if (!first.exists) {
    const owner = life.isOwned ? ", and its owner's connection and consumer were still open" : ''
    const missing = `${subject} was missing ${where(({ exists }) => !exists)}`
    return { sentence: `${missing}, although its creation was acknowledged${owner}` }
  }
  if (isReplaced(life, first)) {
    const other = `${subject} had the id ${first.id} ${where(({ id }) => id === first.id)}`
    return { sentence: `${other}, although its last creation was acknowledged with the id ${life.id}` }
  }
  const content = missingIn(life, first)
  const lacking = where((answer) => answer.exists && missingIn(life, answer) === content)
  return { sentence: `${subject} lacked its acknowledged ${life.keeps} ${content} ${lacking}`, content }
}

function nodesOf(answers: readonly ObjectAnswer[]): string {
  return listed(answers.map(({ node }) => node).sort())
}
