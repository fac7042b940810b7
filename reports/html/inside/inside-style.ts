/** The additional style sheet for the section that shows what happened inside the nodes. */
import { constantMarkup } from '../markup.ts'

export const INSIDE_STYLE = constantMarkup(`
svg .follower { stroke-width: 0; } svg .leader { stroke-width: 1.5; }\
 svg .candidate, svg .pre-candidate { stroke-width: 1; stroke-dasharray: 3 2; }
svg .paused { fill-opacity: 0.45; stroke-width: 1; stroke-dasharray: 1.5 2.5; }
svg .down-line { stroke: var(--soft); stroke-width: 1; stroke-dasharray: 2 4; fill: none; }
svg .in-bar { font-size: 11px; }
svg .caught { stroke: var(--witness); stroke-width: 1.5; fill: none; }\
 svg .caught-name { fill: var(--invalid); font-weight: 600; }
svg .window { fill: none; stroke: var(--text); stroke-width: 1; stroke-dasharray: 3 2; }
svg .sign { fill: var(--soft); }\
 svg .sign-text { fill: var(--card); font-size: 11px; font-weight: 700; text-anchor: middle; }
svg .sign.wrong { fill: var(--witness); }
svg .stem { stroke: var(--soft); stroke-width: 1; fill: none; opacity: 0.6; }
.letter { display: inline-block; min-width: 20px; height: 20px; border-radius: 4px; padding: 0 4px;\
 background: var(--soft); color: var(--card); font-size: 12px; font-weight: 700; line-height: 20px;\
 text-align: center; }
.letter.wrong { background: var(--witness); color: var(--on-badge); }
.events { margin-top: 12px; } .events td, .events th { padding-top: 4px; padding-bottom: 4px; }
@media (max-width: 640px) { .events :is(td, th):nth-child(3), .events :is(td, th):nth-child(4) { display: none; } }
.whole { margin-top: 22px; } .whole h3 { margin-bottom: 6px; }
`)
