// A single-process key-value store for tests. PUT and GET work in memory, and also on disk if FILE is set. POST runs a
// transaction on lists, in memory.
import { appendFileSync, existsSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'

const { PORT, FILE, READ_ONLY } = process.env
const data = new Map()
if (FILE !== undefined && existsSync(FILE))
  for (const line of readFileSync(FILE, 'utf8').trim().split('\n')) data.set(...JSON.parse(line))

function run([f, key, value]) {
  if (f === 'append') data.set(key, [...(data.get(key) ?? []), value])
  return [f, key, f === 'r' ? (data.get(key) ?? null) : value]
}

createServer((request, response) => {
  if (READ_ONLY === 'yes' && request.method === 'PUT') return response.writeHead(403).end('null')
  let body = ''
  request.on('data', (text) => {
    body += text
  })
  request.on('end', () => {
    if (request.method === 'POST') return response.end(JSON.stringify(JSON.parse(body).map(run)))
    if (request.method === 'PUT') {
      data.set(request.url, body)
      if (FILE !== undefined) appendFileSync(FILE, `${JSON.stringify([request.url, body])}\n`)
    }
    response.end(data.get(request.url) ?? 'null')
  })
}).listen(Number(PORT), '127.0.0.1')
