/**
 * Checks one history with the built isolation-ts, and prints the CPU time and memory as JSON. This file is JavaScript and
 * imports no TypeScript, because Node's TypeScript loader would add to the measured memory.
 * Usage: node measured-process.js FILE OPTIONS_AS_JSON WARM_REPEATS
 */
import { createReadStream } from 'node:fs'
import { createInterface } from 'node:readline'
import { checkIsolation } from 'isolation-ts'

const [file, options, repeats] = process.argv.slice(2)
const history = []
for await (const line of createInterface(createReadStream(file))) history.push(JSON.parse(line))
const megabytesBefore = peakMegabytes()
const seconds = cpuSeconds(check)
const megabytes = peakMegabytes()
const jsonSeconds = cpuSeconds(() => {
  for (const transaction of history) JSON.parse(JSON.stringify(transaction))
})
const warm = Array.from({ length: Number(repeats) }, () => cpuSeconds(check))
console.log(JSON.stringify({ seconds, timesJson: seconds / jsonSeconds, megabytes, megabytesBefore, warm }))

function check() {
  const { verdict } = checkIsolation(history, JSON.parse(options))
  if (verdict !== 'kept') throw new Error(`a valid history is ${verdict}`)
}

function cpuSeconds(work) {
  const before = process.cpuUsage()
  work()
  const { user, system } = process.cpuUsage(before)
  return (user + system) / 1e6
}

function peakMegabytes() {
  return Math.round(process.resourceUsage().maxRSS / 1024)
}
