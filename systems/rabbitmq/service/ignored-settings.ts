/** The settings of queues reach only ordeal's own clients. A service declares its queues itself, or gets plain quorum queues. */
import type { IgnoredSetting } from '../../../harness/contracts/service-support.ts'
import type { Scenario } from '../../../harness/core/scenario.ts'

const OF_QUEUES = /^(queue\.|queue-type=(?!quorum)|dead-letter=on)/
/** Ordeal's own declarations have these. */
const AS_DECLARED = /^queue\.(durable=true|auto_delete=false|x-queue-type=quorum|x-delivery-limit=20)$/
/** A classic queue has no delivery limit. */
const KEEPS = /^(dead-letter=on|queue-type=classic|queue\.x-delivery-limit=-1)$|^queue\.x-dead-letter-exchange=/
const DROPS =
  /^queue\.(durable=false|auto_delete=true|x-(message-ttl|expires|max-age|max-length(-bytes)?|delivery-limit)=\d)/

export function ignoredSettings({
  settings,
  configuration,
}: Pick<Scenario, 'settings' | 'configuration'>): readonly IgnoredSetting[] {
  const texts = Object.entries(settings).map(([name, value]) => `${name}=${value}`)
  const ignored = texts.filter((text) => OF_QUEUES.test(text) && !AS_DECLARED.test(text))
  // A file's own exchange for dead letters never becomes a setting.
  const fileHasDeadLetters = configuration?.omitted.some(({ reason }) => /dead.letter/.test(reason)) === true
  // What a queue with dead letters drops is not lost, unless the queue itself is.
  const hasDeadLetters = fileHasDeadLetters || ignored.some((text) => text.includes('dead-letter'))
  const drops = (text: string) => DROPS.test(text) && !(hasDeadLetters && /ttl|length|limit/.test(text))
  const effectOf = (text: string) => (KEEPS.test(text) ? 'keeps' : drops(text) ? 'drops' : 'none')
  const all = ignored.map((text): IgnoredSetting => ({ text, effect: effectOf(text) }))
  if (configuration?.files.queue === undefined) return all
  return [{ text: '--queue-config', effect: fileHasDeadLetters ? 'keeps' : 'none' }, ...all]
}
