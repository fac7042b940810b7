import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { setTimeout as later } from 'node:timers/promises'
import { describe, expect, it, onTestFinished } from 'vitest'
import { UndoList } from '../../../../harness/runtime/host/cleanup.ts'

describe('the list of cleanup actions', () => {
  it('runs each action once, latest first, and continues after a failure', async () => {
    const done: string[] = []
    const list = new UndoList()
    list.add(async () => done.push('first'))
    list.add(() => Promise.reject(new Error('stuck')), 'a network')
    const now = list.add(async () => done.push('done early'))
    list.add(async () => done.push('last'))
    await now()
    await now()
    const failures = await list.undoAll()
    expect(done).toEqual(['done early', 'last', 'first'])
    expect(failures).toEqual([new Error('stuck')])
    expect(list.left()).toEqual(['a network\n  why: stuck'])
  })

  it('waits for an action that is already running', async () => {
    const list = new UndoList()
    const removing = Promise.withResolvers<void>()
    let times = 0
    const now = list.add(() => {
      times += 1
      return removing.promise
    }, 'a cluster')
    const first = now()
    let isOver = false
    const all = list.undoAll().then(() => {
      isOver = true
    })
    await later(20)
    expect([isOver, list.left()]).toEqual([false, ['a cluster']])
    removing.resolve()
    await Promise.all([first, all])
    expect([times, list.left()]).toEqual([1, []])
  })

  it('retries a failed action at the next cleanup', async () => {
    const list = new UndoList()
    let tries = 0
    const now = list.add(async () => {
      if (++tries === 1) throw new Error('busy')
    }, 'a volume')
    await expect(now()).rejects.toThrow('busy')
    expect(await list.undoAll()).toEqual([])
    expect([tries, list.left()]).toEqual([2, []])
  })
})

describe('a signal', () => {
  const program = (undo: string, onSignal: string) => `
    import { undoLater, undoOnSignals } from ${JSON.stringify(new URL('../../../../harness/runtime/host/cleanup.ts', import.meta.url).href)}
    undoLater(${undo}, 'a cluster')
    undoOnSignals((signal) => { console.log('got', signal); ${onSignal} }, (left) => console.log('left', ...left))
    setInterval(() => {}, 1000)
    console.log('ready')`

  const start = async (undo: string, onSignal = '') => {
    const child = spawn(process.execPath, ['--input-type=module-typescript', '-e', program(undo, onSignal)])
    onTestFinished(() => void child.kill('SIGKILL'))
    const output: string[] = []
    const printed = (text: string): Promise<void> =>
      new Promise((resolve) => {
        const look = (): void => (output.join('').includes(text) ? resolve() : undefined)
        child.stdout.on('data', look)
        look()
      })
    child.stdout.on('data', (data) => output.push(String(data)))
    child.stderr.on('data', (data) => output.push(String(data)))
    await printed('ready')
    return { child, output, printed }
  }

  it('still cleans up if its copy has had to wait while reports were written', async () => {
    const undo = `() => new Promise((resolve) => setTimeout(resolve, 100))`
    const copyAndBlock = `process.kill(process.pid, signal); Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 700)`
    const { child, output } = await start(undo, copyAndBlock)
    child.kill('SIGINT')
    await once(child, 'close')
    expect(output.join('')).toBe('ready\ngot SIGINT\nleft\n')
  })

  it.each([
    ['SIGINT', 130],
    ['SIGTERM', 143],
    ['SIGHUP', 129],
  ] as const)('%s cleans everything up and exits with %i', async (signal, code) => {
    const { child, output } = await start(`async () => console.log('undone')`)
    child.kill(signal)
    expect(await once(child, 'exit')).toEqual([code, null])
    expect(output.join('')).toBe(`ready\ngot ${signal}\nundone\nleft\n`)
  })

  it('determines the exit code even if other code calls process.exit during the cleanup', async () => {
    const { child } = await start(`() => process.exit(0)`)
    child.kill('SIGTERM')
    expect(await once(child, 'exit')).toEqual([143, null])
  })

  it('that arrives twice in quick succession, as from npm and the terminal, does not interrupt the cleanup', async () => {
    const { child, output } = await start(`async () => {
      await new Promise((resolve) => setTimeout(resolve, 300))
      console.log('undone')
    }`)
    child.kill('SIGINT')
    await later(50)
    child.kill('SIGINT')
    expect(await once(child, 'exit')).toEqual([130, null])
    expect(output.join('')).toContain('undone')
  })

  it('that is repeated later ends the process despite a hanging cleanup, and reports what is left', async () => {
    const { child, output, printed } = await start(`() => new Promise(() => console.log('hanging'))`)
    child.kill('SIGINT')
    await printed('hanging')
    await later(600)
    child.kill('SIGINT')
    expect(await once(child, 'exit')).toEqual([130, null])
    expect(output.join('')).toContain('left a cluster')
  })
})
