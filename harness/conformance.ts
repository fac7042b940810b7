/**
 * The entry point `ordeal/conformance`. It offers the laws that ordeal's own checkers, fault families and systems obey,
 * as vitest tests for a user's plugins. It needs vitest, which the user installs.
 */
export { type CheckerLaw, checkerLaws, type Sample } from './conformance/checker-laws.ts'
export { type FaultRig, faultFamilyLaws } from './conformance/fault-family-laws.ts'
export { simulatedRig } from './conformance/simulated-rig.ts'
export { systemLaws } from './conformance/system-laws.ts'
export type { SystemRig } from './conformance/system-session.ts'
