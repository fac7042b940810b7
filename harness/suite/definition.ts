import type { Plan, PlanOptions } from '../contracts/plan.ts'
import type { StepInput } from '../contracts/plan-steps.ts'
import type { CellDefinition } from './option-types.generated.ts'

export type { CellDefinition }

type PlanSettings = Pick<PlanOptions, 'summary' | 'time' | 'nodes' | 'tolerance'> & {
  readonly families?: readonly string[]
}

/** A plan of faults: the result of plan(), or what a YAML plan would contain. */
export type PlanValue =
  | Plan
  | readonly StepInput[]
  | (PlanSettings & { readonly steps: readonly StepInput[] })
  | (PlanSettings & { readonly parallel: readonly (StepInput | readonly StepInput[])[] })

/** Options at the top level hold for every cell that does not set them. */
export type SuiteDefinition = CellDefinition & {
  /** The time that each shard may take, such as '20m'. */
  readonly budget?: string
  /** Every combination of these values becomes a cell. A value that is an object sets several options at once. */
  readonly matrix?: { readonly [Option in keyof CellDefinition]?: readonly (CellDefinition[Option] | CellDefinition)[] }
  /** Each entry removes the cells of the matrix that match all of its options. */
  readonly exclude?: readonly CellDefinition[]
  /** These cells are added to those of the matrix. */
  readonly include?: readonly CellDefinition[]
}

/** Returns the suite unchanged. It exists so that an editor knows the type of a suite. */
export function defineSuite(suite: SuiteDefinition): SuiteDefinition {
  return suite
}
