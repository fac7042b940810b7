/** The behaviours of a sick store that several tests use. */
import { Data } from './data.ts'

export const readOnly = { refuses: ({ isWrite }) => isWrite }

export const dropsWrites = { dataFor: ({ isWrite, data }) => isWrite && new Data(data) }

export const downFor = (ms) => ({ refuses: ({ nowMs, onset }) => nowMs < onset.nowMs + ms })

/** Selects this share of the calls. Multiples of the golden ratio spread evenly, and need no random numbers. */
export const isAmong = (share, { number }) => (number * 0.618034) % 1 < share
