/**
 * Lists the environment variables that describe a job in GitHub, GitLab, Buildkite and Jenkins. harness/suite/shard.ts has those
 * for shards.
 */
import type { RunRecord } from '../core/results/record.ts'
import type { Observer } from './observer.ts'

export const COMMIT_VARIABLES: readonly string[] = [
  'ORDEAL_COMMIT',
  'GITHUB_SHA',
  'CI_COMMIT_SHA',
  'BUILDKITE_COMMIT',
  'GIT_COMMIT',
]
/**
 * The environment variable that identifies a CI job. It has the same value for all shards of the job, and for their
 * reruns.
 */
export const JOB_VARIABLE = 'ORDEAL_JOB_ID'
export const WORKSPACE_VARIABLES: readonly string[] = [
  'GITHUB_WORKSPACE',
  'CI_PROJECT_DIR',
  'BUILDKITE_BUILD_CHECKOUT_PATH',
  'WORKSPACE',
]

export function firstSet(names: readonly string[]): string | undefined {
  return names.map((name) => process.env[name]).find(Boolean)
}

/** Returns the part of a record that says which test of which commit it belongs to, as far as that is known. */
export function testOf({ testName: name }: Observer): Pick<RunRecord, 'test'> {
  const commit = firstSet(COMMIT_VARIABLES)
  return name || commit ? { test: { ...(name && { name }), ...(commit && { commit }) } } : {}
}
