/** Checks the sentences about registers and sets against the history. */
import { claim, timesIn } from './grammar.ts'

/** Returns what a register operation's answer shows: the value that it `wrote` or `saw`, and that value's revision. */
function answerOf({ f, value, result, outcome }) {
  if (outcome !== 'ok' || !['read', 'write', 'cas'].includes(f)) return {}
  if (f === 'write') return { wrote: value, revision: result[0] }
  if (f === 'cas' && result.applied) return { wrote: value[1], replaced: value[0], revision: result.revision }
  const [revision, saw] = f === 'read' ? result : result.seen
  return { saw, revision }
}

const shown = ({ wrote, saw }) => wrote ?? saw
const tries = ({ f, value }, wanted) => (f === 'write' ? value : f === 'cas' ? value[1] : undefined) === wanted
const mayWrite = (op, value) => tries(op, value) && (op.outcome === 'info' || op.wrote !== undefined)
const NOUN = { read: 'read', 'compare-and-set': 'cas' }

function ofKey({ operations }, key) {
  return operations.filter((op) => op.key === key).map((op) => ({ ...op, ...answerOf(op) }))
}

/** Finds the operation that a text such as 'process 4 on n2 (1.203 s to 1.215 s)' means. */
function who(operations, text) {
  const [, process, node] = /^process (\d+) .*(?:on|calling) (n\d+) /.exec(text)
  const [start, end] = timesIn(text)
  return operations.filter(
    (op) =>
      op.process === Number(process) &&
      op.node === node &&
      start.is(op.start) &&
      (end?.is(op.end) ?? op.outcome !== 'ok'),
  )
}

/** Like `who`, for a text that also says what the operation did. */
function doer(operations, text) {
  const did = (op) => {
    const at = op.revision === undefined ? '' : ` at revision ${op.revision}`
    if (op.f === 'read') return `read ${op.saw ?? 'nothing'}${at}`
    if (op.f === 'write') return `wrote ${op.value}${at}`
    if (op.saw === undefined) return `changed ${op.value[0]} to ${op.value[1]}${at} by compare-and-set`
    return `was refused the compare-and-set of ${op.value[0]} to ${op.value[1]} and saw ${op.saw ?? 'nothing'}${at}`
  }
  return who(operations, text).find((op) => text.includes(` ${did(op)} on `))
}

function contradiction(run, key, [noun, value, revision, answered], [laterNoun, began, got, old, oldRevision, node]) {
  const all = ofKey(run, key)
  const firsts = all.filter((op) => answered.is(op.end) && (noun ? op.f === NOUN[noun] && op.saw : op.wrote) === value)
  const laters = all.filter(
    (op) => op.f === NOUN[laterNoun] && (began ?? answered).is(op.start) && op.node === node && op.saw === old,
  )
  const wasThereBefore = ({ call }) => old === null || all.some((op) => op.call < call && tries(op, old))
  return firsts.some((first) =>
    laters.some(
      (later) =>
        // The printed times must show the order too.
        (began === undefined ? first.end === later.start : answered.to < began.to) &&
        first.done < later.call &&
        later.revision < first.revision &&
        (got === 'got' || wasThereBefore(first)) &&
        // A value that looks newer needs the revisions.
        (revision === undefined ? old < value : first.revision === revision && later.revision === oldRevision),
    ),
  )
}

/** Returns the operations that show the value, and that ended after the first read of the example's witness that lacks it began. */
function showingLater(run, value) {
  const all = ofKey(run, run.lead.key)
  const has = (op) => [op.saw, op.replaced].includes(value) || (op.f === 'read-list' && op.result?.[1].includes(value))
  const write = all.find((op) => op.outcome === 'ok' && (op.value === value || op.wrote === value))
  const missing = all.find((op) => run.witnesses.includes(op.call) && op.call > write.done && !has(op))
  return all.filter((op) => op.done > missing.call && has(op))
}

const LATER =
  'A {read|compare-and-set} that began [at {time}][right after that] {still got|got} {value}[ (revision {int})] from {node}'
const MISSED =
  "key '{word}': revision {int} was acknowledged to {who}, but {who}, which began after that, {made|saw} revision {int}[ (the last of {int} that missed it)]; "
const IGNORED =
  "key '{word}': a write by {who} was acknowledged at revision {int}. A later write by {who} got revision {int}, not a higher one[ (the last of {int} that missed it)]. "

const ignored = (run, [key, writer, revision, misser, older, count], isRestTrue) =>
  missed(run, [key, revision, writer, misser, 'made', older, count], isRestTrue)

/** Tests the first part of `MISSED`, and passes the write and the reads that began after the miss to `isRestTrue`. */
function missed(run, [key, revision, writer, misser, verb, older, count = 1], isRestTrue) {
  const all = ofKey(run, key)
  const write = who(all, writer).find((op) => op.wrote !== undefined && op.revision === revision)
  const last = who(all, misser).find((op) => op.revision === older && (op.wrote !== undefined) === (verb === 'made'))
  if (write === undefined || last === undefined) return false
  const misses = (op) =>
    op.call > write.done && (op.wrote === undefined ? op.revision < revision : op.revision <= revision)
  // An operation that has missed several writes counts for the newest of them.
  const isNewest = (op) =>
    !all.some((other) => other.wrote !== undefined && other.done < op.call && other.revision > revision)
  const missers = all.filter((op) => misses(op) && isNewest(op))
  const reads = all.filter((op) => op.call > last.call && op.saw !== undefined)
  const sawIt = reads.filter((op) => op.saw === write.wrote && op.revision === revision)
  return missers.at(-1) === last && missers.length === count && isRestTrue({ revision, reads, sawIt })
}

const REGISTER_CLAIMS = [
  claim(
    `Key {word}: the write of {value}[ (revision {int})] was acknowledged at {time}. ${LATER}`,
    (run, key, ...parts) => contradiction(run, key, [undefined, ...parts.slice(0, 3)], parts.slice(3)),
  ),
  claim(
    `Key {word}: a {read|compare-and-set} returned {value}[ (revision {int})] by {time}. ${LATER}`,
    (run, key, ...parts) => contradiction(run, key, parts.slice(0, 4), parts.slice(4)),
  ),
  claim('No later answer shows {value}', (run, value) => showingLater(run, value).length === 0),
  claim('Later, {nodes} returned {value}', (run, nodes, value) =>
    nodes.every((node) => showingLater(run, value).some((op) => op.node === node)),
  ),
  claim(
    "key '{word}': {deed}, although {deed} before that began; it should have seen {value} at revision {int} or later",
    (run, key, lateText, earlyText, value, revision) => {
      const [late, early] = [lateText, earlyText].map((text) => doer(ofKey(run, key), text))
      return (
        early?.done < late?.call && shown(early) === value && early.revision === revision && late.revision < revision
      )
    },
  ),
  claim(
    "key '{word}': {deed}, although {deed} {before that began|as well} and {value} was written only once, by {who}",
    (run, key, lateText, otherText, when, value, writer) => {
      const all = ofKey(run, key)
      const [late, other] = [lateText, otherText].map((text) => doer(all, text))
      const writers = all.filter((op) => mayWrite(op, value))
      const isRival = when === 'as well' ? other?.replaced === value && other !== late : other?.done < late?.call
      return late?.replaced === value && isRival && writers.length === 1 && who(writers, writer).length === 1
    },
  ),
  claim("key '{word}': {deed}, but nothing ever wrote {value}", (run, key, text, value) => {
    const all = ofKey(run, key)
    const reader = doer(all, text)
    return [reader?.saw, reader?.replaced].includes(value) && !all.some((op) => mayWrite(op, value))
  }),
  claim("key '{word}': {deed}, but every compare-and-set to {value} was refused", (run, key, text, value) => {
    const all = ofKey(run, key)
    const reader = doer(all, text)
    const isTried = all.some((op) => tries(op, value))
    return [reader?.saw, reader?.replaced].includes(value) && isTried && !all.some((op) => mayWrite(op, value))
  }),
  claim(
    "key '{word}': {deed}, but the operations that would have written {value} all failed",
    (run, key, text, value) => {
      const all = ofKey(run, key)
      const [reader, writers] = [doer(all, text), all.filter((op) => tries(op, value))]
      return (
        [reader?.saw, reader?.replaced].includes(value) &&
        writers.length > 0 &&
        !writers.some((op) => mayWrite(op, value))
      )
    },
  ),
  // That no order exists is the verdict itself, which the recheck of linearizability tests.
  claim(
    "key '{word}': no order of these {int} operations explains that {deed}; the longest order of what came before ends with {value}[ at revision {int}]",
    (run, key, count, text, value, revision) => {
      const all = ofKey(run, key)
      const { ops } = run.anomalies.find((anomaly) => anomaly.key === key && anomaly.name === 'nonlinearizable')
      const isRevision = (op) => revision === undefined || op.outcome === 'info' || op.revision === revision
      return (
        doer(all, text) !== undefined &&
        all.filter(({ call }) => ops.includes(call)).length === count &&
        (value === null || all.some((op) => mayWrite(op, value) && isRevision(op)))
      )
    },
  ),
  claim(`${IGNORED}[Nothing that began after it][Yet {who} still] saw the first write`, (run, ...parts) =>
    ignored(run, parts, ({ sawIt }) => (parts[6] === undefined ? sawIt.length === 0 : who(sawIt, parts[6]).length > 0)),
  ),
  claim(`${MISSED}nothing that began later saw it or a later one`, (run, ...parts) =>
    missed(run, parts, ({ revision, reads }) => reads.every((op) => op.revision < revision)),
  ),
  claim(`${MISSED}revision {int} was seen later by {who}`, (run, ...parts) =>
    missed(run, parts, ({ revision, sawIt }) => parts[7] === revision && who(sawIt, parts[8]).length > 0),
  ),
  claim(`${MISSED}nothing that began later saw that write, but {who} saw another at revision {int}`, (run, ...parts) =>
    missed(
      run,
      parts,
      ({ reads, sawIt }) => sawIt.length === 0 && who(reads, parts[7]).some((op) => op.revision === parts[8]),
    ),
  ),
]

function setOf({ operations }, key) {
  const all = operations.filter((op) => op.key === key)
  return { all, reads: all.filter(({ f, outcome }) => f === 'read-list' && outcome === 'ok') }
}

const SET_CLAIMS = [
  claim(
    "{the set|set}[ '{word}']: {int} was {added|read} by {who}, but {int} {read|reads} that began after that did not show it, " +
      'the last by {who}; [no read that began later did][it was shown again to {who}]',
    (run, _, key, element, how, first, count, __, last, again) => {
      const { all, reads } = setOf(run, key)
      const [known] = who(all, first).filter((op) =>
        how === 'added'
          ? op.f === 'append' && op.outcome === 'ok' && op.value === element
          : op.result[1].includes(element),
      )
      const missers = reads.filter((op) => op.call > known?.done && !op.result[1].includes(element))
      const after = reads.filter((op) => op.call > missers.at(-1)?.call)
      const isRestTrue = again === undefined ? after.length === 0 : who(after, again).length > 0
      return missers.length === count && who(missers.slice(-1), last).length === 1 && isRestTrue
    },
  ),
  claim(
    "{the set|set}[ '{word}']: {who} read {int} {int} times, more often than it was added",
    (run, _, key, reader, element, times) => {
      const { all, reads } = setOf(run, key)
      const adds = all.filter((op) => op.f === 'append' && op.value === element && op.outcome !== 'fail')
      return (
        adds.length < times &&
        who(reads, reader).some((op) => op.result[1].filter((each) => each === element).length === times)
      )
    },
  ),
]

export const CLIENT_CLAIMS = [...REGISTER_CLAIMS, ...SET_CLAIMS]
