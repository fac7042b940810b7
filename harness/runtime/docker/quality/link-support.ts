/**
 * Whether the engine's kernel can make links bad, tried in a container without a network that is gone afterwards: a packet queue
 * with the rule that fills it, and a class with the filter that chooses it. Where an engine or the image is missing nothing is
 * known, and a run will tell.
 */
import { imageTag } from '../images/image-tag.ts'
import { LINKS_IMAGE } from '../images/links-image.ts'
import { runLabels } from '../labels.ts'
import { ownIdentity } from '../process-identity.ts'
import { CONTAINER_KINDS } from '../rights.ts'

/** What is missing, by port; absent where nothing is known to be. */
export type LinkRefusals = { readonly quality?: string; readonly rate?: string }

const DEADLINE_MS = 20_000

const TRY = [
  'echo support | ordeal-links 2>/dev/null',
  'tc qdisc add dev lo root handle 1: htb && tc filter add dev lo parent 1: protocol ip prio 1 u32 match ip dst 198.18.0.1/32 flowid 1:0',
  'echo "{\\"tc\\":$?}"',
].join('; ')

let trying: Promise<void> | undefined
let known: LinkRefusals = {}

/** What `tryLinks` has found; empty before. */
export function linkRefusals(): LinkRefusals {
  return known
}

/** Takes half a second at the first call; later ones know the answer. Never rejects. */
export function tryLinks(): Promise<void> {
  trying ??= tried().then((printed) => {
    known = readRefusals(printed)
  })
  return trying
}

async function tried(): Promise<string> {
  // Loaded here: the command line imports this file for simulated runs, too, and those should not wait for it.
  const [{ connectEngine }, { imageExists }, { runOnce }] = await Promise.all([
    import('../engine/engine.ts'),
    import('../images/images.ts'),
    import('../run-once.ts'),
  ])
  try {
    const { docker } = await connectEngine()
    const image = imageTag(LINKS_IMAGE)
    if (!(await imageExists(docker, image))) return ''
    const { stdout } = await runOnce(docker, {
      image,
      labels: runLabels(`links-${process.pid}`, ownIdentity(), new Date().toISOString()),
      command: ['bash', '-c', TRY],
      rights: CONTAINER_KINDS.trial,
      place: { NetworkMode: 'none' },
      deadlineMs: DEADLINE_MS,
    })
    return stdout
  } catch {
    return '' // nothing is known: a run will tell
  }
}

/** Of the lines that the trial prints: the daemon's answer, and tc's exit code. Exported for its tests. */
export function readRefusals(printed: string): LinkRefusals {
  const answers = printed.split('\n').flatMap((line) => (line.startsWith('{') ? [JSON.parse(line) as Answer] : []))
  const queue = answers.find(({ error }) => error !== undefined)?.error
  const tc = answers.find((answer) => answer.tc !== undefined)?.tc
  return {
    ...(queue === undefined ? {} : { quality: `the kernel cannot hold packets for us (NFQUEUE): ${queue}` }),
    ...(tc === undefined || tc === 0 ? {} : { rate: 'the kernel cannot limit links (sch_htb, cls_u32)' }),
  }
}

type Answer = { readonly error?: string; readonly tc?: number }
