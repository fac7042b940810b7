/** The additional style sheet for the timeline and its charts. */
import { constantMarkup } from '../markup.ts'

export const CHART_STYLE = constantMarkup(`
@media screen and (min-width: 1200px) {
  .scripted #run:has(.explorer) { --wide: min(100vw - 56px, 1640px); width: var(--wide);\
 margin-left: calc(50% - var(--wide) / 2); }
}
.explorer { display: grid; grid-template-columns: minmax(0, 1fr) 320px; grid-template-rows: auto 1fr; gap: 14px 22px;\
 margin-top: 14px; }
.explorer figure { grid-column: 1; margin: 0; } .explorer .key { font-size: 12px; margin-top: 4px; }
#keys { margin: 0; gap: 8px 14px; align-items: center; } #keys label { color: var(--soft); white-space: nowrap; }
#keys :is(select, input) { max-width: 170px; padding: 2px 4px; border: 1px solid var(--line); border-radius: 6px;\
 background: var(--card); color: var(--text); }
#timeline-sentence:not(:empty) { margin-top: 12px; padding-left: 10px; border-left: 3px solid var(--witness); }
.zoom { display: flex; gap: 4px; margin-left: auto; }
.charts { position: relative; touch-action: pan-y; cursor: crosshair; overflow: hidden; user-select: none; }
.charts:focus-visible { outline: 2px solid var(--link); outline-offset: 4px; border-radius: 2px; }
.charts canvas { display: block; }
.charts-cursor, .charts-range { position: absolute; top: 0; left: 0; pointer-events: none; }
.charts-cursor { width: 1px; background: var(--text); opacity: 0.6; }
.charts-range { background: var(--link); opacity: 0.18; }
.timings { margin-bottom: 14px; }
svg .is-lost { fill: var(--lost); } svg .is-duplicated { fill: var(--duplicated); } svg .is-stale { fill: var(--stale); }
svg .point { fill: var(--text); }
.inspector { position: sticky; top: 60px; align-self: start; }
.inspector { grid-column: 2; grid-row: 1 / 3; padding-left: 20px; border-left: 1px solid var(--line); font-size: 13px;\
 line-height: 1.45; font-variant-numeric: tabular-nums; }
.inspector h4 { margin: 14px 0 4px; font-size: 12px; font-weight: 600; color: var(--soft); }
#charts-reading { margin-top: 2px; font-size: 12px; white-space: pre-line; }
#timeline-detail { margin-top: 10px; padding: 9px 11px; border-radius: 7px; background: var(--code); }
#timeline-detail p + p { margin-top: 4px; } #timeline-detail .mono { font-size: 13px; font-weight: 600; }
#timeline-detail .wrong { color: var(--invalid); }
#timeline-near button:not([hidden]), #timeline-log p { display: grid; grid-template-columns: auto minmax(0, 1fr);\
 gap: 8px; align-items: baseline; width: 100%; padding: 3px 6px; border: 0; font-size: 12px; text-align: left;\
 color: var(--text); cursor: pointer; }
#timeline-near button[aria-current="true"] { background: var(--code); box-shadow: inset 2px 0 0 var(--text);\
 border-radius: 0; }
#timeline-near .wrong { color: var(--invalid); font-weight: 600; }
#timeline-log { position: relative; max-height: 250px; overflow-y: auto; } #timeline-log p:hover { background: var(--code); }
#timeline-log hr { margin: 2px 0; border: 0; border-top: 1px solid var(--text); }
.help { margin-top: 10px; } .help ul { padding-left: 20px; margin-top: 4px; }
kbd { font: inherit; font-size: 12px; border: 1px solid var(--line); border-radius: 4px; padding: 0 4px;\
 background: var(--code); }
@media (max-width: 900px) {
  .explorer { grid-template-columns: minmax(0, 1fr); grid-template-rows: none; } .zoom { margin-left: 0; }
  .inspector { position: static; grid-column: 1; grid-row: auto; padding: 0; border: 0; } .zoom button { min-height: 34px; min-width: 42px; }
}
`)
