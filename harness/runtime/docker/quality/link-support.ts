/**
 * Tests whether the engine's kernel can degrade links, by setting up a packet queue and a traffic class in a temporary
 * container without a network. If the engine or the helper image is missing, nothing is reported, and a run will reveal
 * any problem.
 */
import { imageTag } from '../images/image-tag.ts'
import { LINKS_IMAGE } from '../images/links-image.ts'
import { runLabels } from '../labels.ts'
import { ownIdentity } from '../process-identity.ts'
import { CONTAINER_KINDS } from '../rights.ts'

/**
 * The reasons why the kernel cannot degrade links (`quality`) or limit their bandwidth (`rate`). A field is absent if
 * no problem is known.
 */
export type LinkRefusals = { readonly quality?: string; readonly rate?: string }

const DEADLINE_MS = 20_000

const TRY = [
  'echo support | ordeal-links 2>/dev/null',
  'tc qdisc add dev lo root handle 1: htb && tc filter add dev lo parent 1: protocol ip prio 1 u32 match ip dst 198.18.0.1/32 flowid 1:0',
  'echo "{\\"tc\\":$?}"',
].join('; ')

let trying: Promise<void> | undefined
let known: LinkRefusals = {}

/** Returns the result of `tryLinks`, which is empty until that has finished. */
export function linkRefusals(): LinkRefusals {
  return known
}

/**
 * Tests the kernel's support for link faults. The first call takes half a second, and later calls reuse its result. It
 * never rejects.
 */
export function tryLinks(): Promise<void> {
  trying ??= tried().then((printed) => {
    known = readRefusals(printed)
  })
  return trying
}

async function tried(): Promise<string> {
  // These modules load lazily, because the command line imports this file for simulated runs too.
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
    return '' // If the kernel test cannot run, report no problem. A run will reveal any.
  }
}

/**
 * Parses the output of the kernel test, which has the daemon's reply and tc's exit code. It is exported for its tests.
 */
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
