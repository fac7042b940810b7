/**
 * Compares text with a golden file, whose content was reviewed once and must not change. `UPDATE_GOLDEN=1` rewrites the
 * files. Commit only changes that you understand.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { expect } from 'vitest'

export function expectGolden(name: string, actual: string): void {
  const path = new URL(`../golden/${name}`, import.meta.url)
  if (process.env['UPDATE_GOLDEN'] === '1') writeFileSync(path, actual)
  expect(actual).toBe(readFileSync(path, 'utf8'))
}
