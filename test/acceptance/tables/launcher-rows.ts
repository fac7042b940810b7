/** The rows of docs/measured about faults at log lines. */
import { n, total } from './phrases.ts'

function exactness(runs) {
  const servers = runs.flatMap((run) => Object.values(run.servers))
  return `the second line appeared after ${total(servers, 'secondLines')} of ${total(servers, 'kills')} kills`
}

export const LAUNCHER = [
  ['exact kills at the first of two log lines: Java, Node and Python', 'exact-kills-java-node-python', exactness],
  ['the same for Go and C, with skewed clocks', 'exact-kills-skewed', exactness],
  ['the same for Go and C, on rootless Podman', 'exact-kills-on-rootless-podman', exactness],
  ['etcd under the launcher', 'launcher-cost', ([{ ratio }]) => `${n(ratio, 2)} times its usual operations`],
]
