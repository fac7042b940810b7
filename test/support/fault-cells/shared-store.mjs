// Any number of these servers form one linearizable store, because each key is a file that they all replace atomically.
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'

const [address, folder] = process.argv.slice(2)
const port = address.split(':').at(-1)

createServer(async (request, response) => {
  const [file, draft] = [join(folder, `key-${encodeURIComponent(request.url)}`), join(folder, `draft-${port}`)]
  const body = await text(request).catch(() => '')
  if (body !== '') {
    writeFileSync(draft, body)
    renameSync(draft, file)
  }
  response.end(existsSync(file) ? readFileSync(file) : 'null')
}).listen(Number(port), '127.0.0.1')
