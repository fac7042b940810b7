/** Prints the table of reasons for an unknown verdict. */
import { FINDINGS } from '../../harness/core/doubts/findings.ts'
import type { Reasons } from '../../harness/core/doubts/reason.ts'
import { INTERFERENCE, OPEN_CHECKS } from '../../harness/core/doubts/unjudged.ts'
import { IDLE_CLIENTS, MISSED_FAULTS, UNSEEN_END } from '../../harness/core/doubts/untested.ts'
import { code, markdownTable } from './markdown.ts'

const OPENING = `# Why is my result unknown?

An unknown result shows no violation, but it is no pass either. Each of its reasons has a code, which \`--json\` and \`record.json\` list:

    "doubts": [{ "code": "not-recovered", "sentence": "n1, n2 and n3 took no write in the 60 s after the last fault" }]

A reason may also have \`advice\` for this run, a client's \`lastError\`, and the end of a server's \`log\`. For a history file, the list is in
\`summary\`. Programs should read the code, and accept codes that they do not know.
`

export function unknownPage(): string {
  return [
    OPENING,
    section('The system did not work at the end', FINDINGS),
    "These are findings about the system. A suite's `known` can accept one by its code, if the checks for losses were decided.\n",
    section('The faults tested too little', MISSED_FAULTS),
    section('The clients tested too little', IDLE_CLIENTS),
    section('The end of the run left a question open', UNSEEN_END),
    section('A checker could not decide', OPEN_CHECKS),
    section('Ordeal or its machine interfered', INTERFERENCE),
  ].join('\n')
}

function section(title: string, reasons: Reasons): string {
  const rows = Object.entries(reasons).map(([name, { meaning, remedy }]) =>
    [code(name), meaning, remedy].map((text) => text.replace(/(?<!`)--[a-z-]+/g, code)),
  )
  return `## ${title}\n\n${markdownTable(['code', 'what happened', 'what to do'], rows)}`
}
