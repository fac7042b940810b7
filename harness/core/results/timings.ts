/** The stages into which the wall time of a run on real servers is divided, in their order. */
export const RUN_STAGES = ['images', 'start', 'main', 'recovery', 'final', 'evidence', 'removal', 'checks'] as const

export type RunStage = (typeof RUN_STAGES)[number]

/** The wall time of each stage, in milliseconds. The reports are written from the finished record, so no stage includes them. */
export type RunTimings = { readonly [stage in RunStage as `${stage}Ms`]: number }
