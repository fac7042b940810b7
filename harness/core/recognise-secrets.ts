/** Recognises a secret by the name of its variable, or by its position in a command or a URL. */

const WORD =
  '(?:password|passwd|passphrase|requirepass|masterauth|(?<![a-z])(?:pass|pw)|_pwd|secret|token|(?:api|access|secret|private)[_-]?key)'
/** Matches the names of variables that are always treated as secrets, such as DB_PASSWORD. */
export const SECRET_VARIABLE: RegExp = new RegExp(`${WORD}(_\\d+)?$`, 'i')
/** Matches the names of variables that may hold a secret, even if the value looks harmless. */
export const PRIVATE_NAME: RegExp = /key|pass|pwd|pw(?![a-z])|(?<![a-z])pin$|secret|token|auth|cred|salt|cookie|dsn/i
/** Matches the names of variables that probably hold a secret, unless `SETTING_NAME` matches too. */
const LIKELY_NAME =
  /passw|secret|(?<![a-z])(pass|pw|token)(?![a-z])|((?<!by)pass|pwd|pw|(?<![a-z])pin|keys?|auth|creds?|credentials?|salt|cookie)(_\d+)?$/i
const SETTING_NAME =
  /^(old)?pwd$|(routing|partition|public|primary|cache)[_.-]?key$|[_.-](file|path|dir|url|uri|name|user|method|encryption|type|ttl|length|timeout)$/i
const SWITCH = /^(true|false|none|null|enabled|disabled|required)$/i
const PATH = /^[.~]?(\/[a-z\d_.-]+){2,}$/

/** A JAAS configuration lists each account as user_NAME="PASSWORD". */
const JAAS = 'LoginModule[^]*\\s(?:user_[\\w.@-]+|password)\\s*=\\s*'
/** Matches the `name:` of `name:password`, but not the start of a URL, of a local address or of the ids 1000:1000. */
const ACCOUNT = '(?![\\d.]+:|localhost:)(?:[\\w.@-]+|\\$\\w+|\\$\\{\\w+\\}):(?!//)'
/** Matches what precedes `name:password` for etcdctl and curl. */
const LOGIN = '(?:(?:^|\\s)(?:-u\\s*|--(?:proxy-)?user[=\\s]+)|_USER=)'
/** Matches the text that announces a secret x, as in PASSWORD=x, ?token=x, --password x and --user name:x. */
const NAMED = `(?:${WORD}=|(?:^|\\s)--?[\\w-]*${WORD}\\s+(?!-)|${JAAS}|${LOGIN}${ACCOUNT})`
/**
 * Matches secrets that a shell command contains literally, as in `--password hunter2`. It skips text that the shell
 * will expand, such as "$PASSWORD", which reveals nothing.
 */
export const LITERAL: RegExp = new RegExp(
  [
    `(?<=${NAMED}'|${LOGIN}'${ACCOUNT})[^']+`,
    `(?<=${NAMED}"|${LOGIN}"${ACCOUNT})(?![$\`])(?:\\\\.|[^"\\\\])+`,
    `(?<=${NAMED})(?![$\`])(?:\\\\.|[^\\s'";&|<>()\\\\])+`,
    '(?<=://[^\\s/:@]*:)(?!\\$)[^\\s/]+(?=@)', // This matches x in scheme://user:x@host.
    '(?<=Authorization: ?(?:Bearer|Basic) )[\\w.~+/=-]+',
  ].join('|'),
  'gi',
)

/** Returns the password of a variable or setting such as ETCDCTL_USER=name:password. */
export function passwordInLogin(name: string, value: string): string | undefined {
  return /(^|[_.-])user$/i.test(name) ? new RegExp(`^${ACCOUNT}(.+)`).exec(value)?.[1] : undefined
}

export function holdsSecret(name: string, value: string): boolean {
  if (passwordInLogin(name, value) !== undefined) return true
  return (
    (SECRET_VARIABLE.test(name) || LIKELY_NAME.test(name)) &&
    !SETTING_NAME.test(name) &&
    !SWITCH.test(value) &&
    !PATH.test(value)
  )
}
