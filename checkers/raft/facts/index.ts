/** Re-exports the helpers from which users build the facts of their own directed scenarios. */
export { acknowledgedBefore, named, neverSeen, operationOf, readsSaw } from './client-facts.ts'
export { all, fact, proved, refuted, unknown } from './sentences.ts'
