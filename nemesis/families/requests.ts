/** The faults between the user's service and its brokers. They hit only the instances of `--app` and `app()`. */

import type { HeldRequests } from '../../harness/core/faults/requests.ts'
import { readParameter } from '../../harness/core/plan/declaration.ts'
import type { PlanFamily } from './built-in-family.ts'

function onRequests(type: string, summary: string, sentence: string): Omit<PlanFamily, 'apply'> {
  return {
    type,
    summary,
    sentence,
    needs: ['requests'],
    targets: ['one', 'all'],
    plan: (_random, target) => ({ type, target, parameters: {} }),
    verify: ({ id }) => [{ port: 'requests', fault: id }],
    heal: () => [],
  }
}

function holding(kind: HeldRequests, summary: string): PlanFamily {
  return {
    ...onRequests(`hold-${kind}`, summary, `The ${kind} of {nodes} were held`),
    apply: ({ id, hit }) => [{ port: 'requests', do: 'hold', kind, fault: id, nodes: hit }],
    heal: ({ id, hit }) => [{ port: 'requests', do: 'pass', fault: id, nodes: hit }],
  }
}

function instant(type: 'disconnect' | 'fail-outputs' | 'backlog', summary: string, sentence: string): PlanFamily {
  return {
    ...onRequests(type, summary, sentence),
    isInstant: true,
    endsAtOnce: true,
    apply: ({ id, hit }) => [{ port: 'requests', do: type, fault: id, nodes: hit }],
  }
}

export const holdOutputs: PlanFamily = holding(
  'outputs',
  'holds back the results of your service (--app), while its commits pass',
)

export const holdCommits: PlanFamily = holding(
  'commits',
  'holds back the commits or acknowledgements of your service (--app)',
)

const OF_POINT = { point: { min: 1, max: 1_000, help: "The request's number among those that one input causes." } }

export const holdRequest: PlanFamily = {
  ...onRequests(
    'hold-request',
    'holds back one request of one input of your service (--app), and what follows it on its connection',
    'One request of {nodes} was held',
  ),
  parameters: OF_POINT,
  plan: (_random, target) => ({ type: 'hold-request', target, parameters: { point: 1 } }),
  apply: ({ id, hit, fault }) => [
    { port: 'requests', do: 'hold-one', point: readParameter(fault, OF_POINT, 'point'), fault: id, nodes: hit },
  ],
  heal: holdOutputs.heal,
}

export const refuseOutputs: PlanFamily = {
  ...onRequests(
    'refuse-outputs',
    'resets the connection of each result of your service (--app), unless inputs come over it too',
    'The outputs of {nodes} kept failing',
  ),
  apply: ({ id, hit }) => [{ port: 'requests', do: 'refuse', fault: id, nodes: hit }],
  heal: holdOutputs.heal,
}

export const refuseDatabase: PlanFamily = {
  ...onRequests(
    'refuse-database',
    'resets every connection of your service (--app) to a relayed database, and each new one',
    'The database refused {nodes}',
  ),
  apply: ({ id, hit }) => [{ port: 'requests', do: 'refuse-database', fault: id, nodes: hit }],
  heal: holdOutputs.heal,
}

export const slowConnection: PlanFamily = {
  ...onRequests(
    'slow-connection',
    'delays each request on one connection of your service (--app) to a relayed database, so that a transaction commits late',
    'One connection of {nodes} to a database was slow',
  ),
  apply: ({ id, hit }) => [{ port: 'requests', do: 'slow-connection', fault: id, nodes: hit }],
  heal: holdOutputs.heal,
}

export const cutOff: PlanFamily = {
  ...onRequests(
    'cut-off',
    'lets nothing pass between your service (--app) and the servers, as `isolate` on an instance does',
    'Nothing passed between {nodes} and the servers',
  ),
  apply: ({ id, hit }) => [{ port: 'requests', do: 'cut-off', fault: id, nodes: hit }],
  heal: holdOutputs.heal,
}

export const disconnect: PlanFamily = instant(
  'disconnect',
  'resets the connections of your service (--app), and drops what was held',
  'The connections of {nodes} were reset',
)

export const failOutputs: PlanFamily = instant(
  'fail-outputs',
  'resets the connections on which outputs are held, unless inputs come over them too',
  'The held outputs of {nodes} failed',
)

export const backlog: PlanFamily = instant(
  'backlog',
  'sends your service (--app) up to 100 inputs at once',
  '{nodes} got a backlog of inputs',
)
