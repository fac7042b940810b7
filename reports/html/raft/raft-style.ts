/** The additional style sheet for the logs and messages of Raft nodes. */
import { constantMarkup } from '../markup.ts'

/** Terms cycle through these colours. None is red, which is reserved for violations. */
const COLOURS = ['--term-0', '--term-1', '--term-2', '--term-3', '--term-4']
export const TERM_COLOURS: number = COLOURS.length

const TERMS = COLOURS.map(
  (colour, i) => `.term-${i} { --term: var(${colour}); }
svg .leads.s-${i} { stroke: var(${colour}); }
svg .t-${i} { fill: color-mix(in srgb, var(${colour}) 26%, var(--card)); stroke: var(${colour}); }
svg .leader.t-${i} { fill: color-mix(in srgb, var(${colour}) 45%, var(--card)); }`,
).join('\n')

/**
 * The class `wide-N` keeps a diagram at about N hundred pixels, so that it scrolls on a narrower page instead of
 * shrinking.
 */
const WIDTHS = Array.from(
  { length: 11 },
  (_, i) => `.scroll > .wide-${i + 1} { min-width: ${(i + 1) * 95}px; max-width: ${(i + 1) * 105}px; }`,
).join('\n')

export const RAFT_STYLE = constantMarkup(`
${TERMS}
.moments { display: flex; flex-wrap: wrap; gap: 24px 32px; margin-top: 16px; }\
 .moments > * { min-width: 47%; max-width: 100%; }
table.log { width: auto; }
table.log caption { color: var(--text); font-weight: 600; font-size: 14px; }
table.log th, table.log td { border-bottom: 0; padding: 3px 8px 3px 0; vertical-align: middle; }
table.log .cell { text-align: center; padding: 3px 4px; min-width: 58px; position: relative; }
table.log .gap-cell { padding: 3px 0; text-align: center; color: var(--soft); width: 16px; }
table.log tr.actor th { box-shadow: inset 3px 0 0 0 var(--text); padding-left: 8px; }
.role { display: block; font-weight: 400; font-size: 11.5px; color: var(--soft); }
.entry { display: inline-block; min-width: 56px; padding: 1px 4px 2px; border-radius: 5px; color: var(--text);\
 border: 2px dashed var(--term, var(--soft)); background: var(--card); vertical-align: middle; }
.entry b { display: block; font-size: 12.5px; line-height: 1.25; white-space: nowrap; }
.entry small { display: block; font-size: 10.5px; line-height: 1.2; white-space: nowrap; }
.entry.subject { position: relative; }
.entry.subject::before { content: "★" / ""; position: absolute; top: -9px; left: -7px; font-size: 13px; line-height: 1; }
.vacant::before { content: "–" / ""; color: var(--soft); }
.entry.committed { border-style: solid; background: color-mix(in srgb, var(--term, var(--soft)) 42%, var(--card)); }
.entry.early { border-color: var(--witness); background: var(--witness-wash); }
.entry.contradicts { border-color: var(--witness); }
.entry .differs { font-style: normal; font-size: 11px; margin-left: 2px; }
.log-key { margin-top: 6px; display: flex; flex-wrap: wrap; gap: 6px 20px; align-items: center; }\
 .log-key .entry { min-width: 26px; text-align: center; margin-right: 4px; } .log-key .entry b { font-size: 12px; }
.unseen { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%); }
svg .message { stroke-width: 1.5; fill: none; }
svg .message.entry { stroke: var(--ok); } svg .message.election { stroke: var(--text); }\
 svg .message.cut { stroke: var(--info); stroke-dasharray: 5 3; } svg .message.lost { stroke: var(--witness); }
svg .head.entry { fill: var(--ok); } svg .head.election { fill: var(--text); } svg .head.cut { fill: var(--info); }
svg .said { font-size: 11px; }\
 svg .halo { paint-order: stroke; stroke: var(--card); stroke-width: 3px; stroke-linejoin: round; }
svg g:target .message { stroke-width: 3; }
svg .lifeline { stroke: var(--line); stroke-width: 1.5; fill: none; }
svg .leads { stroke-width: 5; fill: none; stroke-opacity: 0.75; }
svg .is-down { stroke: var(--card); stroke-width: 3; stroke-dasharray: 4 4; fill: none; }
svg .event-line { stroke: var(--line); stroke-width: 1; stroke-dasharray: 2 3; fill: none; }
${WIDTHS}
/* On a phone a log wraps below the name of its node. It needs no header, because each entry names its index. */
@media screen and (max-width: 640px) {
  .moments > * { width: 100%; } .moments .scroll > table.log { width: 100%; } .moments thead { display: none; }
  .moments tr { display: flex; flex-wrap: wrap; align-items: center; }
  .moments table.log th { flex-basis: 100%; max-width: none; } .moments .role { display: inline; margin-left: 8px; }
}
@media print { .scroll > [class^="wide-"] { min-width: 0; } }
`)
