/** `npm run docs` writes this file from the declarations of fault families and verbs. Change those instead. */
import type { Verb } from '../core/plan/checked-script.ts'
import type { FaultOptions, Given, Nodes, Sides, StepOptions, Time } from './plan-steps.ts'

export type FamilyWithParameters =
  'kill' | 'power' | 'restart-storm' | 'rolling-restart' | 'partition' | 'halves' | 'bridge' | 'majorities-ring' | 'minority-third' | 'one-way' | 'cpu'
  | 'packet' | 'netem' | 'rate' | 'clock' | 'clock-jump' | 'wall-jump' | 'wall-drift' | 'wall-strobe' | 'disk' | 'lying-disk' | 'bit-flip' | 'upgrade' |
  'client-lag' | 'wipe' | 'restore' | 'kill-process' | 'exec' | 'hold-request' | 'fail-call' | 'restart'

export type DeclaredVerbs = {
  /** Cuts the nodes off from all others, both ways. */
  isolate(nodes: Nodes, options?: FaultOptions): Verb
  /** Sets the wall clocks of the nodes ahead or back, by the offset in `by`. */
  skew(nodes: Nodes, by: Time, options?: FaultOptions): Verb
  /** Cuts the links between two choices of nodes: [A, B] in both directions, or { from: A, to: B } in one. */
  cut(sides: Sides, options?: FaultOptions & Given<{ port?: number }>): Verb
  /** Delays the packets between two choices of nodes, which are given as for `cut`, by the time in `by`. One side may be `clients`. */
  lag(sides: Sides, by: Time, options?: FaultOptions & Given<{ port?: number }>): Verb
  /** Resets the TCP connections between two choices of nodes, [A, B], once. They may reconnect immediately. */
  resetConnections(sides: Sides, options?: StepOptions & Given<{ port?: number }>): Verb
  /** Heals all faults of this plan, or those of a name, of a family or on some nodes. */
  heal(nodes: Nodes, options?: StepOptions): Verb
  /** Waits for this long. */
  wait(time: Time, options?: StepOptions): Verb
  /** Chooses nodes without hitting them, so that `as` can name them. */
  choose(nodes: Nodes, options?: StepOptions): Verb
  /** Makes this node the leader by cuts alone, while a workload writes. `for` keeps the last cut that much longer. */
  elect(nodes: Nodes, options?: Omit<FaultOptions, 'flap'>): Verb
  /** Waits until the nodes answer clients. */
  awaitReady(nodes: Nodes, options?: StepOptions): Verb
  /** Waits until the nodes answer clients, and have caught up with the others. */
  awaitSync(nodes: Nodes, options?: StepOptions): Verb
  /** Kills server processes (SIGKILL) and restarts them on their data. */
  kill(nodes: Nodes, options?: FaultOptions & Given<{ reset?: boolean }>): Verb
  /** Pauses server processes (SIGSTOP) and resumes them later; what arrives meanwhile waits. */
  pause(nodes: Nodes, options?: FaultOptions): Verb
  /** Kills server processes, drops their unsynced data or a part of it, and restarts them on the rest. */
  power(nodes: Nodes, options?: FaultOptions & Given<{ torn?: boolean; seed?: number; 'file-system'?: 'ext4' | 'xfs' }>): Verb
  /** Kills and restarts server processes several times in a row. */
  restartStorm(nodes: Nodes, options?: FaultOptions & Given<{ rounds?: number; downMs?: number; upMs?: number }>): Verb
  /** Kills and restarts one server process after another, and waits until all nodes answer before the next. */
  rollingRestart(nodes: Nodes, options?: FaultOptions & Given<{ order?: number; downMs?: number }>): Verb
  /** Cuts nodes off from the others, in both directions or in one. */
  partition(nodes: Nodes, options?: FaultOptions & Given<{ direction?: 'both' | 'inbound' | 'outbound' }>): Verb
  /** Cuts the network in two halves. */
  halves(nodes: Nodes, options?: FaultOptions & Given<{ order?: number }>): Verb
  /** Cuts the network in two halves that only one node can reach. */
  bridge(nodes: Nodes, options?: FaultOptions & Given<{ order?: number }>): Verb
  /** Leaves every node connected to a majority, each to a different one. */
  majoritiesRing(nodes: Nodes, options?: FaultOptions & Given<{ order?: number }>): Verb
  /** Cuts off as many nodes as are fewer than a third of all. */
  minorityThird(nodes: Nodes, options?: FaultOptions & Given<{ order?: number }>): Verb
  /** Cuts nodes off from the others in one direction only. */
  oneWay(nodes: Nodes, options?: FaultOptions & Given<{ direction?: 'inbound' | 'outbound' }>): Verb
  /** Cuts nodes off from clients alone. */
  clientCut(nodes: Nodes, options?: FaultOptions): Verb
  /** Lets what clients send over the connections they have wait until the fault ends; new connections work. */
  clientStall(nodes: Nodes, options?: FaultOptions): Verb
  /** Resets the connections between clients and nodes; new connections work. */
  clientReset(nodes: Nodes, options?: FaultOptions): Verb
  /** Limits nodes to 5-25% of one CPU. */
  cpu(nodes: Nodes, options?: FaultOptions & Given<{ percent?: number }>): Verb
  /** Drops, duplicates, reorders or delays packets between some nodes and the others, or stalls these links. */
  packet(nodes: Nodes, options?: FaultOptions & Given<{ direction?: 'both' | 'inbound' | 'outbound'; lossPpm?: number; duplicatePpm?: number;
    reorderPpm?: number; reorderUs?: number; delayUs?: number; clogged?: boolean }>): Verb
  /** Makes links as bad as Jepsen does: 50 ms delay, 10 ms jitter, 20% of packets dropped, duplicated or reordered. */
  netem(nodes: Nodes, options?: FaultOptions & Given<{ direction?: 'both' | 'inbound' | 'outbound'; lossPpm?: number; duplicatePpm?: number;
    reorderPpm?: number; reorderUs?: number; delayUs?: number; clogged?: boolean; jitterUs?: number }>): Verb
  /** Limits links between some nodes and the others to 1 or 10 Mbit/s. */
  rate(nodes: Nodes, options?: FaultOptions & Given<{ direction?: 'both' | 'inbound' | 'outbound'; bitsPerSecond?: number }>): Verb
  /** Makes clocks of nodes run fast or slow, from half to twice the true rate. */
  clock(nodes: Nodes, options?: FaultOptions & Given<{ ratePpm?: number; spread?: boolean }>): Verb
  /** Makes clocks of nodes jump forward by 10 ms to 10 s. */
  clockJump(nodes: Nodes, options?: FaultOptions & Given<{ jumpUs?: number; spread?: boolean }>): Verb
  /** Sets wall clocks of nodes ahead or back, by 11 ms to a day. */
  wallJump(nodes: Nodes, options?: FaultOptions & Given<{ offsetMs?: number; spread?: boolean }>): Verb
  /** Makes wall clocks of nodes run fast or slow, from half to twice the true rate. */
  wallDrift(nodes: Nodes, options?: FaultOptions & Given<{ ratePpm?: number; spread?: boolean }>): Verb
  /** Makes wall clocks of nodes jump back and forth by 4 ms to 262 s, every 20 ms to 1 s. */
  wallStrobe(nodes: Nodes, options?: FaultOptions & Given<{ offsetMs?: number; periodMs?: number; spread?: boolean }>): Verb
  /** Makes fsync slow or fail with EIO, and on containers also reads and writes. */
  disk(nodes: Nodes, options?: FaultOptions & Given<{ mishap?: 'slow' | 'fail-sync' | 'slow-read' | 'slow-write' | 'fail-read' | 'fail-write'; delayUs?:
    number; sharePpm?: number; files?: string }>): Verb
  /** Asks the leader to transfer leadership to another node. */
  transfer(nodes: Nodes, options?: FaultOptions): Verb
  /** Removes members from the running cluster and adds them back. */
  members(nodes: Nodes, options?: FaultOptions): Verb
  /** Acknowledges fsync without persisting anything; takes effect when power is lost. */
  lyingDisk(nodes: Nodes, options?: FaultOptions & Given<{ files?: string }>): Verb
  /** Damages durable data of nodes permanently, or cuts a file short; takes effect when they restart. */
  bitFlip(nodes: Nodes, options?: FaultOptions & Given<{ records?: number; truncate?: number; seed?: number; files?: string }>): Verb
  /** Restarts the next node on the version of --upgrade-to; when all run it, finalizes the upgrade or takes them back one by one. */
  upgrade(nodes: Nodes, options?: FaultOptions & Given<{ order?: number }>): Verb
  /** Asks server processes to shut down (SIGTERM) and restarts them on their data. */
  gracefulStop(nodes: Nodes, options?: FaultOptions): Verb
  /** Fails writes that need more space with ENOSPC; not in the simulator. */
  fullDisk(nodes: Nodes, options?: FaultOptions): Verb
  /** Lets clients' requests take effect, drops the replies, and resets the connections when it ends. */
  lostReply(nodes: Nodes, options?: FaultOptions): Verb
  /** Delays the packets between clients and nodes by 20 to 200 ms each way. */
  clientLag(nodes: Nodes, options?: FaultOptions & Given<{ direction?: 'both' | 'inbound' | 'outbound'; delayUs?: number }>): Verb
  /** Kills servers, and restarts them on an empty disk. */
  wipe(nodes: Nodes, options?: FaultOptions & Given<{ folder?: string }>): Verb
  /** Copies the data of servers, which are frozen meanwhile. */
  backup(nodes: Nodes, options?: FaultOptions): Verb
  /** Kills servers, and restarts them on the data of their latest backup. */
  restore(nodes: Nodes, options?: FaultOptions & Given<{ folder?: string }>): Verb
  /** Kills the processes of one name (SIGKILL), and later restarts each container that has ended with them. */
  killProcess(nodes: Nodes, options: FaultOptions & Given<{ name: string }>): Verb
  /** Runs a command, which must exit with 0, in the containers of servers or on the data of stopped ones. */
  exec(nodes: Nodes, options: FaultOptions & Given<{ command: string | readonly string[] }>): Verb
  /** Holds back the results of your service (--app), while its commits pass. */
  holdOutputs(nodes: Nodes, options?: FaultOptions): Verb
  /** Holds back the commits or acknowledgements of your service (--app). */
  holdCommits(nodes: Nodes, options?: FaultOptions): Verb
  /** Lets nothing pass between your service (--app) and the servers, as `isolate` on an instance does. */
  cutOff(nodes: Nodes, options?: FaultOptions): Verb
  /** Resets the connections of your service (--app), and drops what was held. */
  disconnect(nodes: Nodes, options?: FaultOptions): Verb
  /** Resets the connections on which outputs are held, unless inputs come over them too. */
  failOutputs(nodes: Nodes, options?: FaultOptions): Verb
  /** Sends your service (--app) up to 100 inputs at once. */
  backlog(nodes: Nodes, options?: FaultOptions): Verb
  /** Holds the thread that writes the log line in `when`, while the rest of its server runs on. */
  hold(nodes: Nodes, options?: FaultOptions): Verb
  /** Holds back one request of one input of your service (--app), and what follows it on its connection. */
  holdRequest(nodes: Nodes, options?: FaultOptions & Given<{ point?: number }>): Verb
  /** Resets the connection of each result of your service (--app), unless inputs come over it too. */
  refuseOutputs(nodes: Nodes, options?: FaultOptions): Verb
  /** Resets every connection of your service (--app) to a relayed database, and each new one. */
  refuseDatabase(nodes: Nodes, options?: FaultOptions): Verb
  /** Delays each request on one connection of your service (--app) to a relayed database, so that a transaction commits late. */
  slowConnection(nodes: Nodes, options?: FaultOptions): Verb
  /** Fails the call on a file that `when` names, with EIO or ENOSPC. */
  failCall(nodes: Nodes, options?: FaultOptions & Given<{ error?: 'EIO' | 'ENOSPC' }>): Verb
  /** Shuts servers down, and starts them with other settings, variables, arguments or another version. */
  restart(nodes: Nodes, options?: FaultOptions & Given<{ set?: { readonly [name: string]: string | number | boolean }; env?: { readonly [name: string]:
    string | number | boolean }; args?: string | readonly string[]; version?: string }>): Verb
}
