/** A store on PySyncObj 0.3.17. See docs/findings/pysyncobj-rollback.md and docs/findings/pysyncobj-journal.md. */
import { defineSystem } from 'ordeal'
import { setting, store } from './store.ts'

const options = {
  fix: setting('the correction that build.sh made to the library', 'none', 'commit-index', 'journal'),
  snapshots: setting('often: a snapshot after 30 entries instead of 5000', 'default', 'often'),
  ballast: setting('the size of the rest of the state, in KiB', '0', '100', '1000'),
}

export default defineSystem(
  store('pysyncobj', ['read', 'write'], options, ({ fix }) => ['python3', `/fix/${fix}/server.py`]),
)
