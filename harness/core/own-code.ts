/**
 * What the tests of a user's own code share with their checkers and reports. Such a test records these operations:
 *
 * | f           | key            | invoke                   | ok                                   |
 * |-------------|----------------|--------------------------|--------------------------------------|
 * | declare     | topic or queue | its `DeliveryRules`      | the same                             |
 * | produce     | topic or queue | id, or [id, order group] | the same: it was acknowledged        |
 * | receive     | topic or queue | null                     | the id that the user's consumer got  |
 * | read-all    | topic or queue | null                     | all ids that a final read has found  |
 * | read, write | register       | as in `plain-register`, but the values are text                 |
 */

/** These workloads cannot be run, since only the user's test has their code. `own-code` has both kinds of operation, or none. */
export const OWN_WORKLOADS = ['own-messages', 'own-registers', 'own-code'] as const

export function isOwnCode({ workload }: { readonly workload: string }): boolean {
  return OWN_WORKLOADS.some((name) => name === workload)
}

export type DeliveryRules = {
  /** If false, the test has no consumer, and the final read takes its place. */
  readonly consumer: boolean
  readonly duplicates: boolean
  readonly ordered: boolean
}
