import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { encodeOp } from '../../../../harness/core/history/history-file.ts'
import { readLongHistory } from '../../../../harness/run/store/long-history.ts'
import { rangeReader, readHistoryFile } from '../../../../harness/run/store/reader.ts'
import { longHistory } from '../../../support/long-histories.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'

const OPS = [...longHistory('log', { operations: 500, perGeneration: 5 })]
const textOf = (change) => OPS.map((op) => encodeOp({ ...op, ...change?.(op) })).join('')

describe('a history whose values stay in its file', () => {
  it.each([
    ['blank lines', textOf().replaceAll('"n2"}\n', '"n2"}\n\n')],
    ['no newline at its end', textOf().trim()],
    ['a torn last line', textOf().slice(0, -9)],
    ['a line of several pages', textOf(({ index }) => index === 7 && { value: 'é'.repeat(100_000) })],
    ['an inner field named value', textOf().replaceAll('"type":', '"extra":{"a":1,"value":2},"type":')],
    ['a foreign fault', `{"time":0,"process":"nemesis","type":"info","f":"start","value":null}\n`],
    ['processes of every width', textOf(({ process }) => process > 0 && { process: 6 ** process })],
  ])('has the same ops as one in memory, with %s, and after the file is removed', (_, text) => {
    const path = join(temporaryFolder(), 'history.jsonl')
    writeFileSync(path, text)
    const [short, long] = [readHistoryFile(path), readLongHistory(Buffer.byteLength(text), rangeReader(path))]
    rmSync(path)
    expect(long.tornBytes).toBe(short.tornBytes)
    expect([...long.history.ops()]).toEqual([...short.history.ops()])
    expect(long.history.columns.value.filter(Array.isArray)).toEqual(short.history.columns.value.filter(Array.isArray))
    for (const place of [0, 1.5, -1, -2, 1e6, -1e6])
      expect(long.history.columns.value.at(place)).toEqual(short.history.columns.value.at(place))
  })
})
