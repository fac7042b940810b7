/** Puts the heal, the closing phase and the final reads in order. */
import type { Program } from '../../conductor/protocol.ts'
import type { Generator, GeneratorEvent } from '../../contracts/generator.ts'
import type { Workload } from '../../contracts/workload.ts'
import type { Closing } from './closing.ts'
import type { ResumedLoad } from './resumed-load.ts'
import { inStages, type Stages } from './stages.ts'

export type Ending = {
  readonly workload: Workload
  readonly closing: Closing
  readonly load: ResumedLoad
  readonly heal: Generator
  /** The final reads that wait for late replicas. */
  readonly finalReads: Generator
}

export function lastPhasesOnServers(ending: Ending): Program['phases'] {
  const { workload, closing, load, heal } = ending
  const { serve, read, loading, reading } = stagesOf(ending)
  const comesLast = workload.closing?.comesLast === true
  function* recover(): Stages {
    const recoveredNs = yield heal
    yield* closing.awaitClients(load)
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

/** A seed keeps the history that it has always had, with its `firstReads`. So the closing phase follows those, and then reads again. */
export function lastPhasesInSimulator(ending: Ending, firstReads: Generator): Program['phases'] {
  const { serve, read, loading, reading } = stagesOf(ending)
  const phases: Program['phases'] = [
    { phase: 'recovery', generator: ending.heal },
    { phase: 'final', generator: firstReads },
  ]
  if (ending.workload.closing === undefined)
    return [...phases, { phase: 'closing', generator: inStages(serve, loading, reading) }]
  return [
    ...phases,
    { phase: 'closing', generator: inStages(serve, loading) },
    { phase: 'final', generator: inStages(read, reading) },
  ]
}

/** `loading` and `reading` pass the run's events on. Each must belong to the last phase that uses its generator. */
function stagesOf({ closing, load, finalReads }: Ending) {
  return {
    serve: (beganNs: number) => closing.serve(load, () => finalReads, beganNs),
    read: () => closing.read(finalReads),
    loading: (event: GeneratorEvent) => load.update(event),
    reading: (event: GeneratorEvent) => {
      finalReads = finalReads.update(event)
    },
  }
}
