/** Gives the stored history that its argument names to the checker log, and prints the CPU time and the peak memory. */
import { logChecker } from '../../../checkers/log/log.ts'
import { DEFAULT_BUDGET } from '../../../harness/contracts/checker.ts'
import { readHistoryFile } from '../../../harness/run/store/reader.ts'
import { rounded } from '../../bench/numbers.ts'

const seconds = ({ user, system }) => rounded((user + system) / 1e6, 2)
const peak = () => Math.round((process.resourceUsage().maxRSS * 1024) / 1e6)

const { history } = readHistoryFile(process.argv[2])
const before = process.cpuUsage()
const reading = { cpuSeconds: seconds(before), megabytes: peak() }
const facts = { schema: {}, requestedFaults: [], expectsFinalPhase: false }
const { verdict, stats } = logChecker.check(history, facts, DEFAULT_BUDGET)
const cpuSeconds = seconds(process.cpuUsage(before))
console.log(JSON.stringify({ verdict, recordsPolled: stats.recordsPolled, reading, cpuSeconds, megabytes: peak() }))
