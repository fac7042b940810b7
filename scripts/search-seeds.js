/**
 * `npm run seeds` searches for the first failing seeds of each deliberate bug, and rewrites
 * systems/raft-kv/bugs/first-failing-seeds.ts. Any change to the random draws or to the simulated world changes these
 * seeds, so run it when `ordeal bugs` fails with the stored ones. It takes some minutes on two cores.
 * Its arguments go to `ordeal bugs --search`. If they name defects, the seeds of the others stay.
 */
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

const ROOT = dirname(dirname(fileURLToPath(import.meta.url)))
const PATH = join(ROOT, 'systems', 'raft-kv', 'bugs', 'first-failing-seeds.ts')

const shim = join(ROOT, 'harness', 'cli', 'ordeal.js')
const searching = spawnSync(process.execPath, [shim, 'bugs', '--search', '--json', ...process.argv.slice(2)], {
  cwd: ROOT,
  encoding: 'utf8',
  stdio: ['ignore', 'pipe', 'inherit'],
  maxBuffer: 1 << 28,
})
const rows = JSON.parse(searching.stdout || '[]')

/** Rewrites the table `name` in the source text with the seeds that were found. `field` selects the seed in each result. */
function withSeeds(source, name, field) {
  return source.replace(new RegExp(`(const ${name}: [^=]*= )\\{([^}]*)\\}`), (_, declaration, body) => {
    const seeds = new Map([...body.matchAll(/'(.+)': (\d+)/g)].map(([, bug, seed]) => [bug, seed]))
    for (const row of rows) {
      seeds.delete(row.bug)
      if (row[field] !== undefined) seeds.set(row.bug, row[field].seed)
    }
    return `${declaration}{\n${[...seeds].map(([bug, seed]) => `  '${bug}': ${seed},\n`).join('')}}`
  })
}

const source = withSeeds(readFileSync(PATH, 'utf8'), 'FIRST_FAILING_SEEDS', 'seed')
writeFileSync(PATH, withSeeds(source, 'FIRST_CLIENT_SEEDS', 'clients'))
for (const { bug, seed, searched, clients } of rows) {
  const found = seed === undefined ? `not found in ${searched} seeds` : `seed ${seed.seed}, ${seed.caughtBy.checker}`
  console.log(`${bug}: ${found}${clients === undefined ? '' : `; from the history alone, seed ${clients.seed}`}`)
}
process.exitCode = searching.status ?? 1
