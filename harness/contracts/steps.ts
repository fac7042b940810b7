/** `ordeal` exports this module as `steps`. */
export * from './outside-steps.ts'
export * from './script-steps.ts'
