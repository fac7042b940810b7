/**
 * Draws or runs the cases that its parent process sends, with the code in another folder, and measures their CPU time.
 * Usage: fork('measure-cases.ts', [ROOT, PATH_OF_CAMPAIGN_PARTS])
 */
import { join } from 'node:path'

const [root, parts] = process.argv.slice(2)
const modules = Promise.all(
  [parts, 'harness/simulator/campaign/run-case.ts', 'harness/simulator/campaign/draw/draw-case.ts'].map(
    (path) => import(join(root, path)),
  ),
)

process.on('message', async ({ draw, run }) => {
  const [{ partsOf, subjectOf }, { runCase }, { drawCase }] = await modules
  if (run === undefined) return process.send(drawCase(draw, subjectOf('raft-kv'), { settings: {} }))
  const started = process.cpuUsage()
  const { verdict, eventHash } = runCase(run, partsOf(run)).result
  const { user, system } = process.cpuUsage(started)
  return process.send({ verdict, eventHash, cpuMs: (user + system) / 1000 })
})
