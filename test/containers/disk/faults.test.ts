import { expect, it, vi } from 'vitest'
import { describeWithEngine } from '../engine-gate.ts'
import { type TestDisk, useDisks } from './disks.ts'

const HOUR_US = 3_600_000_000
const NONE = { delayed: 0, failed: 0, lied: 0, refused: 0 }

const faultsOf = async ({ ask }: TestDisk) => (await ask('stats', {})).faults

async function afterDrop({ ask, perl }: TestDisk): Promise<string> {
  await ask('drop', {})
  return perl('tree()')
}

describeWithEngine('a faulty disk', () => {
  const mount = useDisks()

  it('delays only the matching calls, until the fault is reset', async () => {
    const disk = await mount()
    await disk.ask('slow', { fault: 1, calls: ['sync'], delayUs: HOUR_US, glob: 'my *.wal' })
    const child = await disk.perl(`put('my 1.wal', 'a'); background(sub { fsync('my 1.wal') })`)
    await vi.waitFor(async () => expect(await faultsOf(disk)).toMatchObject([{ isSet: true, delayed: 1 }]), 20_000)
    expect(await disk.perl(`put('b', 'b'); fsync('b'); waitpid ${child}, POSIX::WNOHANG`)).toBe('0')
    await disk.ask('reset', { fault: 1 })
    expect(await disk.perl(`outcome(${child})`)).toBe('ok')
    expect(await faultsOf(disk)).toEqual([{ ...NONE, fault: 1, isSet: false, delayed: 1 }])
  })

  it('lets a delayed call go on by itself', async () => {
    const disk = await mount()
    await disk.ask('slow', { fault: 1, calls: ['read', 'write'], delayUs: 1000 })
    expect(await disk.perl(`put('f', 'a'); get('f')`)).toBe('a')
    expect(await faultsOf(disk)).toMatchObject([{ delayed: 2 }])
  })

  it('never writes the pages of a failed sync, although they stay readable and the next sync succeeds', async () => {
    const disk = await mount()
    await disk.ask('fail', { fault: 1, calls: ['sync'], count: 1 })
    expect(await disk.perl(`put('f', 'a' x 4096); fsync('f')`)).toBe('EIO')
    expect(await disk.perl(`add('f', 'b'); fsync('f'); get('f')`)).toBe(`${'a'.repeat(4096)}b`)
    expect(await afterDrop(disk)).toBe(`f=${'.'.repeat(4096)}b`)
    expect(await faultsOf(disk)).toMatchObject([{ failed: 1 }])
  })

  it('reports a failed sync once through every handle that was open, and through no later one', async () => {
    const { ask, perl } = await mount()
    await perl(`@open = (handle('f'), handle('f')); put('f', 'a')`)
    await ask('fail', { fault: 1, calls: ['sync'], count: 1 })
    expect(await perl(`join ' ', map { $_->sync ? 'ok' : 'failed' } @open[0, 0]`)).toBe('failed ok')
    expect(await perl(`join ' ', map { $_->sync ? 'ok' : 'failed' } handle('f'), @open[1, 1]`)).toBe('ok failed ok')
  })

  it('fails writes, and reads even of cached pages', async () => {
    const { ask, perl } = await mount()
    await perl(`put('f', 'a'); $open = handle('f'); sysread $open, my $byte, 1`)
    await ask('fail', { fault: 1, calls: ['read', 'write'] })
    expect(await perl('sysseek $open, 0, 0; must sysread($open, my $byte, 1)')).toBe('EIO')
    expect(await perl(`put('f', 'b')`)).toBe('EIO')
    await ask('reset', {})
    expect(await perl('tree()')).toBe('f=a')
  })

  it('fails only a share of the calls', async () => {
    const disk = await mount()
    await disk.ask('fail', { fault: 1, calls: ['sync'], ppm: 250_000 })
    await disk.perl(`$file = handle('f'); $file->sync for 1 .. 400`)
    const [{ failed }] = await faultsOf(disk)
    expect(Math.abs(failed - 100)).toBeLessThan(60) // That is seven standard deviations.
  })

  it('acknowledges syncs without making anything durable while it lies', async () => {
    const disk = await mount()
    await disk.ask('lie', { fault: 7 })
    expect(await disk.perl(`put('f', 'a'); fsync('f', '.'); tree()`)).toBe('f=a')
    expect(await afterDrop(disk)).toBe('')
    expect(await faultsOf(disk)).toEqual([{ ...NONE, fault: 7, isSet: true, lied: 2 }])
  })

  it('refuses only new blocks while it is full', async () => {
    const disk = await mount()
    await disk.perl(`put('log', 'a'); resize('sparse', 1e5); system qw(fallocate -l 100000 wal)`)
    await disk.ask('full', { fault: 1 })
    const calls = [
      `add('log', 'b' x 5000)`,
      `add('log', 'c')`,
      `put('log', 'd')`,
      `put('wal', 'e', 5e4)`,
      `put('sparse', 'f')`,
    ]
    const results = []
    for (const call of [...calls, `must mkdir('d')`, '`stat -f -c %a .`']) results.push(await disk.perl(call))
    expect(results).toEqual(['4095', 'ENOSPC', '1', '1', 'ENOSPC', 'ENOSPC', '0'])
    expect((await faultsOf(disk))[0]?.refused).toBeGreaterThanOrEqual(3)
    await disk.ask('reset', { fault: 1 })
    expect(await disk.perl(`add('log', 'c')`)).toBe('1')
  })

  it('flips bits in durable data and not in preallocated space, and says where', async () => {
    const disk = await mount()
    await disk.perl(`put('a.wal', 'x' x 100); resize('a.wal', 1e5); put('b', 'x')`)
    expect(await disk.ask('flip', { seed: 1 })).toEqual({})
    await disk.ask('sync', {})
    await disk.perl(`put('a.wal', 'unsynced', 100)`)
    const { damage } = await disk.ask('flip', { seed: 1, glob: '*.wal', bits: 3, lastBytes: 20 })
    expect(damage).toMatchObject({ path: '/a.wal', size: 1e5, offsets: { length: 3 } })
    expect(damage?.offsets.filter((offset) => offset < 80 || offset >= 100)).toEqual([])
    const changed = `my $all = get('a.wal'); join ',', grep { substr($all, $_, 1) ne 'x' } 0..99`
    expect(await disk.perl(changed)).toBe(damage?.offsets.join())
    await disk.ask('drop', {})
    expect(await disk.perl(changed)).toBe(damage?.offsets.join())
  })

  it('cuts the newest file short for good, counting from the end of its data', async () => {
    const disk = await mount()
    await disk.perl(`put('b', 'older'); put('a', 'newest'); resize('a', 1e5); fsync('a', 'b')`)
    const { damage } = await disk.ask('shorten', { seed: 1, newest: true, bytes: 3 })
    expect(damage).toEqual({ path: '/a', size: 1e5, offsets: [3] })
    expect(await disk.perl(`-s 'a'`)).toBe('3')
    expect((await disk.ask('stats', {})).unsynced).toEqual({ files: 0, bytes: 0, names: 0 })
    expect(await afterDrop(disk)).toBe('a=new b=older')
  })

  it.each([
    { call: 'sync', hold: 'before', left: 'log=1' },
    { call: 'sync', hold: 'after', left: 'log=12' },
    { call: 'write', hold: 'after', left: 'log=1' },
  ] as const)(
    'loses power exactly $hold the second $call, and lets the caller be killed',
    async ({ call, hold, left }) => {
      const disk = await mount()
      await disk.ask('watch', { trigger: 1, call, glob: '/log', nth: 2, hold, holdMs: 3_600_000 })
      const waiting = disk.ask('wait', { trigger: 1, timeoutMs: 15_000 })
      const child = await disk.perl(`background(sub { add('log', $_), fsync('log') for 1..3 })`)
      expect(await waiting).toEqual({ seen: 2, fired: { path: '/log', isHeld: true } })
      await disk.ask('cut', {})
      await disk.ask('release', { trigger: 1 })
      expect(await disk.perl(`kill 9, ${child}; outcome(${child})`)).toBe('killed')
      expect(await afterDrop(disk)).toBe(left)
    },
  )

  it('holds a rename until it is released or its time is up', async () => {
    const { ask, perl } = await mount()
    await ask('watch', { trigger: 1, call: 'rename', glob: '*.tmp', hold: 'before', holdMs: 3_600_000 })
    await ask('watch', { trigger: 2, call: 'rename', glob: 'last', hold: 'after', holdMs: 1 })
    expect(await ask('wait', { trigger: 1, timeoutMs: 1 })).toEqual({ seen: 0 })
    const child = await perl(
      `put('f.tmp', 'x'); fsync('f.tmp'); background(sub { move('f.tmp', 'f'); move('f', 'last') })`,
    )
    expect((await ask('wait', { trigger: 1, timeoutMs: 15_000 })).fired).toEqual({ path: '/f', isHeld: true })
    expect((await ask('stats', {})).unsynced.names).toBe(0)
    await ask('release', { trigger: 1 })
    expect(await perl(`outcome(${child}) . ' ' . tree()`)).toBe('ok last=x')
  })

  it('acknowledges no sync while the power is cut', async () => {
    const disk = await mount()
    await disk.ask('cut', {})
    const child = await disk.perl(`background(sub { put('f', 'a'); fsync('f') })`)
    await vi.waitFor(async () => expect((await disk.ask('stats', {})).calls.sync).toBe(1), 20_000)
    expect(await afterDrop(disk)).toBe('')
    expect(await disk.perl(`outcome(${child})`)).toBe('failed')
  })

  it('reports no I/O error to a caller that survives a signal while the power is cut', async () => {
    const { ask, perl } = await mount()
    await ask('cut', {})
    const child = await perl(
      `background(sub { $SIG{USR1} = sub {}; put('f', 'a'); eval { fsync('f') }; $@ =~ /EINTR/ or die })`,
    )
    await vi.waitFor(async () => expect((await ask('stats', {})).calls.sync).toBe(1), 20_000)
    expect(await perl(`kill 'USR1', ${child}; outcome(${child})`)).toBe('ok')
  })

  it('refuses a wrong command, and goes on serving', async () => {
    const disk = await mount()
    await expect(disk.ask('slow', { fault: 1, calls: ['sync'], delayUs: -1 })).rejects.toThrow(
      'delayUs must be an integer',
    )
    await expect(disk.ask('fail', { fault: 1, calls: [] })).rejects.toThrow('is not read, write, sync, rename')
    await expect(disk.ask('wait', { trigger: 9, timeoutMs: 1 })).rejects.toThrow('this trigger is not set')
    expect(await faultsOf(disk)).toEqual([])
  })
})
