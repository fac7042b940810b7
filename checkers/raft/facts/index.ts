/** Re-exports the helpers with which users write the assertions (facts) of their own scripted fault scenarios. */
export { acknowledgedBefore, named, neverSeen, operationOf, readsSaw } from './client-facts.ts'
export { all, fact, proved, refuted, unknown, witnessed } from './sentences.ts'
