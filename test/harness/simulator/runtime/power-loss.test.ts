import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { Random } from '../../../../harness/core/random.ts'
import { Disk } from '../../../../harness/simulator/runtime/disk.ts'
import { DiskFile } from '../../../../harness/simulator/runtime/disk-file.ts'
import { unsyncedLosses } from '../../../../harness/simulator/runtime/power-loss.ts'

const EVERYTHING = 4
const NOTHING = 0
const HALF = 2

const loss = (keepOf4: number, seed = 1, sectorBytes = 512) => ({
  random: Random.stream(seed, 'power'),
  sectorBytes,
  keepOf4,
})
const record = (value: unknown, bytes = 100) => ({ value, bytes })
const found = (file: DiskFile) => file.records.map(({ value, whole }) => (whole ? value : [value]))
/** Returns the distinct outcomes of `draw` over this many seeds. */
const ever = (seeds: number, draw: (seed: number) => unknown) =>
  new Set(Array.from({ length: seeds }, (_, seed) => JSON.stringify(draw(seed))))

function written(...writes: readonly (readonly ReturnType<typeof record>[])[]): DiskFile {
  const file = new DiskFile()
  for (const records of writes) file.append(records)
  return file
}

describe('a file of a simulated disk that loses power', () => {
  it('keeps synced records, while a lost unsynced record is either missing or garbage', () => {
    const all = ever(60, (seed) => {
      const file = written([record('a'), record('b')])
      file.synced(file.end, false)
      file.append([record('c')])
      file.losePower(loss(NOTHING, seed))
      return found(file)
    })
    // The unsynced record 'c' is either gone or left as garbage.
    expect(all).toEqual(new Set(['["a","b"]', '["a","b",["c"]]']))
  })

  it('keeps all records if every sector survives, except that the last write may be torn', () => {
    const all = ever(60, (seed) => {
      const file = written([record('a')], [record('b', 5000)], [record('c')])
      file.losePower(loss(EVERYTHING, seed))
      return found(file)
    })
    expect(all).toEqual(new Set(['["a","b","c"]', '["a","b",["c"]]']))
  })

  it('may lose a record and keep a later one, because sectors survive independently', () => {
    const all = ever(200, (seed) => {
      const file = written([record('a', 512), record('b', 512), record('c', 512)])
      file.losePower(loss(HALF, seed))
      return found(file)
    })
    for (const one of ['["a","b","c"]', '["a",["b"],"c"]', '[["a"],["b"],"c"]', '[]']) expect(all).toContain(one)
  })

  it('may keep any version of a sector that was written several times', () => {
    const all = ever(200, (seed) => {
      const file = written([record('a')], [record('b')], [record('c')])
      file.losePower(loss(HALF, seed))
      return found(file).filter((each) => !Array.isArray(each))
    })
    // Within one sector, a later record never survives without the earlier ones.
    expect(all).toEqual(new Set(['[]', '["a"]', '["a","b"]', '["a","b","c"]']))
  })

  it('never loses a synced record, even if later writes go to the same sector', () => {
    fc.assert(
      fc.property(
        fc.integer(),
        fc.array(fc.integer({ min: 1, max: 700 }), { minLength: 1 }),
        fc.nat(),
        (seed, sizes, at) => {
          const file = written(sizes.map((bytes, i) => record(i, bytes)))
          file.synced(file.end, false)
          for (const bytes of sizes) file.append([record('later', bytes)])
          file.losePower(loss((at % 5) as number, seed))
          expect(found(file).slice(0, sizes.length)).toEqual(sizes.map((_, i) => i))
          expect(file.durableRecords).toBe(file.records.length)
        },
      ),
    )
  })

  it('never loses, in a later power loss, what survived an earlier one', () => {
    fc.assert(
      fc.property(fc.integer(), fc.array(fc.integer({ min: 1, max: 700 })), (seed, sizes) => {
        const file = written(sizes.map((bytes, i) => record(i, bytes)))
        file.losePower(loss(HALF, seed))
        const left = found(file)
        file.append([record('new')])
        file.losePower(loss(NOTHING, seed))
        expect(found(file).slice(0, left.length)).toEqual(left)
        file.append([record('newer')])
        file.synced(file.end, false)
        file.losePower(loss(NOTHING, seed))
        expect(found(file).at(-1)).toBe('newer')
      }),
    )
  })

  it('may lose the data of a failed sync, even if later syncs succeed', () => {
    const all = ever(40, (seed) => {
      const file = written([record('a', 512)])
      file.synced(file.end, true)
      file.append([record('b', 512)])
      file.synced(file.end, false)
      file.losePower(loss(HALF, seed))
      return found(file)
    })
    expect(all).toEqual(new Set(['["a","b"]', '[["a"],"b"]']))
  })

  it('loses only byte ranges that are sorted, disjoint and within the file', () => {
    fc.assert(
      fc.property(fc.integer(), fc.nat(3000), fc.array(fc.integer({ min: 1, max: 3000 })), (seed, syncedTo, sizes) => {
        let end = syncedTo
        const writes = sizes.map((bytes) => {
          end += bytes
          return end
        })
        let last = syncedTo - 1
        for (const { from, to } of unsyncedLosses(syncedTo, writes, [], loss(HALF, seed))) {
          expect(from).toBeGreaterThan(last)
          expect(to).toBeGreaterThan(from)
          last = to
        }
        expect(last).toBeLessThanOrEqual(end)
      }),
    )
  })
})

describe('files on a simulated disk that loses power', () => {
  const names = (disk: Disk) => [...disk.image().keys()].sort()
  const syncAll = (disk: Disk, files: readonly string[], withNames: boolean, failed = false) => {
    const cover = disk.cover(files, withNames)
    if (cover === undefined) throw new Error('no such file')
    disk.synced(cover, failed)
  }

  it('can vanish if their data was synced but their directory entry was not', () => {
    const disk = new Disk()
    disk.append('a', [record(1)])
    syncAll(disk, ['a'], false)
    disk.losePower(loss(NOTHING))
    expect(names(disk)).toEqual([])
  })

  it('still exist if their directory entry was synced, even though their data is lost', () => {
    const disk = new Disk()
    disk.append('a', [record(1)])
    syncAll(disk, [], true)
    disk.losePower(loss(NOTHING))
    expect(names(disk)).toEqual(['a'])
    expect(
      disk
        .image()
        .get('a')
        ?.some(({ whole }) => whole),
    ).toBe(false)
  })

  it('reappear with their durable data if their removal was not synced', () => {
    const disk = new Disk()
    disk.append('a', [record(1)])
    syncAll(disk, ['a'], true)
    disk.remove('a')
    disk.append('a', [record(2)])
    expect(disk.image().get('a')).toEqual([{ value: 2, whole: true }])
    disk.losePower(loss(NOTHING))
    expect(disk.image().get('a')).toEqual([{ value: 1, whole: true }])
  })

  it('have their unsynced creations and removals kept or lost independently', () => {
    const all = ever(60, (seed) => {
      const disk = new Disk()
      disk.append('old', [record(1)])
      syncAll(disk, ['old'], true)
      disk.append('new', [record(2)])
      disk.remove('old')
      disk.losePower(loss(HALF, seed))
      return names(disk)
    })
    expect(all).toEqual(new Set(['[]', '["new"]', '["old"]', '["new","old"]']))
  })

  it('are made durable only in the state that they had when the sync began', () => {
    const disk = new Disk()
    disk.append('a', [record(1)])
    const cover = disk.cover(['a'], true)
    disk.remove('a')
    disk.append('b', [record(2)])
    if (cover !== undefined) disk.synced(cover, false)
    disk.losePower(loss(NOTHING))
    expect(names(disk)).toEqual(['a'])
    expect(disk.image().get('a')).toEqual([{ value: 1, whole: true }])
  })

  it('may vanish after a failed directory sync, until a later change to the same name is synced', () => {
    const disk = new Disk()
    disk.append('a', [record(1)])
    syncAll(disk, ['a'], true, true)
    syncAll(disk, ['a'], true)
    const before = ever(40, (seed) => {
      const copy = new Disk()
      copy.append('a', [record(1)])
      syncAll(copy, ['a'], true, true)
      syncAll(copy, ['a'], true)
      copy.losePower(loss(HALF, seed))
      return names(copy)
    })
    expect(before).toEqual(new Set(['[]', '["a"]']))
    disk.remove('a')
    disk.append('a', [record(2)])
    syncAll(disk, ['a'], true)
    disk.losePower(loss(NOTHING))
    expect(disk.image().get('a')).toEqual([{ value: 2, whole: true }])
  })

  it('have their last durable records corrupted by a bit flip, starting with the most recently written file', () => {
    const disk = new Disk()
    disk.append('a', [record(1), record(2)])
    disk.append('b', [record(3)])
    syncAll(disk, ['a', 'b'], true)
    disk.append('b', [record(4)])
    disk.flip(7, 2)
    const whole = (name: string) =>
      disk
        .image()
        .get(name)
        ?.map((each) => each.whole)
    expect([whole('a'), whole('b')]).toEqual([
      [true, false],
      [false, true],
    ])
    expect(disk.flipsOf(7)).toBe('2 records damaged')
  })
})
