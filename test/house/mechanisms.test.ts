/** Keeps a second way to poll, and a second way to run a command, out of the source. */
import { describe, expect, it } from 'vitest'
import { sourceFiles } from '../support/source-files.ts'

const FILES = sourceFiles(['harness', 'systems', 'nemesis', 'checkers', 'reports'])

/** These files have a loop that pauses, but is not a call of `until`. */
const OWN_LOOPS = {
  'harness/app/feed.ts': 'It reads the results without an end, and its pause grows with their number.',
  'harness/conformance/system-laws-faults.ts': 'The time of a rig may be simulated.',
  'harness/conformance/system-session.ts': 'The time of a rig may be simulated.',
  'harness/contracts/until.ts': 'This is the one loop.',
  'harness/fixture/lock.ts': 'It counts rounds of reading the logs, whose pause depends on the state of the holder.',
  'harness/runtime/docker/ports/links-port.ts': 'Its pauses grow, and lie between the probes and their count.',
  'harness/runtime/docker/ports/sockets.ts': 'It resets the connections again after each of a list of pauses.',
  'harness/runtime/docker/reaping/watchdog-main.ts': 'It removes clusters after each of a list of pauses.',
  'harness/runtime/holders/holder.ts': 'It renews a lock at the pace that the lock demands.',
}

/** These files start a process asynchronously. All but the first talk to it while it runs, or leave it running. */
const OWN_PROCESSES = {
  'harness/runtime/host/command.ts': 'every command that runs to its end',
  'harness/cli/apart.ts': 'ordeal itself',
  'harness/cli/jobs.ts': 'the jobs of a suite',
  'harness/cli/kubernetes/kubectl.ts': 'the connection to a pod',
  'harness/cli/terminal/open-page.ts': 'the browser',
  'harness/command-client/client-process.ts': 'client programs',
  'harness/runtime/docker/attached/watchdog.ts': "the watchdog of the user's containers",
  'harness/runtime/docker/engine/engine-ssh.ts': 'the connection to a remote engine',
  'harness/runtime/docker/reaping/watchdog.ts': "the watchdog of a test's clusters",
  'harness/runtime/host/watchdog.ts': 'the watchdog of processes',
  'harness/runtime/local/local-server.ts': 'local servers',
  'systems/etcd/peer-proxy/start.ts': 'the peer proxy',
  'systems/eventbridge/image/main.ts': 'the server inside an image',
}

const PAUSE =
  /\bawait (?:[\w.#]+\.)?(?:sleep|later|delay|wait|setTimeout)\((?!\)|\{)|\bawait new Promise\b.*\bsetTimeout\(/

/** A loop consists of its first line, and of the following lines that are indented further or close one of its brackets. */
function hasLoopThatPauses(text) {
  const loops = text.matchAll(/^( *)(?:for \(|while \(|do\b).*\n(?:\1[ )].*\n|\n)*/gm)
  return [...loops].some(([loop]) => PAUSE.test(loop))
}

function startsProcesses(text) {
  const names = /^import \{([^}]*)\} from 'node:child_process'/m.exec(text)?.[1] ?? ''
  return /\b(spawn|fork|exec|execFile)\b/.test(names) || /(from |import\()'execa'/.test(text)
}

const pathsWhere = (holds) => FILES.flatMap(({ path, text }) => (holds(text) ? path : [])).sort()

describe('the source', () => {
  it('polls with until() of harness/contracts/until.ts, and has no other loop that pauses', () => {
    expect(pathsWhere(hasLoopThatPauses)).toEqual(Object.keys(OWN_LOOPS).sort())
  })

  it('runs commands with runCommand() of harness/runtime/host/command.ts', () => {
    expect(pathsWhere(startsProcesses)).toEqual(Object.keys(OWN_PROCESSES).sort())
  })

  it('loads execa only when it runs a command, because that would slow down every start', () => {
    expect(pathsWhere((text) => /^import (?!type).* from 'execa'/m.test(text))).toEqual([])
  })
})
