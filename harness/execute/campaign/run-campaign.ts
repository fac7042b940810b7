/** Runs a campaign on worker threads. Results arrive in the order of seeds, so the number of threads does not change them. */

import { diagnosisOf } from '../../../reports/diagnosis/diagnosis.ts'
import { failingText } from '../../../reports/text/campaign.ts'
import { totalsText } from '../../../reports/total-sentences.ts'
import { entryPoint } from '../../core/entry-points.ts'
import { EnvironmentError } from '../../core/errors.ts'
import type { CampaignRecord, FailingSeed } from '../../core/results/campaign-record.ts'
import { totalsOf } from '../../core/results/totals.ts'
import type { UserCode } from '../../plugins/import-plugin.ts'
import { withoutHidden } from '../../run/judge/lost-write.ts'
import { campaignName } from '../../simulator/campaign/case-record.ts'
import { drawCase } from '../../simulator/campaign/draw/draw-case.ts'
import type { DrawOptions } from '../../simulator/campaign/draw/draw-options.ts'
import { inOrder } from '../../simulator/campaign/pool.ts'
import type { Explored, Tally } from '../../simulator/campaign/tally.ts'
import { displayPath } from '../display-path.ts'
import type { Observer } from '../observer.ts'
import { writeRunReports } from '../write-reports.ts'
import { partsOf, subjectOf } from './campaign-parts.ts'
import type { ExploreTask } from './explore-seed.ts'
import { keepCase } from './stored-case.ts'

export type Campaign = {
  readonly system: string
  readonly plugins: readonly UserCode[]
  readonly draw: DrawOptions
  readonly firstSeed: number
  readonly seeds: number
  readonly workers: number
}

export type CampaignOptions = {
  readonly out: string
  /** If true, the files of valid runs are written too, and not only those of failing runs. */
  readonly keep?: boolean
  readonly untilFailure?: boolean
}

/** The option `keep` stores at most this many valid cases. Any other case can be reproduced from its seed. */
const VALID_KEPT_MAX = 10
/** Only the first this many failing seeds are printed while the campaign runs. The progress line counts the others. */
const ANNOUNCED_MAX = 3

/**
 * Runs the campaign's seeds and adds each result to `tally`. The caller owns the tally, so that it can print it even
 * after an error or a signal.
 */
export async function runCampaign(
  campaign: Campaign,
  options: CampaignOptions,
  tally: Tally,
  observer: Observer,
): Promise<void> {
  const started = performance.now()
  let validLeft = options.keep === true ? VALID_KEPT_MAX : 0
  for await (const explored of exploreSeeds(campaign, observer.signal)) {
    const { seed, result } = explored
    const isFailing = result.verdict !== 'valid'
    const keeps = isFailing || validLeft-- > 0
    const { folder, cause } = keeps ? keepSeed(campaign, seed, options.out, observer) : {}
    tally.add(explored, folder, cause)
    const { record } = tally
    const failing = record.failing.at(-1)
    if (isFailing && failing !== undefined && record.failing.length <= ANNOUNCED_MAX) {
      observer.onMessage?.(failingText(failing))
      if (options.untilFailure === true) break
    }
    observer.onProgress?.(() => progressText(record, campaign.seeds, (performance.now() - started) / 1000))
  }
}

/** Yields the result of each seed of the campaign, in order, and writes no files. */
function exploreSeeds(campaign: Campaign, signal: AbortSignal | undefined): AsyncIterable<Explored> {
  const { system, firstSeed, seeds, workers, draw } = campaign
  const plugins = campaign.plugins.map(({ from }) => from)
  function* tasks(): Generator<ExploreTask> {
    for (let i = 0; i < seeds; i++) yield { system, seed: firstSeed + i, draw, plugins }
  }
  return exploreTasks(tasks(), workers, signal)
}

/** Yields the result of each task, in order. Only a few tasks are read ahead of the results. */
export function exploreTasks(
  tasks: Iterable<ExploreTask>,
  workers: number,
  signal: AbortSignal | undefined,
): AsyncIterable<Explored> {
  const module = entryPoint('harness/execute/campaign/explore-worker')
  return inOrder<ExploreTask, Explored>(tasks, { module, workers, signal })
}

/**
 * Runs the seed again and writes its files. A failed write causes only a warning, since the seed reproduces the run.
 */
function keepSeed(
  { system, draw, plugins }: Campaign,
  seed: number,
  out: string,
  observer: Observer,
): Pick<FailingSeed, 'folder' | 'cause'> {
  const drawn = drawCase(seed, subjectOf(system), draw)
  try {
    const kept = keepCase(drawn, partsOf(drawn), out, campaignName(drawn), plugins)
    writeRunReports(kept, observer)
    const folder = displayPath(kept.directory)
    const diagnosis = diagnosisOf(kept.record, kept.history)
    if (diagnosis === undefined) return { folder }
    const { headline, what, why } = diagnosis
    // `--expect` also accepts the anomaly that had hidden a loss.
    const hiding = diagnosisOf({ ...kept.record, results: withoutHidden(kept.record.results) }, kept.history)
    const names = [...new Set([...diagnosis.names, ...(hiding?.names ?? [])])]
    const totals = totalsText(totalsOf(kept.record))
    return { folder, cause: { headline, totals, what, ...(why !== undefined && { why }), anomalies: names } }
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error
    observer.onMessage?.(`warning: the run of seed ${seed} was not kept: ${error.message}`)
    return {}
  }
}

function progressText({ seeds, simulatedNs, verdicts }: CampaignRecord, all: number, seconds: number): string {
  const failing = verdicts.invalid + verdicts.unknown
  const speed = `${(seeds / seconds).toFixed(1)} runs/s, ${Math.round(simulatedNs / 1e9 / seconds)} simulated s/s`
  return `${seeds} of ${all} seeds · ${speed} · ${failing} not valid`
}
