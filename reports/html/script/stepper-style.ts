/** The style sheet of stepper.ts. All frames share the rows of one grid, so that nothing shifts when the step changes. */
import { constantMarkup } from '../markup.ts'

/** The style sheet needs a rule for each frame, so their number is limited. */
export const MOST_FRAMES = 40

const CHOSEN = Array.from(
  { length: MOST_FRAMES },
  (_, i) => `.stepper:has(.step:nth-child(${i + 1}) :checked) :is(.frames, .cited) > :nth-child(${i + 1})`,
).join(',\n')

const CONTROLS = `
.stepper { container-type: inline-size; margin-top: 16px; scroll-margin-top: 12px; }
.stepper .controls { display: flex; flex-wrap: wrap; align-items: center; gap: 8px 6px; position: relative; }
.stepper button { font-size: 14px; font-weight: 600; min-height: 36px; padding: 0 14px; border-radius: 8px; color: var(--text); }
.stepper button:first-child { min-width: 96px; background: var(--text); border-color: var(--text); color: var(--card); }
.stepper button:first-child::before { content: ""; display: inline-block; width: 10px; height: 12px; margin: 0 8px -1px 0;\
 background: currentColor; clip-path: polygon(0 0, 100% 50%, 0 100%); }
.stepper button[data-control="Pause"]::before { clip-path: none; background: none; border-inline: 3.5px solid; box-sizing: border-box; }
.stepper button[aria-disabled="true"] { color: var(--soft); border-style: dashed; cursor: default; }
.stepper button:nth-child(3) { margin-right: 12px; }
.step-numbers { display: flex; flex-wrap: wrap; gap: 4px 0; }
.step { position: relative; display: flex; align-items: center; --mark: var(--text); }
.step + .step::before { content: ""; width: clamp(6px, 2cqi, 22px); border-top: 2px solid var(--line); }
.step input { position: absolute; inset: 0; width: 100%; height: 100%; margin: 0; opacity: 0; cursor: pointer; }
.step > b { width: 30px; height: 30px; border-radius: 50%; border: 2px solid var(--line); font-size: 13px; line-height: 26px;\
 text-align: center; color: var(--mark); }
.step.violated { --mark: var(--invalid); } .step.unproved { --mark: var(--unknown); }
.step:is(:hover, .violated, .unproved) > b { border-color: var(--mark); }
.step:has(:checked) > b { background: var(--mark); border-color: var(--mark); color: var(--card); }
.step:has(:focus-visible) > b { outline: 2px solid var(--link); outline-offset: 2px; }`

const FRAMES = `
.frames { display: grid; grid-template: auto auto auto 1fr / minmax(0, 1fr); margin-top: 12px; }
.frames > figure { grid-area: 1 / 1 / -1 / -1; display: grid; grid-template: subgrid / subgrid; visibility: hidden; margin: 0; padding: 12px 10px;\
 border: 1px solid var(--line); border-radius: 12px; background: var(--page); }
.frames > .violated { --mark: var(--invalid); border-color: var(--mark); box-shadow: 0 0 0 2px var(--mark); }
.frames > .unproved { --mark: var(--unknown); border-color: var(--mark); }
${CHOSEN} { visibility: visible; --draw: draw; --land: land; --arrive: arrive; --push: push; --cited: block; }
.cited > .evidence { display: var(--cited, none); font-size: 13px; }
.evidence ul { list-style: none; padding: 0; } .evidence li { padding: 3px 0; } .sources { margin-top: 8px; }
.frames figcaption { margin: 0; font-size: 16px; line-height: 1.35; font-weight: 600; color: var(--text); }
.frames figcaption small { display: block; margin-top: 3px; font-size: 13px; font-weight: 400; color: var(--soft); }
.frames figcaption .count { margin: 0 0 2px; font-weight: 600; color: var(--mark, var(--soft)); }
.frames figcaption strong { color: var(--mark); font-weight: 600; }
.stepper > .key { margin-top: 10px; } .stepper > .key svg { overflow: visible; }
.lesson { margin: 12px 0; padding: 10px 14px; border-radius: 8px; background: var(--unknown-wash); max-width: 92ch; }`

const RING = `
.ring { display: block; width: 100%; max-width: 310px; margin: 6px auto 0; overflow: visible; }
.ring text { font-weight: 600; dominant-baseline: central; }
.member .body { fill: color-mix(in srgb, var(--term, var(--card)) 24%, var(--card)); stroke: var(--term, var(--soft)); stroke-width: 2; }
.member.holder:not([class*="term-"]) { --term: var(--ok); }
.ring .member-name { font-size: 17px; }
.member.is-leads .body { stroke: var(--text); stroke-width: 5; }
.member:is(.is-candidate, .is-paused, .is-cut-off) .body { stroke: var(--role); stroke-width: 3; stroke-dasharray: 7 4; }
.member.is-crashed .body { fill: var(--grid); stroke: var(--context); stroke-dasharray: 3 4; }
.member.is-crashed .member-name { fill: var(--soft); text-decoration: line-through; }
.stepper :is(.is-leads, .is-candidate) { --role: var(--text); } .stepper .is-crashed { --role: var(--invalid); }
.stepper :is(.is-paused, .is-cut-off) { --role: var(--unknown); }
.badge-of-role { fill: var(--role); } .ring .badge-of-role-name { fill: var(--card); font-size: 11px; }
.star-disc { fill: var(--card); stroke: var(--text); stroke-width: 1.5; } .deduced .star-disc { stroke-dasharray: 3 2; }
.witness-halo { fill: var(--witness-wash); stroke: var(--witness); stroke-width: 2; }
.ring .client { fill: var(--card); stroke: var(--text); stroke-width: 1.5; }
.stepper :is(.wire, .track) { fill: none; stroke: var(--ink); stroke-width: 2; } .stepper .tip { fill: var(--ink); }
.link-open { --ink: var(--context); } .link-cut, .link-one-way { --ink: var(--witness); }
:is(.link-cut, .link-one-way) .wire { stroke-width: 1.5; stroke-dasharray: 3 5; }
.gap-in-wire { fill: var(--page); } .stepper .cross { stroke: var(--witness); stroke-width: 2.5; stroke-linecap: round; }
.flight { --ink: var(--term, var(--soft)); } .flight:is(.is-vote, .is-refusal) .track { stroke-width: 1.25; }
.flight.is-entry .track, .request .track { stroke-width: 2.75; }
.flight.is-witness .track { stroke-width: 3; }
.parcel { fill: var(--card); stroke: var(--ink); stroke-width: 1.5; } .ring .parcel-name { font-size: 10.5px; }
.request .parcel { fill: var(--ink); } .ring .request .parcel-name { fill: var(--card); font-size: 13px; }
.stepper .is-sent { --ink: var(--text); } .stepper .is-ok { --ink: var(--link); }
.stepper :is(.is-info, .is-fail) { --ink: var(--unknown); } .stepper :is(.flight, li).is-witness { --ink: var(--invalid); }`

const LOGS = `
.stored table { width: 100%; table-layout: fixed; border-collapse: collapse; }
.stored table :is(th, td) { padding: 3px; border: 0; vertical-align: middle; text-align: center; }
.stored thead th { font-size: 12px; font-weight: 400; color: var(--soft); white-space: nowrap; }
.stored table tr > :first-child { width: 68px; text-align: left; line-height: 1.1; }
.stored table:not(:has(th:nth-child(3))) tr > :first-child { width: 40%; }
.stored table:has(.alias):has(th:nth-child(3)) tr > :first-child { width: 86px; }
.stored tbody th { font-size: 15px; font-weight: 600; color: var(--text); }
.stored th small { display: block; font-size: 11px; white-space: nowrap; color: var(--role, var(--soft)); }
.stored th .alias { font-size: 10.5px; white-space: normal; font-weight: 400; color: var(--soft); } .stored tr.is-witness { background: var(--invalid-wash); }
.slot { position: relative; display: flex; flex-direction: column; justify-content: center; height: 38px; border-radius: 7px;\
 background: var(--grid); font-size: 12px; line-height: 1.2; color: var(--soft); }
.chip { border: 2px dashed var(--term, var(--soft)); background: var(--card); color: var(--text); }
.chip b { font-size: 12.5px; overflow: hidden; white-space: nowrap; text-overflow: ellipsis; } .chip small { font-size: 11px; white-space: nowrap; }
.chip.lacking { --term: var(--context); background: none; color: var(--soft); }
.chip:is(.is-committed, .measured) { border-style: solid; } .chip.holder { --term: var(--ok); }
.chip:is(.is-committed, .holder) { background: color-mix(in srgb, var(--term, var(--soft)) 36%, var(--card)); }
.chip.is-subject::before { content: "★" / ""; position: absolute; top: -8px; left: -7px; width: 18px; height: 18px; border-radius: 50%;\
 background: var(--text); color: var(--card); font-size: 11px; line-height: 18px; }
.chip.gone { border: 2px solid var(--witness); background: var(--invalid-wash); color: var(--invalid); }
.chip.gone[class*="term-"] b { text-decoration: line-through; }
.key .chip { display: inline-block; width: 22px; height: 13px; margin-right: 6px; border-radius: 4px; vertical-align: -2px; }
.tally { margin: 6px 3px 0; font-size: 14px; font-weight: 600; line-height: 1.35; }
.answers { margin: 10px 3px 0; font-size: 14px; line-height: 1.35; } .answers > b { font-size: 12px; font-weight: 400; color: var(--soft); }
.answers ul { list-style: none; padding: 0; } .answers li { display: flex; gap: 8px; margin-top: 4px; }
.stepper i { flex: none; display: inline-block; width: 19px; height: 19px; border-radius: 50%; background: var(--ink, var(--soft)); color: var(--card);\
 font-size: 12px; font-style: normal; font-weight: 700; line-height: 19px; text-align: center; }
.key i { margin-right: 5px; }
.answers .is-earlier { color: var(--soft); } .answers .is-witness { color: var(--invalid); font-weight: 600; }`

const WIDE = `
@container (min-width: 700px) {
  .frames { grid-template: auto auto 1fr / minmax(0, 9fr) minmax(0, 10fr); }
  .frames > figure { padding: 16px 24px 18px; column-gap: 32px; }
  .frames figcaption { grid-column: 1 / -1; margin-bottom: 10px; font-size: 20px; }
  .ring { grid-row: 2 / -1; max-width: 440px; align-self: start; }
  .stored table :is(th, td) { padding: 4px; } .stored table tr > :first-child { width: 84px; } .stored tbody th { font-size: 17px; }
  .slot { height: 46px; } .chip b { font-size: 15px; } .chip small { font-size: 12px; } .tally, .answers { font-size: 15px; }
}`

/** A frame moves in beats: requests and votes, then entries on their way, then their arrival, and last the answers. */
const MOTION = `
@media screen and (prefers-reduced-motion: no-preference) {
  .beat-0, .beat-last { --wait: 0.1s; } .beat-1 { --wait: 0.7s; } .beat-2 { --wait: 1.3s; }
  figure:has(.fresh) .beat-last { --wait: 1.7s; }
  .moves .track { stroke-dasharray: 1; animation: var(--draw, none) 0.6s var(--wait) ease-in-out backwards; }
  .moves .landing { animation: var(--land, none) 0.25s calc(var(--wait) + 0.45s) backwards; }
  .moves .fresh { animation: var(--arrive, none) 0.4s var(--wait) ease-out backwards; }
  .moves .pushed { z-index: 1; animation: var(--push, none) 0.8s 1s ease-in-out backwards; }
  .by-1 { --by: 1; } .by-2 { --by: 2; } .by-3 { --by: 3; }
}
@keyframes draw { from { stroke-dashoffset: 1; } }
@keyframes land { from { opacity: 0; } }
@keyframes arrive { from { opacity: 0; transform: scale(0.6); } }
@keyframes push { from { transform: translateX(calc(var(--by) * (-100% - 8px))); } }
@media print {
  .stepper .controls { display: none; } .frames { display: block; } .cited > .evidence { display: block; }
  .sources::details-content { content-visibility: visible; }
  .frames > figure { visibility: visible; grid-template: auto auto 1fr / 2fr 3fr; margin-top: 8px; break-inside: avoid; }
  .frames figcaption { grid-column: 1 / -1; } .ring { grid-row: 2 / -1; }
}
`

export const STEPPER_STYLE = constantMarkup([CONTROLS, FRAMES, RING, LOGS, WIDE, MOTION].join(''))
