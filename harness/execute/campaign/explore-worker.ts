/** This worker thread of a campaign receives seeds, and returns the result of each seed's case. */
import { serveTasks } from '../../campaign/pool-worker.ts'
import { exploreSeed } from './explore-seed.ts'

serveTasks(exploreSeed)
