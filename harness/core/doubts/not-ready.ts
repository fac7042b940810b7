import { because, type Doubt } from './doubt.ts'

/** Makes a finding from the message of a failed wait for the servers. Its indented lines are the end of a server's log. */
export function notReady(message: string): Doubt {
  const [what, ...lines] = message.split('\n  ')
  const doubt = because('not-recovered', `the cluster did not recover after the faults ended: ${what}`)
  return lines.length === 0 ? doubt : { ...doubt, log: { lines } }
}
