/** The style of input-story.ts. The page's policy forbids style attributes, so each column and each number of lines has a class. */
import { constantMarkup, type Markup } from './markup.ts'

const LINES_MAX = 8

const ofLines = Array.from({ length: LINES_MAX }, (_, i) => {
  const lines = `.input-story .lines-${i + 1}`
  return `${lines} { background-size: calc(100% / ${i + 1}) 100%; } ${lines} li { grid-template-columns: repeat(${2 * i + 2}, minmax(0, 1fr)); }`
})

const ofColumns = Array.from(
  { length: 2 * LINES_MAX + 1 },
  (_, i) =>
    `.input-story li .from-${i + 1} { grid-column-start: ${i + 1}; } .input-story li .to-${i + 1} { grid-column-end: ${i + 1}; }`,
)

export const INPUT_STORY_STYLE: Markup = constantMarkup(`
.input-story { max-width: 760px; margin: 18px 0 14px; font-size: 13.5px; line-height: 1.4; text-align: center; overflow-wrap: anywhere; }
.input-story figcaption { margin-bottom: 8px; color: var(--soft); text-align: left; }
.input-story > div { display: grid; grid-auto-flow: column; grid-auto-columns: minmax(0, 1fr); }
.input-story ol { margin: 2px 0 0; padding: 2px 0 10px; list-style: none;\
 background: linear-gradient(90deg, transparent calc(50% - 1px), var(--context) 0 calc(50% + 1px), transparent 0); }
.input-story li { display: grid; }
.input-story li > div { position: relative; grid-column: 1 / -1; padding: 7px 6px 3px; border-bottom: 1.5px solid; }
.input-story li span:not(.tag) { background: var(--card); } .input-story .bad { color: var(--invalid); }
.input-story .remark { padding: 12px 0 2px; border: 0; } .input-story li .remark > span { padding: 2px 8px; border: 1px solid; border-radius: 4px; }
.input-story :is(.leftward, .rightward)::after { content: ""; position: absolute; bottom: -5.5px; border: 5px solid transparent; }
.input-story .leftward::after { left: -6px; border-right: 8px solid; } .input-story .rightward::after { right: -6px; border-left: 8px solid; }
${[...ofLines, ...ofColumns].join('\n')}`)
