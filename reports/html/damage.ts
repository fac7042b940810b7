/** Says on a page when the damaged operations were acknowledged, with links to them on the timeline. */
import { type NamedDamage, timingText } from '../damage.ts'
import type { FaultView } from '../fault-view.ts'
import { html, type Markup } from './markup.ts'

export function timingSentences(damages: readonly NamedDamage[], faults: readonly FaultView[]): readonly Markup[] {
  return damages.flatMap((damage) => {
    const timing = timingText(damage, faults)
    const link = html`<a href="#timeline?outcome=${damage.kind}">${damage.title}</a>`
    return timing === undefined ? [] : html`<p>Of ${link}, ${timing}</p>`
  })
}
