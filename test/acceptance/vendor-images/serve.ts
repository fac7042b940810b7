/**
 * Serves stand-ins for the vendors' images on loopback until it is interrupted, after building those that FOLDER lacks.
 * It prints the value for --registry-mirror when it is ready.
 * Usage: node --conditions=ordeal-source serve.ts FOLDER [PORT]
 */
import { startRegistry } from './registry.ts'
import { fillRegistry } from './stand-ins.ts'

const [folder, port = '0'] = process.argv.slice(2)
if (folder === undefined) throw new Error('Name the folder that holds the registry’s images: serve.ts FOLDER [PORT]')
const { mirror, stop } = await startRegistry(folder, Number(port))
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, stop)
await fillRegistry(mirror)
console.log(mirror)
