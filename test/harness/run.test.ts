import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { run } from '../../harness/index.ts'
import { ordealHere, temporaryFolder } from '../support/ordeal-command.ts'

const STALE_READS = { settings: { reads: 'serializable' }, nemesis: 'partition', time: '3s', seed: 1 }
const withoutTimes = ({ startedAt, ...record }) => record

describe('run()', () => {
  it('returns the record that `ordeal run` prints for the same options, with its recheck', async () => {
    const { record, directory, history } = await run({ ...STALE_READS, out: temporaryFolder() })
    const args = 'run --set reads=serializable --nemesis partition --time 3s --seed 1 --json --out'.split(' ')
    const printed = JSON.parse((await ordealHere([...args, temporaryFolder()])).stdout)
    expect(record.verdict).toBe('invalid')
    expect(record.confirmation.twin[0]).toMatchObject({ opinion: 'agrees' })
    expect(withoutTimes(JSON.parse(JSON.stringify(record)))).toEqual(withoutTimes(printed))
    expect(JSON.parse(readFileSync(join(directory, 'record.json'), 'utf8'))).toEqual(JSON.parse(JSON.stringify(record)))
    expect(readFileSync(join(directory, 'history.jsonl'), 'utf8').trim().split('\n')).toHaveLength(history.length)
  })

  it('writes the page and the index of runs, prints nothing, and reports progress to its caller', async () => {
    const writes = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, 'write'))
    onTestFinished(() => writes.forEach((write) => void write.mockRestore()))
    const [out, progress] = [temporaryFolder(), []]
    const { directory } = await run({ time: '1s', out, onProgress: (text) => progress.push(text) })
    expect([join(directory, 'report.html'), join(out, 'index.html')].map(existsSync)).toEqual([true, true])
    expect(writes.flatMap((write) => write.mock.calls)).toEqual([])
    expect(progress.at(-1)).toBe('checking')
  })

  it('draws another seed for each run unless one is given', async () => {
    const seed = async () =>
      (await run({ time: '100ms', nemesis: 'none', out: temporaryFolder() })).record.scenario.seed
    expect(await seed()).not.toBe(await seed())
  })

  it('rejects with the reason of its signal, and leaves no signal handler behind', async () => {
    const [stop, before] = [new AbortController(), process.listenerCount('SIGINT')]
    const onProgress = () => stop.abort(new Error('enough'))
    await expect(run({ time: '10m', out: temporaryFolder(), signal: stop.signal, onProgress })).rejects.toThrow(
      'enough',
    )
    expect(process.listenerCount('SIGINT')).toBe(before)
  })

  it('writes nothing if its signal is already aborted', async () => {
    const out = join(temporaryFolder(), 'runs')
    await expect(run({ out, signal: AbortSignal.abort(new Error('too late')) })).rejects.toThrow('too late')
    expect(existsSync(out)).toBe(false)
  })

  it.each([
    [{ nemesys: 'kill' }, 'UNKNOWN_OPTION', /nemesis/],
    [{ system: 'etdc' }, 'UNKNOWN_SYSTEM', /etcd/],
    [{ nemesis: ['kill', 'pause'] }, 'BAD_OPTION', /nemesis must have one value.*'kill,partition'/],
    [{ seed: -1 }, 'BAD_OPTION', /seed -1/],
  ])('refuses the options %j with %s before it writes anything', async (options, code, text) => {
    const out = join(temporaryFolder(), 'runs')
    const error = await run({ ...options, out }).catch((thrown) => thrown)
    expect(error.code).toBe(code)
    expect(`${error.message} ${error.hint}`).toMatch(text)
    expect(existsSync(out)).toBe(false)
  })
})
