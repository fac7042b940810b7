import { appendFileSync, chmodSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { Results } from '../../../scripts/gate/results.ts'
import { readTree } from '../../../scripts/gate/tree.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { needs, tools } from '../../support/prerequisites.ts'
import { cloneWith } from './clone.ts'

function store(root, states) {
  const results = new Results(root)
  for (const [name, state] of Object.entries(states)) results.add(name, state)
  results.save()
  return results
}

describe('the hash of a tree', needs(tools('git')), () => {
  it.each([
    ['an edit', ({ write }) => write('a.ts', 'two')],
    ['a new file', ({ write }) => write('b.ts', '')],
    ['a deletion', ({ root }) => rmSync(join(root, 'a.ts'))],
    ['a permission to execute', ({ root }) => chmodSync(join(root, 'a.ts'), 0o755)],
  ])('changes with %s, but not again when that is committed', (_, change) => {
    const clone = cloneWith({ 'a.ts': 'one' })
    const before = readTree(clone.root)
    change(clone)
    const { hash } = readTree(clone.root)
    expect(hash).not.toBe(before.hash)
    clone.commit()
    expect(readTree(clone.root).hash).toBe(hash)
  })

  it('does not depend on ignored files', () => {
    const { root, write } = cloneWith({})
    const before = readTree(root)
    write('ignored/a', '')
    expect([readTree(root).hash, before.isUntouched()]).toEqual([before.hash, true])
  })
})

describe('the stored results', needs(tools('git')), () => {
  const passed = (root) => ['a', 'b', 'c'].filter((name) => new Results(root).hasPassedHere(name))

  it('count a pass only on its own tree, and a skip not at all', () => {
    const { root, write } = cloneWith({ 'a.ts': 'one' })
    store(root, { a: 'passed', b: 'skipped', c: 'failed' })
    expect(passed(root)).toEqual(['a'])
    write('a.ts', 'two')
    expect(passed(root)).toEqual([])
    write('a.ts', 'one')
    expect(passed(root)).toEqual(['a'])
  })

  it('let a later failure replace a pass', () => {
    const { root } = cloneWith({})
    store(root, { a: 'passed', b: 'passed' })
    store(root, { a: 'failed' })
    expect(passed(root)).toEqual(['b'])
  })

  it('remember a failure after an edit, until the file has passed', () => {
    const { root, write } = cloneWith({})
    store(root, { a: 'failed' })
    write('a.ts', 'a fix')
    expect(new Results(root).hasFailedLast('a')).toBe(true)
    store(root, { a: 'passed' })
    expect(new Results(root).hasFailedLast('a')).toBe(false)
  })

  it('take no pass after a file was edited during the run, even if the edit is undone', () => {
    const { root, write } = cloneWith({})
    const results = store(root, { a: 'passed' })
    write('new.ts', '')
    results.add('b', 'passed')
    results.save()
    rmSync(join(root, 'new.ts'))
    results.add('c', 'passed')
    results.save()
    expect(passed(root)).toEqual(['a'])
    expect(results.whyNotSaved).toContain('A file changed during this run')
  })

  it('survive a line that a killed run has left incomplete', () => {
    const { root } = cloneWith({})
    store(root, { a: 'passed' })
    appendFileSync(join(root, '.vitest/results', readTree(root).hash), 'pas')
    store(root, { b: 'passed' })
    expect(passed(root)).toEqual(['a', 'b'])
  })

  it('are removed for all but the newest trees', () => {
    const { root, write } = cloneWith({})
    for (let i = 0; i < 30; i++) write(`.vitest/results/${i}`, 'passed a\n')
    store(root, {})
    expect(readdirSync(join(root, '.vitest/results'))).toHaveLength(20)
  })

  it('are empty outside a clone, and the run says why', () => {
    const root = temporaryFolder()
    expect(store(root, { a: 'passed' }).whyNotSaved).toContain('git cannot list the files')
    expect(passed(root)).toEqual([])
  })
})
