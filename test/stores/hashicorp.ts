/** The store on hashicorp/raft without a leader function, so that ordeal must infer the leader. */
import { defineSystem } from 'ordeal'
import { DEFINITION } from './hashicorp-definition.ts'

export default defineSystem(DEFINITION)
