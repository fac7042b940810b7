/** This worker thread runs attempts of directed scenarios on simulated systems. */
import { serveTasks } from '../../simulator/campaign/pool-worker.ts'
import { serveSimulations } from './simulated-attempt.ts'

serveTasks(serveSimulations)
