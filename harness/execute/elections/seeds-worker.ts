/** This worker thread runs simulated elections. */
import { serveTasks } from '../../simulator/campaign/pool-worker.ts'
import { runSeeds } from './seeds.ts'

serveTasks(runSeeds)
