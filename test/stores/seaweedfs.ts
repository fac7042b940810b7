/** A store on seaweedfs/raft 1.2.4. See docs/findings/seaweedfs-raft.md. */
import { defineSystem } from 'ordeal'
import { setting, store } from './store.ts'

const options = {
  fix: setting('the correction that build.sh made to the library', 'none', 'offsets'),
  snapshots: setting('often: a snapshot when the log has 220 entries instead of 400', 'default', 'often'),
}

export default defineSystem(store('seaweedfs', ['read', 'write'], options, ({ fix }) => [`/fix/${fix}/server`]))
