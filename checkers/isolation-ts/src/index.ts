/** isolation-ts checks the isolation levels of transactional histories exactly, within a stated budget. */
export type { Budget } from './budget.ts'
export {
  type CheckOptions,
  checkAllLevels,
  checkIsolation,
  type Decided,
  type HistoryOptions,
  IsolationChecker,
  type Kept,
  type Levels,
  type Outcome,
  replayProblem,
  type Undecided,
  type Violated,
} from './check.ts'
export type { Witness } from './decision.ts'
export type { Anomaly, Edge } from './explain/explain.ts'
export { readCobra, readDbcop } from './formats/binary.ts'
export { isDbcopText, readDbcopText } from './formats/dbcop-text.ts'
export type { RegisterFile } from './formats/registers.ts'
export { readAwdit, readPlume, textFormatOf } from './formats/text.ts'
export {
  type History,
  type Initial,
  MalformedHistory,
  nameOf,
  type Operation,
  shown,
  type Transaction,
} from './history.ts'
export { allowsRealTime, type Guarantee, implies, LEVELS, type Level } from './levels.ts'
