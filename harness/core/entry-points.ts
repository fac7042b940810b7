/**
 * Finds the modules that ordeal loads by their path, in a thread or in another process. The build bundles all other modules into shared
 * chunks (see rolldown.config.ts), so no module may look for a file relative to its own location.
 */
export const ENTRY_POINTS = [
  'harness/cli/commands/guarantees',
  'harness/cli/commands/suite',
  'harness/cli/job-main',
  'harness/cli/kubernetes/pod-main',
  'harness/cli/main',
  'harness/execute/campaign/explore-worker',
  'harness/execute/guarantees/simulated-attempts-worker',
  'harness/execute/elections/seeds-worker',
  'harness/runtime/docker/attached/watchdog-main',
  'harness/runtime/docker/reaping/watchdog-main',
  'harness/runtime/host/watchdog-main',
  'systems/etcd/peer-proxy/main',
  'systems/index',
] as const

const HERE = import.meta.url

/** Returns the module's TypeScript source in a clone, and its built file in an installed package. */
export function entryPoint(path: (typeof ENTRY_POINTS)[number] | `systems/${string}/system`): URL {
  return packageFile(HERE.endsWith('.ts') ? `${path}.ts` : `dist/${path}.js`)
}

/** This code runs from harness/core/ or from dist/chunks/. Both are two folders below the root of the package. */
export function packageFile(path: string): URL {
  return new URL(`../../${path}`, HERE)
}
