/** Puts the heal, the closing phase, the final reads and the epilogue in order. */
import type { Program } from '../../conductor/protocol.ts'
import type { Generator, GeneratorEvent } from '../../contracts/generator.ts'
import type { Workload } from '../../contracts/workload.ts'
import { type ClosingPhase, readsBeforeClosing } from './closing.ts'
import type { ResumedLoad } from './resumed-load.ts'
import { inStages, type Stages } from './stages.ts'

export type LastPhaseParts = {
  readonly workload: Workload
  readonly closing: ClosingPhase
  readonly load: ResumedLoad
  readonly heal: Generator
  /** The final reads for a workload that `readsBeforeClosing`. Its checkers do not expect them to wait for late replicas. */
  readonly plainReads: () => Generator
  /** The final reads that wait for late replicas. */
  readonly finalReads: Generator
  /** The same reads for new clients, if they differ. */
  readonly repeatedReads: Generator | undefined
}

export function endingOf(parts: LastPhaseParts): Program['phases'] {
  if (readsBeforeClosing(parts.workload)) return closingAsAppendix(parts)
  const { heal, serve, read, loading, reading } = stagesOf(parts)
  const comesLast = parts.workload.closing?.comesLast === true
  function* recover(): Stages {
    const recoveredNs = yield* heal()
    if (!comesLast) yield* serve(recoveredNs)
  }
  function* finish(): Stages {
    const readNs = yield* read()
    if (comesLast) yield* serve(readNs)
  }
  return [
    { phase: 'recovery', generator: comesLast ? inStages(recover) : inStages(recover, loading) },
    { phase: 'final', generator: comesLast ? inStages(finish, reading, loading) : inStages(finish, reading) },
  ]
}

/** A user's checker may treat every op after the start of the final phase as a final read. So the resumed load goes into the appendix instead. */
function closingAsAppendix(parts: LastPhaseParts): Program['phases'] {
  const { heal, serve, read, loading, reading } = stagesOf(parts)
  let plainReads = parts.plainReads()
  const learning = (event: GeneratorEvent) => {
    plainReads = plainReads.update(event)
  }
  const phases: Program['phases'] = [
    { phase: 'recovery', generator: inStages(heal) },
    { phase: 'final', generator: inStages(() => parts.closing.readBeforeClosing(() => plainReads), learning) },
  ]
  if (parts.workload.closing === undefined)
    return [...phases, { phase: 'closing', generator: inStages(serve, loading, reading) }]
  return [
    ...phases,
    { phase: 'closing', generator: inStages(serve, loading) },
    { phase: 'final', generator: inStages(read, reading) },
  ]
}

export function epilogueOf(closing: ClosingPhase, finalReads: Generator): Program['phases'] {
  if (closing.epilogue === undefined) return []
  const reading = (event: GeneratorEvent) => {
    finalReads = finalReads.update(event)
  }
  return [{ phase: 'epilogue', generator: inStages(() => closing.runEpilogue(() => finalReads), reading) }]
}

/** `loading` and `reading` pass the run's events on. Each must belong to the last phase that uses its generator. */
function stagesOf({ closing, load, heal, finalReads, repeatedReads }: LastPhaseParts) {
  return {
    *heal(): Stages<number> {
      const recoveredNs = yield heal
      yield* closing.awaitClients(load)
      return recoveredNs
    },
    serve: (beganNs: number) => closing.serve(load, () => finalReads, beganNs),
    read: () =>
      closing.read(
        () => finalReads,
        () => repeatedReads ?? finalReads,
      ),
    loading: (event: GeneratorEvent) => load.update(event),
    reading: (event: GeneratorEvent) => {
      finalReads = finalReads.update(event)
      repeatedReads = repeatedReads?.update(event)
    },
  }
}
