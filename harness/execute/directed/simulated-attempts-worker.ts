/** This worker thread runs attempts of directed scenarios on simulated systems. */
import { serveTasks } from '../../campaign/pool-worker.ts'
import { serveSimulations } from './simulated-attempt.ts'

serveTasks(serveSimulations)
