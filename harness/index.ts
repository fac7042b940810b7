/**
 * This is the entry point 'ordeal'. It exports `run()`, the contracts for plugins, and the building blocks of a run for
 * programs that combine them in their own way.
 */

export { compose, runCheckers } from '../checkers/compose.ts'
export { CHECKERS, MODELS } from '../checkers/index.ts'
export * as facts from '../checkers/raft/facts/index.ts'
export { FAULT_FAMILIES } from '../nemesis/index.ts'
export { htmlReport } from '../reports/html/page.ts'
export { jsonReport } from '../reports/json.ts'
export { junitReport } from '../reports/junit.ts'
export { textReport } from '../reports/text/run.ts'
export { writeReports } from '../reports/write.ts'
export { SYSTEMS } from '../systems/index.ts'
export type {
  AnomalySample,
  Budget,
  Checker,
  DeclaredAnomalies,
  DeclaredAnomaly,
  RunFacts,
  SampleOperation,
} from './contracts/checker.ts'
export type { AsyncClient, ClientRequest, Completion } from './contracts/client.ts'
export type { AsyncCluster, SimCluster } from './contracts/cluster.ts'
export type { ContainerSystem, ImageRecipe, LocalNode } from './contracts/container-system.ts'
export type {
  Context,
  Generator,
  GeneratorEvent,
  GeneratorStep as Step,
  OpRequest,
  Worker,
} from './contracts/generator.ts'
export type { ObjectCall, ObjectModel } from './contracts/model.ts'
export type { AppliedFault, FaultFamily } from './contracts/nemesis.ts'
export { type OptionTable, resolveSettings, type Settings } from './contracts/options.ts'
export { type Plan, type PlanOptions, plan } from './contracts/plan.ts'
export type { StepInput } from './contracts/plan-steps.ts'
export type { FamilyParameters, Verbs } from './contracts/plan-verbs.ts'
export type { DirectedScenario, ScenarioForm, Script, ScriptContext, ScriptEvidence } from './contracts/script.ts'
export { NotReached } from './contracts/script.ts'
export type { SimSystem } from './contracts/sim-system.ts'
export * as steps from './contracts/steps.ts'
export type { System } from './contracts/system.ts'
export type { Workload } from './contracts/workload.ts'
export { EnvironmentError, HarnessError, InternalError, PluginError, UsageError } from './core/errors.ts'
export type { Fault, PlannedFault, Target } from './core/faults/fault.ts'
export { History, type Operation } from './core/history/history.ts'
export { HistoryBuilder } from './core/history/history-builder.ts'
export { encodeOp, HistoryParser, type ParsedHistory } from './core/history/history-file.ts'
export type { ClientOp, FaultOp, Op, OpError, PhaseOp } from './core/history/op.ts'
export type { OpSchema } from './core/history/op-schema.ts'
export type { Json } from './core/json.ts'
export type { PlanScript, StepOutcome } from './core/plan/step.ts'
export { Random } from './core/random.ts'
export { replayCommand } from './core/replay-command.ts'
export type { RunRecord, Schedule } from './core/results/record.ts'
export { parseScenario, type Scenario } from './core/scenario.ts'
export type { SequenceStep } from './core/sequence.ts'
export { type Anomaly, type CheckerTotals, type CheckResult, mergeVerdicts, type Verdict } from './core/verdict.ts'
export type { FinishedRun } from './execute/finished-run.ts'
export type { AppOptions, TestCluster, TestClusterOptions } from './fixture/api.ts'
export { cluster } from './fixture/cluster.ts'
export type { Lock, Messages, MessagesOptions, Register } from './fixture/recorders/api.ts'
export * as generators from './generator/index.ts'
export { commandClient } from './plugins/command-system-client.ts'
export { type Config, defineConfig } from './plugins/config.ts'
export { defineSystem } from './plugins/define-system.ts'
export { type HttpClientOptions, httpClient } from './plugins/http-client.ts'
export type {
  ClientOpener,
  LocalSystemDefinition,
  NodeStart,
  ServerAddress,
  SystemDefinition,
} from './plugins/system-definition.ts'
export { judge } from './run/judge/judge.ts'
export { runFacts } from './run/judge/run-facts.ts'
export { type RunParts, type RunRuntime, runScenario } from './run/run-scenario.ts'
export { readHistoryFile, readRun } from './run/store/reader.ts'
export { RunStore } from './run/store/store.ts'
export { type RunOptions, run } from './run-from-code.ts'
export type { ClusterOptions } from './runtime/docker/cluster.ts'
export { startCluster } from './runtime/start.ts'
export { createSimCluster, startSimCluster } from './simulator/runtime/cluster.ts'
export { type CellDefinition, defineSuite, type PlanValue, type SuiteDefinition } from './suite/definition.ts'
export { WORKLOADS } from './workloads/index.ts'
