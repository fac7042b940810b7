/** Counts the gaps between successes in history.jsonl with none of ordeal's code, and compares a record with them. */
import { join } from 'node:path'
import { readJsonLines } from '../support/records.ts'

const KINDS = { write: ['write', 'cas', 'send', 'publish'], read: ['read', 'poll', 'consume', 'drain'] }
const seconds = (ns) => Math.round(ns / 1e7) / 100

function gapsOf(ops, { of, node, key }) {
  const gaps = [{ fromNs: 0, toNs: Infinity, sent: [] }]
  for (const op of ops) {
    if (!KINDS[of].includes(op.f) || (node && op.node !== node) || (key && op.key !== key)) continue
    if (op.type === 'invoke') gaps.at(-1).sent.push(op)
    if (op.type !== 'ok' || op.value?.applied === false) continue
    gaps.at(-1).toNs = op.time
    gaps.push({ fromNs: op.time, toNs: Infinity, sent: [] })
  }
  return gaps
}

/** Returns the longest gap in the writes of each scope beside the stated bounds, and every disagreement. */
export function recount(folder, { service: { outages }, faults, scenario, conditions }) {
  const ops = readJsonLines(join(folder, 'history.jsonl'))
  const problems = outages.flatMap((outage) => {
    const { fromNs, toNs } = gapsOf(ops, outage).find(({ sent }) => sent.some(({ index }) => index === outage.ops[0]))
    const isWithin = outage.leastNs <= toNs - fromNs && toNs - fromNs <= (outage.mostNs ?? Infinity)
    return isWithin ? [] : [`the gap at ${seconds(fromNs)} s lies outside its bounds`]
  })
  const each = (field) => [...new Set(ops.flatMap((op) => op[field] ?? []))].map((name) => ({ [field]: name }))
  const longest = [{}, ...each('node'), ...(scenario.workload === 'log' ? each('key') : [])].map(({ node, key }) => {
    const ended = gapsOf(ops, { of: 'write', node, key }).filter(({ toNs }) => toNs < Infinity)
    const gap = ended.reduce((a, b) => (b.toNs - b.fromNs > a.toNs - a.fromNs ? b : a))
    const own = outages.filter((outage) => outage.of === 'write' && outage.node === node && outage.key === key)
    // A record keeps only the worst outage of a node, which may be one that never ended.
    const stated = own.find(({ fromNs }) => gap.fromNs <= fromNs && fromNs < gap.toNs)
    const [scope, lengthNs] = [node ?? key ?? 'cluster', gap.toNs - gap.fromNs]
    const isPause = conditions.pauses.some(({ fromNs, toNs }) => fromNs < gap.toNs && toNs > gap.fromNs)
    if (lengthNs > 1e9 && !isPause && !stated && !(node && own.length > 0))
      problems.push(`the longest gap of ${scope} is missing`)
    return { scope, counted: seconds(lengthNs), stated: stated && [stated.leastNs, stated.mostNs].map(seconds) }
  })
  for (const { fault, nodes, firstStepNs, phases } of faults.filter(({ type }) => type === 'kill')) {
    const refusal = ops.find(
      ({ time, node, error }) => time > phases.planned && nodes.includes(node) && /ECONNRE/.test(error?.message),
    )
    if (refusal?.time < (firstStepNs ?? phases.applied)) problems.push(`kill ${fault} is dated after its first effect`)
  }
  return { outages: outages.length, longest, problems }
}
