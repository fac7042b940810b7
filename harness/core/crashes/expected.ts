/** Tells the errors that a server must expect under faults from its programming errors. */

import type { ExpectedKind } from '../crash.ts'
import { anyOf } from './report.ts'

export const DISK_ERROR: RegExp = /\be(io|nospc|rofs|dquot)\b|input\/output error|no space left|read-only file system/i

/** A word counts only in these phrases, so that "invalid election timeout" and "send on closed channel" remain crashes. */
const PHRASES: readonly (readonly [ExpectedKind, readonly RegExp[]])[] = [
  [
    'timeout',
    [
      /timed[ _]?out|\belapsed\(|deadline[ _]?(has )?(exceeded|elapsed)|(i\/o|read|write|connect(ion)?|request) timeout/,
      /timeout(exception|error|expired)|(^|: )(\w+_)?timeout($|:|_waiting| (while|waiting|after|exceeded|expired))/,
    ],
  ],
  [
    'connection',
    [
      /\be(conn(refused|reset|aborted)|pipe|notconn|host(unreach|down)|net(unreach|down)|notfound|ai_again)\b/,
      /connection[ _]?(was |is )?(refused|reset|closed|lost|loss|aborted|terminated)|(lost|closed)( network)? connection/,
      /broken ?pipe|no route to host|is unreachable|no such host|socket (hang up|(is )?closed)|(server|peer|was|is|got) ?disconnected/,
      /connection to .{1,100} failed|closed the connection|incompleteread|maxretriesperrequest/,
      /(socket|disconnect|connect(ion)?|network|unknownhost|closedchannel|endofstream|cancelledkey)(exception|error)/,
      /(^|: )((tcp_|ssl_|socket_)?closed|nodedown|noconnect(ion)?|\w+_unavailable|noproc|nxdomain|disconnected|eof)($|:)/,
    ],
  ],
  [
    'io',
    [
      DISK_ERROR,
      /\be(noent|acces|[mn]file|fbig)\b/,
      /\bi\/?o error|no such file|quota exceeded/,
      // The kernel reports an error in a mapped file by this signal, which the JVM turns into such a message.
      /\bsigbus\b|fault occurred in an? (recent )?unsafe memory access/,
      /premature_eof|too many open files|permission denied|\bos \{ code|\bos error \d/,
      /\b(io|os|eof|uncheckedio|filenotfound|nosuchfile|filesystem|syncfailed)(exception|error)\b/,
    ],
  ],
  [
    'shutdown',
    [
      /(^|: )(shutdown|killed|normal|notalive|reached_max_restart_intensity)($|:)|(is|was|been) (shutting|shut) ?down/,
      /shutdown in progress|server is stopping|context canceled/,
      /(interrupted|cancellation|cancelled|shutdown|rejectedexecution|abort)(exception|error)|keyboardinterrupt|systemexit/,
    ],
  ],
]

const PATTERNS = PHRASES.map(([kind, all]) => [kind, new RegExp(anyOf(...all), 'i')] as const)

/** Returns the kind of an expected error, or undefined if the reason is none of them. */
export function expectedKind(reason: string): ExpectedKind | undefined {
  return PATTERNS.find(([, pattern]) => pattern.test(reason))?.[0]
}
