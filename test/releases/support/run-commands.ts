/** Runs each argument as a command line, and writes the exit codes to exit-codes.json. One process spares many starts. */
import { writeFileSync } from 'node:fs'
import '../../../harness/from-source.js'

const { main } = await import('../../../harness/cli/main.ts')
const ended = []
for (const command of process.argv.slice(2)) ended.push({ command, exitCode: await main(command.split(' ')) })
writeFileSync('exit-codes.json', JSON.stringify(ended))
process.exit()
