/** This worker thread of a campaign receives seeds, and returns the result of each seed's case. */
import { serveTasks } from '../../simulator/campaign/pool-worker.ts'
import { type ExploreTask, exploreSeed } from './explore-seed.ts'

serveTasks(async (task: ExploreTask) => {
  // The plugin loader is imported only if needed, because it imports every directed scenario, which slows the thread's start.
  if (task.plugins?.length) await (await import('../../plugins/load-plugins.ts')).loadPlugins(task.plugins)
  return exploreSeed(task)
})
