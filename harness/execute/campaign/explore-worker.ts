/** This worker thread of a campaign receives seeds, and returns the result of each seed's case. */
import { serveTasks } from '../../campaign/pool-worker.ts'
import { type ExploreTask, exploreSeed } from './explore-seed.ts'

serveTasks(async (task: ExploreTask) => {
  // The loader imports every directed scenario, which a thread without plugins need not wait for.
  if (task.plugins?.length) await (await import('../../plugins/load-plugins.ts')).loadPlugins(task.plugins)
  return exploreSeed(task)
})
