/** Classifies the errors that a fault can cause. The caller decides whether a fault of that kind was in fact injected. */

import { anyOf } from './report.ts'

export const DISK_ERROR: RegExp = /\be(io|nospc|rofs|dquot)\b|input\/output error|no space left|read-only file system/i

export type ErrorKind = 'io' | 'connection' | 'timeout' | 'shutdown' | 'killed'

/** The first match decides. A word counts only in these phrases, so that "invalid election timeout" and "send on closed channel" remain crashes. */
const PHRASES: readonly (readonly [ErrorKind, readonly RegExp[]])[] = [
  ['killed', [/^sigkill$/]],
  // A Unix socket is a file that is missing while its server is down. So these errors mean a lost connection, and not a disk error.
  ['connection', [/connect e(noent|acces)\b|dial unix /]],
  [
    'io',
    [
      DISK_ERROR,
      /\be(noent|acces|notdir|isdir|[mn]file|fbig)\b|no such file|quota exceeded|premature_eof/,
      /\b(filenotfound|nosuchfile|filesystem|filealreadyexists|notdirectory|directorynotempty|syncfailed)(exception|error)\b/,
      /\bfile\.accessdeniedexception|\b(file|snapshot|segment|wal|journal)\b.*: eof$/,
    ],
  ],
  [
    'timeout',
    [
      /timed[ _]?out|\belapsed\(|deadline[ _]?(has )?(exceeded|elapsed)|exceeded \w+ deadline|(i\/o|read|write|connect(ion)?|request|worker) timeout/,
      /timeout(exception|error|expired)|(^|: )(\w+_)?timeout($|:|_waiting| (while|waiting|after|exceeded|expired))/,
    ],
  ],
  [
    'connection',
    [
      /\be(conn(refused|reset|aborted)|pipe|notconn|host(unreach|down)|net(unreach|down)|notfound|ai_again)\b/,
      /connection[ _]?(was |is )?(refused|reset|closed|lost|loss|aborted|terminated)|(lost|closed)( network)? connection/,
      /broken ?pipe|no route to host|is unreachable|no such host|socket (hang up|(is )?closed)|(server|peer|was|is|got) ?disconnected/,
      /connection ?(failed|problems)|terminating connection|is not responding|max retries exceeded|\.unavailable: /,
      /(^|: )on a socket|endpoint is not connected|(asynchronousclose|unresolvedaddress)exception/,
      /connection to .{1,100} failed|closed the connection|incompleteread|maxretriesperrequest/,
      /(socket|disconnect|connect(ion)?|network|unknownhost|closedchannel|endofstream|cancelledkey)(exception|error)/,
      /(^|: )((tcp_|ssl_|socket_)?closed|nodedown|noconnect(ion)?|\w+_unavailable|noproc|nxdomain|disconnected|eof)($|:)/,
    ],
  ],
  [
    'io',
    [
      // The kernel reports an error in a mapped file by this signal, which the JVM turns into such a message.
      /\bsigbus\b|fault occurred in an? (recent )?unsafe memory access/,
      /\bi\/?o error|too many open files|permission denied|\bos \{ code|\bos error \d/,
      /\b(io|os|eof|uncheckedio)(exception|error)\b/,
    ],
  ],
  [
    'shutdown',
    [
      /(^|: )(shutdown|killed|normal|notalive|reached_max_restart_intensity)($|:)|(is|was|been) (shutting|shut) ?down/,
      /shutdown in progress|server is stopping|context canceled/,
      /(interrupted|closedbyinterrupt|cancellation|cancelled|shutdown|rejectedexecution|abort)(exception|error)|keyboardinterrupt|systemexit/,
    ],
  ],
]

const PATTERNS = PHRASES.map(([kind, all]) => [kind, new RegExp(anyOf(...all), 'i')] as const)

/** Returns the kind of error that a crash's reason describes, or undefined if no fault can cause such an error. */
export function expectedKind(reason: string): ErrorKind | undefined {
  return PATTERNS.find(([, pattern]) => pattern.test(reason))?.[0]
}
