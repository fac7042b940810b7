/**
 * Describes how histories record queues, stacks, sets, logs, counters and strings. Their values are passed to the
 * models unchanged.
 */
import { appendLog } from '../models/append-log.ts'
import { counter } from '../models/counter.ts'
import { fifoQueue } from '../models/fifo-queue.ts'
import { kv } from '../models/kv.ts'
import { priorityQueue } from '../models/priority-queue.ts'
import { set } from '../models/set.ts'
import { stack } from '../models/stack.ts'
import { unorderedQueue } from '../models/unordered-queue.ts'
import { afterEach, afterOne } from './first-states.ts'
import {
  acknowledged,
  integer,
  natural,
  nothing,
  number,
  numberOrNull,
  scalar,
  scalarOrNull,
  scalars,
  text,
} from './shapes.ts'
import type { ShippedModel } from './shipped-model.ts'

const QUEUE = {
  enqueue: { asked: scalar, answered: acknowledged },
  dequeue: { asked: nothing, answered: scalarOrNull },
}

export const COLLECTIONS: readonly ShippedModel[] = [
  {
    name: kv.name,
    summary: 'strings by key: get, put, append',
    model: kv,
    functions: {
      get: { asked: nothing, answered: text },
      put: { asked: text, answered: acknowledged },
      append: { asked: text, answered: acknowledged },
    },
    initial: afterOne('put', text, '"a"'),
  },
  {
    name: counter.name,
    summary: 'a sum: add n, read',
    model: counter,
    functions: { add: { asked: integer, answered: acknowledged }, read: { asked: nothing, answered: integer } },
    initial: afterOne('add', integer, '10'),
  },
  {
    name: set.name,
    summary: 'a set: add, remove, read all',
    model: set,
    functions: {
      add: { asked: scalar, answered: acknowledged },
      remove: { asked: scalar, answered: acknowledged },
      read: { asked: nothing, answered: scalars },
    },
    initial: afterEach('add', 'in any order'),
  },
  {
    name: fifoQueue.name,
    summary: 'a queue, first in first out: enqueue, dequeue',
    model: fifoQueue,
    functions: QUEUE,
    initial: afterEach('enqueue', 'the next to leave first'),
  },
  {
    name: unorderedQueue.name,
    summary: 'a queue without order: enqueue, dequeue',
    model: unorderedQueue,
    functions: QUEUE,
    initial: afterEach('enqueue', 'in any order'),
  },
  {
    name: stack.name,
    summary: 'a stack, last in first out: push, pop',
    model: stack,
    functions: { push: { asked: scalar, answered: acknowledged }, pop: { asked: nothing, answered: scalarOrNull } },
    initial: afterEach('push', 'the top last'),
  },
  {
    name: priorityQueue.name,
    summary: 'a queue of numbers, the greatest first: enqueue, dequeue',
    model: priorityQueue,
    functions: {
      enqueue: { asked: number, answered: acknowledged },
      dequeue: { asked: nothing, answered: numberOrNull },
    },
    initial: afterEach('enqueue', 'of numbers in any order', number),
  },
  {
    name: appendLog.name,
    summary: 'a log with offsets from 0: append, read from an offset to the end',
    model: appendLog,
    functions: { append: { asked: scalar, answered: natural }, read: { asked: natural, answered: scalars } },
    initial: afterEach('append', 'from offset 0'),
  },
]
