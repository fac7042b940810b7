/**
 * Stands in for kubectl. Each Job is a folder, in which `exec` really runs its command, without the caller's variables.
 * The pod number N of a shard is on `nodeN`. fake-cluster.ts lists the mishaps.
 */
import { spawn } from 'node:child_process'
import { appendFileSync, globSync, mkdirSync, readFileSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'

const print = (line) => process.stdout.write(`${line}\n`)

process.chdir(process.env.FAKE_CLUSTER)
const mishaps = JSON.parse(readFileSync('mishaps.json', 'utf8'))
const args = process.argv.slice(2)
const [verb, name] = args.filter((arg) => !arg.startsWith('-'))
const manifest = verb === 'create' ? JSON.parse(await text(process.stdin)) : undefined
appendFileSync('calls.jsonl', `${JSON.stringify({ verb, args, manifest })}\n`)

const error = mishaps[manifest?.kind ?? verb]
if (error) {
  process.stderr.write(error)
  process.exit(1)
}
if (verb === 'config') print(JSON.stringify({ name: 'lab', context: { namespace: 'tests' } }))
if (verb === 'get') print(JSON.stringify({ items: globSync('ordeal-*-*-*').map(podOf) }))
if (verb === 'exec') exec()
if (manifest?.kind === 'Job') {
  mkdirSync(manifest.metadata.name)
  process.stdout.write(`uid-of-${manifest.metadata.name}`)
}

function podOf(job) {
  const state = mishaps.waiting ? { waiting: mishaps.waiting } : { running: {} }
  return {
    metadata: { name: job, labels: { 'job-name': job } },
    spec: { nodeName: `node${job.at(-1)}` },
    status: { containerStatuses: [{ name: 'shard', state }] },
  }
}

function exec() {
  if (mishaps.answers)
    return process.stdin.resume() && print(mishaps.answers.map((each) => JSON.stringify(each)).join('\n'))
  const [program, ...rest] = args.slice(args.indexOf('--') + 1)
  // Only the second shard unpacks ordeal itself, which takes seconds. The others get a link to this copy.
  const child = spawn(program, rest, {
    cwd: name,
    env: { PATH: `${name.endsWith('-2-1') ? '' : `${process.cwd()}/quick:`}${process.env.PATH}` },
    stdio: ['inherit', 'pipe', 'inherit'],
  })
  createInterface({ input: child.stdout }).on('line', (line) => {
    if (!(mishaps.cutAt && name.endsWith('-1-1') && line.includes(mishaps.cutAt))) return print(line)
    process.stdout.write(`${line}\n{"file":"cu`)
    process.exit(1)
  })
}
