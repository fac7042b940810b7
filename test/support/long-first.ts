/**
 * Starts the long test files of a project first, so that none of them runs alone at the end. A fresh clone has no stored times,
 * and vitest then begins with the largest files. But a short table over all systems or seeds takes longest.
 */
import { BaseSequencer, type TestSpecification } from 'vitest/node'

const LONG_FILES = [
  'containers/conformance/run-law.test.ts',
  'containers/cli/event-driven.test.ts',
  'containers/cli/nemesis-all.test.ts',
  'containers/conformance/system.test.ts',
  'containers/etcd/crashes.test.ts',
  'containers/guarantees/own-raft.test.ts',
  'containers/services/billing.test.ts',
  'harness/cli/nemesis-all.slow.test.ts',
  'scripts/site.slow.test.ts',
]

export class LongFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isLong = ({ moduleId }: TestSpecification) => LONG_FILES.some((file) => moduleId.endsWith(`/test/${file}`))
    // The files of a project stay together, because they can share a process only if they follow each other.
    const projects = Map.groupBy(await super.sort(files), ({ project }) => project)
    return [...projects.values()].flatMap((each) => [...each.filter(isLong), ...each.filter((file) => !isLong(file))])
  }
}
