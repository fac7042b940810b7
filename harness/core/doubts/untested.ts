/** The reasons why a run tested less than it was meant to. */
import type { Reasons } from './reason.ts'

export const MISSED_FAULTS = {
  'fault-missing': {
    meaning: 'A requested fault never came.',
    remedy: 'Use a longer --time.',
  },
  'fault-impossible': {
    meaning: 'A requested fault is not possible on this cluster.',
    remedy: 'See why the fault was left out, and name other faults in --nemesis.',
  },
  'fault-unconfirmed': {
    meaning: 'Ordeal tried a fault, but it was skipped, or no measurement confirmed it.',
    remedy: 'See in history.jsonl what was measured instead, and check the machine with `ordeal doctor`.',
  },
  'fault-harmless': {
    meaning: 'A fault was in force, but it touched nothing that the system uses.',
    remedy: 'Check that the fault aims at the nodes, files or clocks that the system uses.',
  },
  'no-failover': {
    meaning: 'Faults aimed at the leader, but no other node was seen to take over.',
    remedy: 'Let faults outlast the election, with a longer --fault-time.',
  },
  'plan-not-followed': {
    meaning: 'A step of a plan came late, or not at all.',
    remedy: 'Compare the steps in the report with the plan, and correct the first one that went wrong.',
  },
  'not-reached': {
    meaning: 'A scenario did not force its situation, or stopped before its end.',
    remedy: 'Run the scenario again. If it always stops at the same step, look at that step in the report.',
  },
  'risk-untested': {
    meaning: 'A risky setting was not tried or did no damage, or the settings could not be read.',
    remedy: 'Do not take the settings for safe. Change the risky ones, or try another --seed.',
  },
} as const satisfies Reasons

export const IDLE_CLIENTS = {
  'no-success': {
    meaning: 'A kind of request never succeeded.',
    remedy: "Look for the cause in the clients' errors, which are in the history.",
  },
  'too-few-operations': {
    meaning: 'The history lacks the operations that would test the guarantee.',
    remedy: 'Let the clients run longer, or send more requests.',
  },
  'no-results': {
    meaning: 'Inputs of a service had no result even without a fault, so ordeal injected none.',
    remedy:
      'Give a --message that the service neither filters out nor rejects. If it is only slow, give a longer --set quiet=TIME.',
  },
  'client-broken': {
    meaning: "A client's answers broke its contract.",
    remedy: 'Fix the client, and test it with `ordeal client-check`.',
  },
  'client-undecided': {
    meaning: 'A client that the run should have kept was replaced, or may be stuck.',
    remedy: "Look at the client's errors. If it is only slow, give a longer --client-recovery.",
  },
  'test-incomplete': {
    meaning: 'A test with `cluster()` recorded nothing, never asked for an address, or did not complete `check()`.',
    remedy: "Connect to the cluster's addresses, record the calls with messages() or register(), and wait for check().",
  },
} as const satisfies Reasons

export const UNSEEN_END = {
  'no-final-read': {
    meaning: 'The final reads are missing or incomplete, so they neither prove nor rule out a loss.',
    remedy: 'Look for the cause in the last operations of the history.',
  },
  'final-read-unclear': {
    meaning: "A test's verdict depends on what its `finalRead` lists, and the broker's facts do not show that.",
    remedy: "Pass `finalReadOf: 'results'` or `finalReadOf: 'broker'` to messages().",
  },
  'unfit-setup': {
    meaning: 'The results of a service, or the settings of its queues, cannot show what the verdict needs.',
    remedy: 'Change the set-up as the result says.',
  },
  'loss-undecided': {
    meaning: 'The last reads miss an acknowledged write, but they may be stale, or the settings allow its removal.',
    remedy: 'Treat it as a possible loss. To decide it, run again with reads that must be current.',
  },
  'delivery-pending': {
    meaning: 'Messages, events or their effects stood still, or were still on their way at the end.',
    remedy: 'Check in the logs whether the delivery is stuck or only slow.',
  },
  'no-working-leader': {
    meaning: 'An election did not produce exactly one working leader in time.',
    remedy: "See on the report's timeline who led, and check the timeouts of the election.",
  },
} as const satisfies Reasons
