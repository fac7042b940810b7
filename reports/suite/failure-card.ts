/** Shows one failure on the page of a suite as its run's report does: a headline, labelled rows, a picture and a command. */

import { quoted } from '../../harness/core/replay-command.ts'
import { capitalized } from '../format.ts'
import { definition, details } from '../html/blocks.ts'
import { type Content, html, type Markup, ownLines } from '../html/markup.ts'
import { typedCommand } from '../trusting-command.ts'
import { type FailureRow, failureTitle, nextCommandOf } from './rows.ts'
import { addressOf, linked, outcomeTag } from './run-table.ts'

/** `file` is the suite's file, and `command` has the words that start ordeal in the user's shell. */
type CardPlace = { readonly number: number; readonly file: string; readonly command: string; readonly picture: Content }

export function failureCard(row: FailureRow, { number, file, command, picture }: CardPlace): Markup {
  const { status, folder, headline, witness } = row
  const head = [
    outcomeTag(status),
    html`<h3>${linked(failureTitle(row), folder)}</h3>`,
    html`<span class="soft small">${file}:${row.cell.line}</span>`,
  ]
  const rows = row.rows.map(({ label, text }) => definition(capitalized(label), text))
  const inProject = typedCommand(row.repeat, command)
  const onFolder = (line: string): string => typedCommand(line, command, row.needsTrust)
  const next = nextCommandOf(row)
  const body = ownLines(
    html`<div class="finding-head">${head}</div>`,
    headline !== undefined && html`<p class="headline">${headline}</p>`,
    html`<dl class="cause">${rows}</dl>`,
    next !== undefined && commandBox(`next-${number}`, 'Try next', onFolder(next), folder),
    picture,
    witness !== '' && details('Witness', html`<pre>${witness}</pre>`),
    folder !== undefined &&
      commandBox(`again-${number}`, 'Run it again from its files', onFolder(`ordeal run ${quoted(folder)}`), folder),
    commandBox(`repeat-${number}`, `${folder === undefined ? 'Run it again' : 'Or run it'} in your project`, inProject),
  )
  return html`<div class="finding" data-results="${status}" data-seed="${row.seeds.join()}">${body}</div>`
}

export function commandBox(id: string, label: string, command: string, folder?: string): Markup {
  const copy = html`<button type="button" class="live" data-copy="${id}" aria-describedby="${id}-label">Copy</button>`
  const path = folder !== undefined && html` data-folder="${addressOf(folder)}"`
  const code = html`<code id="${id}" aria-labelledby="${id}-label" role="group"${path}>${command}</code>`
  return html`<div class="replay"><div><span class="soft small" id="${id}-label">${label}</span>${copy}</div>${code}</div>`
}
