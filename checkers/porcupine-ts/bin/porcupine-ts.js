#!/usr/bin/env node
/**
 * The command `porcupine-ts check FILE --model M` reads the file, prints the verdict and sets the exit code. In a
 * checkout it runs the TypeScript sources, and under node_modules it runs the compiled code. This file is plain
 * JavaScript, because Node does not run TypeScript from an installed package.
 */
import { dirname, join, sep } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { parseArgs } from 'node:util'

const HERE = dirname(fileURLToPath(import.meta.url))
const PACKED = HERE.split(sep).includes('node_modules')
const WRONG_USE = 2
const INTERNAL = 70

const { checkText, FORMATS, historyOptions, MalformedHistory, modelOf, SHIPPED_MODELS, WrongOption, WrongValue } =
  await imported('src/index')
const { readHistoryText, showProgress } = await imported('workers/index')

function imported(path) {
  return import(pathToFileURL(join(HERE, PACKED ? `../dist/${path}.js` : `../${path}.ts`)).href)
}

const OPTIONS = {
  model: { type: 'string' },
  format: { type: 'string' },
  initial: { type: 'string' },
  steps: { type: 'string' },
  memory: { type: 'string' },
  'time-limit': { type: 'string' },
  json: { type: 'boolean' },
  'no-validate': { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
}

function help() {
  const models = SHIPPED_MODELS.map(({ name, summary }) => `  ${name.padEnd(20)}${summary}`)
  return [
    'porcupine-ts check FILE --model MODEL [OPTIONS]',
    '',
    'Says whether the history in the file is linearizable. Exit codes: 0 it is, 1 it is not, 5 undecided, 2 wrong use or',
    'a file that is no such history.',
    '',
    '  --format FORMAT    how the file is written (default: auto)',
    '  --initial VALUE    the first state, such as 0 or \'{"x": 0}\' (default: a fresh object)',
    '  --steps COUNT      give up after so many steps of the search (default: 50M)',
    '  --memory SIZE      give up when the search holds so much (default: 1GB)',
    '  --time-limit TIME  give up after so long, such as 30s (default: no limit)',
    '  --no-validate      do not replay a legal order',
    '  --json             print the answer as JSON',
    '',
    'models',
    ...models,
    `formats: auto, ${FORMATS.join(', ')}`,
    '',
  ].join('\n')
}

function wordsOf(argv) {
  try {
    return parseArgs({ args: argv, options: OPTIONS, allowPositionals: true })
  } catch (error) {
    throw new WrongUse(error.message)
  }
}

/**
 * Escapes text that is unsafe to print. Values in a history may hold escape sequences that would repaint a terminal, or
 * text that CI systems treat as commands: `::error::` at the start of a line, `##[error]`, `##vso[...]`. Their first
 * characters are written as \uXXXX, which means the same in JSON.
 */
function visible(text) {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: finding them is the purpose
  const control = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u061c\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff]/g
  const command = /:(?<=^[^\S\n]*:)(?=:[a-z][^\n]*::)|#(?=#\w*\[)/gim
  const escaped = (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
  return text.replace(control, escaped).replace(command, escaped)
}

class WrongUse extends Error {}

function textOf(file) {
  try {
    return readHistoryText(file)
  } catch (error) {
    if (error instanceof MalformedHistory) throw error
    throw new WrongUse(`cannot read ${file}: ${error.message}`)
  }
}

function run(argv) {
  const { values, positionals } = wordsOf(argv)
  if (values.help) {
    process.stdout.write(help())
    return 0
  }
  const [command, file, ...more] = positionals
  if (command !== 'check' || file === undefined || more.length > 0)
    throw new WrongUse('it wants: check FILE --model MODEL (see --help)')
  const { 'time-limit': timeLimit, 'no-validate': unchecked, help: _, ...others } = values
  const options = { ...others, timeLimit, validate: unchecked !== true }
  modelOf(options.model) // Invalid options are reported before a long file is read.
  historyOptions(options)
  const done = showProgress(`checking ${file}`)
  const { exitCode, output } = checkText(file, textOf(file), options)
  done()
  process.stdout.write(visible(output))
  return exitCode
}

try {
  process.exitCode = run(process.argv.slice(2))
} catch (error) {
  const expected = [WrongUse, WrongOption, WrongValue, MalformedHistory].some((kind) => error instanceof kind)
  const valid = error.legal === undefined ? '' : `\n  valid values: ${error.legal.join(', ')}`
  const examples = error.examples === undefined ? '' : `\n  for example: ${error.examples.join(', ')}`
  const text = expected ? `error: ${error.message}${valid}${examples}\n` : `internal error: ${error?.stack ?? error}\n`
  process.stderr.write(visible(text))
  process.exitCode = expected ? WRONG_USE : INTERNAL
}
