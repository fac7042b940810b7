/** What the facts of a directed scenario are made with, for those of users. Holds no code. */
export { acknowledgedBefore, named, neverSeen, operationOf, readsSaw } from './client-facts.ts'
export { all, fact, proved, refuted, unknown } from './sentences.ts'
