/** Chooses the checker for a standalone history file, from the options or else from the file's contents. */
import { realpathSync, statSync } from 'node:fs'
import { formatOfFile, refuse, shortened } from '../../../checkers/history-file.ts'
import { MODELS } from '../../../checkers/linearizability/models/index.ts'
import type { CheckedFile } from '../../../reports/checked-file.ts'
import { UsageError } from '../../core/errors.ts'
import { configFile } from '../../plugins/config-file.ts'
import { byModel, isReadByModel } from './by-model.ts'
import { assertOptionNames, type Check, isOwnModel, namesNoJudge, namesOtherChecker } from './check-options.ts'
import { START_BYTES } from './history-source.ts'

/** Matches the first step of a list or register transaction, to detect a file of transactions that may be too large to parse twice. */
const FIRST_STEP = /(?::value\s|"value"\s*:|:txn\s)\s*\[\s*\[\s*"?:?(?:append|r|w)"?[\s,]/
/** Detects transactions in jepsen.log. It matches only op lines, as the kafka test's logged generator also contains `append`. */
const FIRST_LOGGED_STEP = /:(?:invoke|ok)(?:\s|\\t)+:txn(?:\s|\\t)+\[\s*\[\s*"?:?(?:append|r|w)"?[\s,]/
/** The fields of Porcupine's types Operation and Event, as Go writes them to JSON. */
const PORCUPINE_FIELDS = [
  [/"input"\s*:/i, /"call(?:_?time)?"\s*:/i],
  [/"client_?id"\s*:/i, /"kind"\s*:/i, /"id"\s*:/i],
]
const MAY_LAG =
  " Maelstrom's counters may lag until their final reads. If this is one, give its history.edn, which marks them."

// Loading a checker takes longer than checking a small file, so each is loaded only when it is needed.
const workloads = () => import('./by-workload.ts')
const byIsolation = async (check: Check) => (await import('./by-isolation.ts')).byIsolation(check)

export async function checkFile(check: Check): Promise<CheckedFile> {
  const result = await asNamed(check).catch((error: unknown) => refuseFile(check, error))
  // Announce the verdict, unless this was an isolation check: that announces its own early, since explaining it can take much longer.
  if (result.level === undefined) check.onVerdict(result)
  return result
}

async function refuseFile({ source }: Check, error: unknown): Promise<never> {
  const start = isMalformed(error) && source.etcdFiles.length === 0 ? source.plainStart : ''
  const isOfPorcupine = PORCUPINE_FIELDS.some((fields) => fields.every((field) => field.test(start)))
  if (
    !isOfPorcupine ||
    /"f"\s*:|:invoke\b/.test(start) ||
    (await workloads()).isEtcdReport(start.slice(start.indexOf('{')))
  )
    refuse(source.path, error)
  throw new UsageError(
    'HISTORY_MALFORMED',
    `${source.path}: this is a history of Porcupine as JSON, and only your model in Go knows what its inputs and outputs mean`,
    {
      hint:
        'Write one line for each call, and one with "type":"ok" and the output for each return. Then add a model, such as --model kv.\n' +
        'A call looks like {"process":0,"type":"invoke","f":"put","key":"a","value":"x","time":1}',
      facts: { path: source.path },
    },
  )
}

async function asNamed(check: Check): Promise<CheckedFile> {
  const { source, options } = check
  const { isolation, model, checker, plugin = [] } = options
  if (source.etcdFiles.length > 0) return (await workloads()).byEtcdModel(check)
  const hasOnlyTransactions =
    source.isFolder ||
    source.file !== source.path ||
    /^(?:dbcop|cobra|plume|awdit)$/.test(source.format) ||
    /\.bincode$/i.test(source.file)
  if (isolation !== undefined || (hasOnlyTransactions && namesNoJudge(options))) return byIsolation(check)
  if (plugin.length > 0 || (configFile() !== undefined && trustsConfig(check)))
    await (await import('../../plugins/plugins-of-options.ts')).loadNamed({ plugin })
  if (checker !== undefined) checker.forEach((await import('../../../checkers/index.ts')).checkerNamed)
  assertOptionNames(options)
  // A plugin's checker may be meant to judge a file in ordeal's own format, and needs no model for that.
  return model !== undefined || (plugin.length > 0 && isForAllCheckers(check)) ? asObject(check) : asShown(check)
}

/** If the folder being checked is the working folder, its config file may have come from anybody, and is not trusted by default. */
function trustsConfig({ given, options }: Check): boolean {
  return options.trustPlugins === true || !statSync(given).isDirectory() || realpathSync(given) !== realpathSync('.')
}

async function asShown(check: Check): Promise<CheckedFile> {
  const { source, options } = check
  const { checker = [] } = options
  if (checker.length === 0 && showsTransaction(source.plainStart)) return byIsolation(check)
  const { byEtcdModel, byKafkaPieces, byWorkload, FILE_WORKLOADS, isEtcdReport, takes } = await workloads()
  const named = checker.length === 1 ? FILE_WORKLOADS.find(({ name }) => name === checker[0]) : undefined
  if (named === undefined && namesOtherChecker(options)) return asObject(check)
  const isModelWanted = checker.length > 0 || options.initial !== undefined || options.jobs !== undefined
  const inPieces = source.fastReader === 'kafka' && (named?.name === 'log' || !isModelWanted) && byKafkaPieces(check)
  if (inPieces) return named === undefined ? chosen(inPieces) : inPieces
  const text = unlessOwn(check, () => source.text()) ?? ''
  if (isEtcdReport(text)) return byEtcdModel(check)
  if (checker.length === 0 && (await isOfTransactions(text))) return byIsolation(check)
  if (unlessOwn(check, () => source.operations()) === undefined) return asObject(check)
  if (named === undefined) return asOperationsShow(check, isModelWanted)
  return isForAllCheckers(check) && !takes(named, source.operations()) ? asObject(check) : byWorkload(check, named)
}

async function asOperationsShow(check: Check, isModelWanted: boolean): Promise<CheckedFile> {
  const { source, options } = check
  const { byWorkload, shownBy, withoutWrites } = await workloads()
  const shown = shownBy(source.operations(), isModelWanted)
  if (shown.type === 'transactions') return byIsolation(check)
  if (shown.type === 'workload') return chosen(byWorkload(check, shown.workload))
  if (shown.type === 'model') {
    const { model } = shown
    const result = await asObject({ ...check, options: { ...options, model } })
    const mayLag = model === 'counter' && result.verdict === 'invalid' && !isModelWanted
    return { ...result, choice: `Chose --model ${model}, which fits the file's operations.${mayLag ? MAY_LAG : ''}` }
  }
  const missing = (why: string, hint: string) => new UsageError('MODEL_MISSING', source.path + why, { hint })
  if (shown.type === 'foreign') {
    if (isForAllCheckers(check)) return asObject(check)
    throw missing(
      `: no model or checker knows all of its functions: ${shortened(shown.functions.join(', '))}`,
      '`ordeal list models NAME` shows the functions of each --model. Rename yours to fit, or write a model with `ordeal new model`.',
    )
  }
  if (shown.type === 'reads' || shown.candidates.length === 0)
    return isForAllCheckers(check) ? asObject(check) : withoutWrites(check)
  const hint = `Add one of: ${shown.candidates.join(', ')}`
  try {
    if (isForAllCheckers(check)) return { ...(await asObject(check)), choice: `The file fits several models. ${hint}` }
  } catch (error) {
    if (!isMalformed(error)) throw error
  }
  throw missing(' fits several models, and does not show which was promised', hint)
}

/**
 * A history of registers or plain lists in ordeal's own format goes to all checkers. Other formats and data types get only the model's linearizability check,
 * as does a file that bends ordeal's format, for example with named clients or with keys inside the values.
 */
async function asObject(check: Check): Promise<CheckedFile> {
  if (!isForAllCheckers(check)) return byModel(check)
  const mayBeFreer = check.options.model !== undefined && !namesOtherChecker(check.options)
  try {
    const result = (await import('./by-checkers.ts')).byCheckers(check)
    if (!(mayBeFreer && result.isUnread && isReadByModel(check))) return result
  } catch (error) {
    if (!isMalformed(error)) throw error
    const hint = `${error.hint}\nWith --model alone, clients with names, times that go back and numbers of 64 bits are read, too.`
    if (!mayBeFreer) throw new UsageError(error.code, error.message, { hint, facts: error.facts })
  }
  return byModel(check)
}

function isForAllCheckers({ source, options: { model, initial, jobs } }: Check): boolean {
  const isRegister = MODELS.some(({ name, effect }) => name === model && effect !== undefined)
  if (!source.isOwnFormat || initial !== undefined) return false
  const isPlainList = model === 'list-append' && jobs === undefined && !/"f"\s*:\s*"txn"/.test(source.plainStart)
  return model === undefined || isRegister || isPlainList || isOwnModel(model)
}

function chosen(result: CheckedFile): CheckedFile {
  const choice = `Chose ${result.checked}, which fits the file's operations. --model or --checker chooses another.`
  return { ...result, choice }
}

function showsTransaction(text: string): boolean {
  const start = text.slice(0, START_BYTES)
  return formatOfFile(start) === 'jepsen-log' ? FIRST_LOGGED_STEP.test(text) : FIRST_STEP.test(start)
}

async function isOfTransactions(text: string): Promise<boolean> {
  const { isDbcopText, textFormatOf } = await import('isolation-ts')
  const start = text.slice(0, START_BYTES)
  return showsTransaction(text) || textFormatOf(start) !== undefined || isDbcopText(text)
}

/** If a file looks like ordeal's own format but its first line is malformed, the error comes from that format's reader. */
function unlessOwn<Read>(check: Check, read: () => Read): Read | undefined {
  try {
    return read()
  } catch (error) {
    if (isForAllCheckers(check) && isMalformed(error) && (error.facts['line'] ?? 1) === 1) return undefined
    throw error
  }
}

function isMalformed(error: unknown): error is UsageError {
  return error instanceof UsageError && error.code === 'HISTORY_MALFORMED'
}
