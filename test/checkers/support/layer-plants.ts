/**
 * Errors that tests plant in the deciders for objects whose answers reveal the order of operations: logs, fenced locks
 * and sets.
 */
import { type DeciderPlant, plantIn } from './decider-plants.ts'

const log = (file: string, name: string, from: string, to: string) => plantIn('append-log', file, name, from, to)
const fence = (name: string, from: string, to: string) => plantIn('fenced-mutex', 'fenced-mutex', name, from, to)
const set = (file: string, name: string, from: string, to: string) => plantIn('set', file, name, from, to)

export const LAYER_PLANTS: readonly DeciderPlant[] = [
  log(
    'layers',
    'layers need not keep real time',
    '(end[operation] as number) < since',
    '(end[operation] as number) < -1',
  ),
  log('layers', 'layers that touch clash', '(end[operation] as number) < since', '(end[operation] as number) <= since'),
  log('layers', 'moments are calls', 'Math.max(call[operation] as number, since)', 'call[operation] as number'),
  log(
    'layers',
    'only the layer below counts',
    'let layer = 1; layer <= this.#count; layer++',
    'let layer = 1; layer <= 1; layer++',
  ),
  log(
    'layers',
    'of equal moments the later layer is first',
    '(this.#hi[a] as number) - (this.#hi[b] as number) ||',
    '',
  ),
  log('layers', 'the first call counts', '> (call[best] as number)', '< (call[best] as number)'),
  log('append-log', 'an offset may be got twice', 'if (other !== NOBODY) return', 'if (other < NOBODY) return'),
  log(
    'append-log-offsets',
    'an offset may have two values',
    '} else if (this.#values[offset] !== value)',
    '} else if (offset < 0)',
  ),
  log('append-log', 'a read of nothing may come late', '0, 2 * Math.min(from, this.#appends)', '0, 2 * this.#appends'),
  log('append-log', 'a read of nothing is of that length', 'index, 0, 2 * Math.min', 'index, 2 * Math.min'),
  log(
    'append-log',
    'a read is of any length from there',
    '2 * (from + values.length))',
    '2 * from, 2 * this.#appends)',
  ),
  log('append-log', 'values from nowhere', 'if (length > this.#appends)', 'if (length > this.#appends + 1)'),
  log(
    'append-log-offsets',
    'only the next offset is due',
    'if (due === NOBODY || (soonest',
    'if (soonest !== NOBODY || (soonest',
  ),
  log('append-log', 'crashed appends are dropped', 'this.#crashed.push(index)', 'this.#crashed.pop()'),
  log(
    'append-log-offsets',
    'no append is missed',
    'if (this.#append[offset] !== NOBODY) continue',
    'if (offset >= 0) continue',
  ),
  log(
    'append-log-gaps',
    'crashed appends fill at any time',
    '&& (call[append] as number) <= (end[due] as number)',
    '&& due >= 0',
  ),
  log('append-log-gaps', 'the first of a value is taken', 'same.called.pop()', 'same.called.shift()'),
  log('append-log-gaps', 'a crashed append fills many', '!taken.has(append) && ', ''),
  log('append-log-gaps', 'one that names its offset fills any', ' && operations[append]?.output === undefined', ''),
  log('append-log-gaps', 'one that names its offset has any value', '|| gap.value === value', '|| gap.offset >= 0'),
  log(
    'append-log-gaps',
    'one that names its offset is not asked',
    'if (inTime(exact, gap)) fillers',
    'if (gap.offset < 0) fillers',
  ),
  log('append-log-gaps', 'what nobody saw is not filled', 'if (fillers.has(gap.offset)) continue', 'continue'),
  fence('two may have one fence', 'if (before >= 0 && ', 'if (before >= 1e9 && '),
  fence('anything is a fence', "typeof output === 'number' && output > NO_FENCE", 'true'),
  fence(
    'crashed acquires count',
    'if (columns.end[index] === Number.POSITIVE_INFINITY) continue',
    "if (columns.end[index] === Number.POSITIVE_INFINITY && input.f === 'release') continue",
  ),
  fence('releases are left out', 'for (const release of releases) layers.putFrom(release)', ''),
  fence('releases come first', 'layers.putFrom(release)', 'layers.put(release, 0)'),
  fence('fences are in order of call', 'sortedBy(fences)', 'Uint32Array.from(acquires, (_, place) => place)'),
  set(
    'set-history',
    'what nobody added may be seen',
    'if (number === NO_NUMBER) return strange',
    'if (number === NO_NUMBER) continue\n      if (number < NO_NUMBER) return strange',
  ),
  set(
    'numbering',
    'only small integers have numbers',
    'return this.#others.get(value) ?? NO_NUMBER',
    'return NO_NUMBER',
  ),
  set(
    'set-history',
    'one element may be seen twice',
    'if (lastRead[number] === read) return',
    'if (lastRead[number] === -9) return',
  ),
  set(
    'set-lifetimes',
    'crashed adds never happened',
    'else if (Number.isFinite(end[index]) || Number.isFinite(seenBy[element])) adds',
    'else if (Number.isFinite(end[index])) adds',
  ),
  set(
    'set-lifetimes',
    'of two adds and a remove the first count',
    'if (adds.after(add) >= 0 || removes.after(removal) >= 0)',
    'if (add < 0)',
  ),
  set(
    'set-lifetimes',
    'removes called before the add are idle',
    'if ((end[removal] as number) < (call[add] as number)) continue',
    'if ((call[removal] as number) < (call[add] as number)) continue',
  ),
  set(
    'set-lifetimes',
    'removes come after adds',
    'if (!((there[element] as number) < (call[removal] as number)))',
    'if (add < 0)',
  ),
  set(
    'set-lifetimes',
    'reads that last through it came before',
    'if ((firstGoing[count] as number) <=',
    'if (call < -1 && (firstGoing[count] as number) <=',
  ),
  set('set-lifetimes', 'what is gone does not count', '+ 2 * gone', ''),
  set('set-lifetimes', 'all that was there is gone', 'if ((there[seen[i] as number] as number) < call) gone--', ''),
  set(
    'set-lifetimes',
    'it is there only when its add is over',
    'Math.min(end[add] as number, seenBy[element] as number)',
    'end[add] as number',
  ),
  set(
    'set-lifetimes',
    'it is going once its remove is called',
    'Math.max(call[removal] as number, seenFrom[element] as number)',
    'call[removal] as number',
  ),
  set(
    'set-reads',
    'reads of one size saw the same',
    'to - from !== toBefore - fromBefore ||',
    'to - from !== toBefore - fromBefore &&',
  ),
  set(
    'set-reads',
    'what is gone may come back',
    'if ((goneAt[element] as number) >= 0) return',
    'if ((goneAt[element] as number) >= 1e9) return',
  ),
  set(
    'set',
    'adds that nobody saw come first',
    'const from = isSeen ? (firstSeen[element] as number) : unseen(element)',
    'const from = isSeen ? (firstSeen[element] as number) : 0',
  ),
  set(
    'set',
    'each add of an element comes before reads of it',
    'layers.putFrom(other, 2 * from)',
    'layers.put(other, 2 * from)',
  ),
  set('set', 'further adds come at any time', 'layers.putFrom(other, 2 * from)', 'layers.putFrom(other)'),
  set(
    'set',
    'removes come with the last read of it',
    '(lastSeen[element] as number) + 1',
    'lastSeen[element] as number',
  ),
  set('set', 'removes are never over', 'if (gone < count || isOver(removal)) layers', 'if (isOver(removal)) layers'),
  set(
    'set',
    'idle removes are left out',
    'if (remove[elementOf[index] as number] !== index) layers.putFrom(index)',
    '',
  ),
  set('set', 'idle removes come first', 'layers.putFrom(index)', 'layers.put(index, 0)'),
]
