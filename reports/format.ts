/**
 * Formats numbers and values for terminals and pages alike. The formats ignore the locale, so that a report of the same
 * record has the same bytes on every machine.
 */
import type { Json } from '../harness/core/json.ts'
import { clipped, visibleLine } from './visible.ts'

const NS_PER_SECOND = 1e9

/** Formats a time in seconds, such as '12.034 s'. */
export function seconds(timeNs: number, decimals = 3): string {
  return `${(timeNs / NS_PER_SECOND).toFixed(decimals)} s`
}

/** Formats a duration in a suitable unit, such as '850 ns', '1.2 ms' or '60.0 s'. */
export function duration(lengthNs: number): string {
  if (lengthNs < 1e3) return `${Math.round(lengthNs)} ns`
  if (lengthNs < 1e6) return `${threeDigits(lengthNs / 1e3)} µs`
  if (lengthNs < 1e9) return `${threeDigits(lengthNs / 1e6)} ms`
  return `${(lengthNs / 1e9).toFixed(1)} s`
}

/** Formats a number with one decimal below 100 ('1.2') and with none from 100 on ('120'). */
export function threeDigits(number: number): string {
  return number >= 100 ? number.toFixed(0) : number.toFixed(1)
}

/** Quotes the numbers in a register's call or value, because they count up together with its revisions and log indexes. */
export function withQuotedValues(text: string): string {
  return text
    .replace(/^cas \[(\S+), (\S+)\]$/, 'cas $1 to $2')
    .replace(/^(write |cas |)(-?\d+)(?=$| to )/, '$1“$2”')
    .replace(/ to (-?\d+)$/, ' to “$1”')
}

/** Separates thousands with a narrow no-break space, as ISO 80000 recommends: '15 312'. */
export function count(number: number): string {
  return String(number).replace(/\B(?=(\d{3})+$)/g, '\u202f')
}

/**
 * Formats a count with its noun, such as '1 fault' or '3 faults'. Pass `plural` if the noun has an irregular plural.
 */
export function counted(number: number, noun: string, plural = `${noun}s`): string {
  return `${count(number)} ${number === 1 ? noun : plural}`
}

/** Begins a sentence with a capital letter, unless its first word is a name such as n1. */
export function capitalized(text: string): string {
  return text.replace(/^[a-z](?=[a-z']*(?: |$))/, (letter) => letter.toUpperCase())
}

/** Capitalizes the text, and ends it with a full stop unless it has an ending already. */
export function asSentence(text: string): string {
  return `${capitalized(text)}${/[.!?…]$/.test(text) ? '' : '.'}`
}

export { listed } from '../harness/core/listed.ts'

/** Counts how often each item occurs. The items keep the order of their first appearance. */
export function tally(items: Iterable<string>): Map<string, number> {
  const counts = new Map<string, number>()
  for (const item of items) counts.set(item, (counts.get(item) ?? 0) + 1)
  return counts
}

const PLAIN_NAME = /^[A-Za-z_][A-Za-z0-9_-]*$/

/**
 * Formats a value on one line of at most `length` characters, as JSON with spaces and without quotes around plain field
 * names. It reads no more of a large value than it prints.
 */
export function value(json: Json, length = 60): string {
  return clipped(visibleLine(written(json, length + 1)), length)
}

function written(json: Json, room: number): string {
  if (typeof json === 'string') return JSON.stringify(json.length > room ? json.slice(0, room) : json)
  if (json === null || typeof json !== 'object') return String(json)
  const isList = Array.isArray(json)
  let text = isList ? '[' : '{'
  // The keys of a list come one by one, so a million elements are not copied just to print sixty characters.
  for (const name of isList ? json.keys() : Object.keys(json)) {
    if (text.length > room) return text
    if (text.length > 1) text += ', '
    if (typeof name === 'string') text += `${PLAIN_NAME.test(name) ? name : JSON.stringify(name)}: `
    text += written((json as { readonly [name: string]: Json })[name] as Json, room - text.length)
  }
  return text + (isList ? ']' : '}')
}

/** Wraps text between words into lines of at most `width` characters. A longer word gets a line of its own. */
export function wrapped(text: string, width: number): readonly string[] {
  const lines: string[] = []
  let line = ''
  for (const word of text.split(' ')) {
    if (line !== '' && line.length + 1 + word.length > width) {
      lines.push(line)
      line = word
    } else line = line === '' ? word : `${line} ${word}`
  }
  return [...lines, line]
}

/** Shortens an ISO time to a text such as '2026-01-31 19:45 UTC'. */
export function dateText(isoTime: string): string {
  return isoTime.replace(/T(\d\d:\d\d).*Z$/, ' $1 UTC')
}
