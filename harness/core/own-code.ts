/**
 * What the tests of a user's own code share with their checkers and reports. Such a test records these operations:
 *
 * | f           | key            | invoke                   | ok                                   |
 * |-------------|----------------|--------------------------|--------------------------------------|
 * | declare     | topic or queue | its `DeliveryRules`      | the same                             |
 * | produce     | topic or queue | id, or [id, order group] | the same: it was acknowledged        |
 * | receive     | topic or queue | null                     | the id that the user's consumer got  |
 * | read-all    | topic or queue | null                     | all ids that a final read has found  |
 * | ask-broker  | topic or queue | null                     | a `BrokerAnswer`                     |
 * | count-left  | topic or queue | null                     | a `LeftCount`, before any `read-all` |
 * | leads       | lock           | null                     | the `Claim` of the holder in `node`  |
 * | read, write | register       | as in `plain-register`, but the values are text                 |
 */

import * as v from 'valibot'
import { leftoversOf } from './service.ts'

/** These workloads cannot be run, since only the user's test has their code. `own-code` has messages and registers, or nothing. */
export function isOwnCode({ workload }: { readonly workload: string }): boolean {
  return /^own-(lock|(messages|registers|code)(-and-lock)?)$/.test(workload)
}

/** A `produce` with this third item is no send of the test. Its library has retried after an error, and now acknowledges. */
export const LATE = 'late'
export const ASK_BROKER = 'ask-broker'
export const COUNT_LEFT = 'count-left'

export const FINAL_READS_OF = ['results', 'broker'] as const

export type FinalReadOf = (typeof FINAL_READS_OF)[number]

export const rulesSchema = v.object({
  /** If false, the final read takes the place of `receive`. A later `declare` may say so. */
  consumer: v.boolean(),
  duplicates: v.boolean(),
  ordered: v.boolean(),
  /** The final read is the user's, and not ordeal's read of the broker. */
  hasOwnRead: v.exactOptional(v.boolean()),
  /** What the user's final read lists, if the test says that. */
  finalReadOf: v.exactOptional(v.picklist(FINAL_READS_OF)),
  /** A further recorder of a topic has its own key, and shares the sends of this one. */
  topic: v.exactOptional(v.string()),
})

export type DeliveryRules = v.InferOutput<typeof rulesSchema>

/** How many messages the user's final read could have taken out of the broker, and how many consumers could have too. */
export const leftCountSchema = v.object({ left: v.number(), consumers: v.number() })

export type LeftCount = v.InferOutput<typeof leftCountSchema>

export const brokerAnswerSchema = v.object({
  ...leftoversOf(v.string()).entries,
  /** The consumer groups that count as the user's, and the ids that all of them have committed past, if that is known. */
  groups: v.array(v.string()),
  passed: v.nullable(v.array(v.string())),
  /** How many messages the broker counted for the consumer before the read. It is null if the broker did not say. */
  left: v.nullable(v.number()),
  isAutoAcked: v.boolean(),
})

export type BrokerAnswer = v.InferOutput<typeof brokerAnswerSchema>
