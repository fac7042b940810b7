/** Transactions and their anomalies in words, for pages and terminals. */
import { guaranteeNamed, ISOLATION_NAMES, type IsolationName, type Statement } from '../harness/core/isolation.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import type { Anomaly, IsolationWitness } from '../harness/core/verdict.ts'
import { value } from './format.ts'

const ELEMENTS_SHOWN = 6

const LEVEL_WORDS: { readonly [name in IsolationName]?: string } = {
  causal: 'causal consistency',
  prefix: 'prefix consistency',
  serializable: 'serializability',
}

/** 'snapshot isolation', 'serializability in real-time order'. */
export function levelWords(name: string): string {
  if (!ISOLATION_NAMES.includes(name as IsolationName)) return name
  const { level, sessionOrder, realTime } = guaranteeNamed(name)
  const order = realTime ? ' in real-time order' : sessionOrder ? ' in session order' : ''
  return `${LEVEL_WORDS[level] ?? level.replaceAll('-', ' ')}${order}`
}

/** 'write skew (G2-item)'. */
export function anomalyWords({ name, isolation }: Anomaly): string {
  const phenomenon =
    isolation?.phenomenon.startsWith('G') === true ? ` (${isolation.phenomenon}${orderSuffix(isolation)})` : ''
  return `${name.replace(/(?<!^non|^anti)-/g, ' ')}${phenomenon}`
}

/** As in Elle, the name of a cycle says which order of the clients it needs. */
function orderSuffix({ cycle }: IsolationWitness): string {
  const kinds = cycle.map(({ kind }) => kind)
  return kinds.includes('real-time') ? '-realtime' : kinds.includes('session') ? '-process' : ''
}

/** The weakest broken level leads. */
export function isolationHeadline(anomaly: Anomaly, { breaks }: IsolationWitness): string {
  return `${levelWords(breaks).replace(/^./, (letter) => letter.toUpperCase())} is broken: ${anomalyWords(anomaly)}`
}

/** Which level was checked, and what else the history shows. Empty for a run without transactions. */
export function levelSentences({ results, scenario }: RunRecord): readonly string[] {
  const result = results.find(({ checker }) => checker === 'isolation')
  if (typeof result?.stats['level'] !== 'string') return []
  const level = levelWords(result.stats['level'])
  const allowed = (result.allowed ?? []).map(anomalyWords)
  const isPromised = (scenario.settings['check'] ?? 'promised') === 'promised'
  const relation = relationWords(result.stats['level'], result.anomalies[0]?.isolation?.breaks)
  return [
    isPromised
      ? `With these settings ${scenario.system} must keep ${level}${relation}.`
      : `The run was checked for ${level}${relation}.`,
    ...(allowed.length === 0 ? [] : [`That allows what this run shows: ${[...new Set(allowed)].join(', ')}.`]),
  ]
}

/** The headline names the weakest broken level, which the checked level implies. */
function relationWords(checked: string, broken = checked): string {
  if (broken === checked) return ''
  if (checked.endsWith('repeatable-read') && broken.endsWith('serializable'))
    return `, which includes ${levelWords(broken)} when no read has a predicate`
  return `, which includes the weaker ${levelWords(broken)}, so both are broken`
}

/** Of a long list it shows the end, where versions differ. */
export function statementWords([f, key, operand]: Statement, isAnswered: boolean): string {
  const shown =
    Array.isArray(operand) && operand.length > ELEMENTS_SHOWN
      ? `[…, ${value(operand.slice(-ELEMENTS_SHOWN), 60).slice(1)}`
      : value(operand, 60)
  if (f === 'r') return `read key ${key}${isAnswered ? ` → ${shown}` : ''}`
  return `${f === 'w' ? 'write' : f === 'inc' ? 'add' : f} ${shown} to key ${key}`
}
