/** What GitHub, GitLab, Buildkite and Jenkins say about a job. harness/suite/shard.ts has the variables of shards. */
export const COMMIT_VARIABLES: readonly string[] = [
  'ORDEAL_COMMIT',
  'GITHUB_SHA',
  'CI_COMMIT_SHA',
  'BUILDKITE_COMMIT',
  'GIT_COMMIT',
]
/** The same for all shards of one job, and for their reruns. */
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
