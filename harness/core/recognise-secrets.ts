/** Recognises a secret by the name of its variable, or by its position in a command or a URL. */
import { SECRET_ARGUMENT, SUSPECT_ARGUMENT } from './secret-arguments.ts'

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
  /^(old)?pwd$|(routing|partition|public|primary|cache|sort|shard)[_.-]?key$|[_.-](file|path|dir|url|uri|name|user|method|encryption|type|ttl|length|timeout)$/i
const SWITCH = /^(true|false|none|null|enabled|disabled|required)$/i
const PATH = /^[.~]?(\/[a-z\d_.-]+){2,}$/

/** Passwords have letters and digits next to each other, which words, numbers, versions, hosts and paths rarely do. */
const RANDOM = /^(?=.*([a-z]\d|\d[a-z]))(?!v?\d+(\.|[a-z]{1,3}$))[^\s/:,]{8,}$/i

export function looksRandom(value: string): boolean {
  return RANDOM.test(value)
}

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
const LITERAL: RegExp = new RegExp(
  [
    `(?<=${NAMED}'|${LOGIN}'${ACCOUNT})[^']+`,
    `(?<=${NAMED}"|${LOGIN}"${ACCOUNT})(?![$\`])(?:\\\\.|[^"\\\\])+`,
    // Without `(?=\S)`, each space in a long run of them would search backwards through that run.
    `(?=\\S)(?<=${NAMED})(?![$\`])(?:\\\\.|[^\\s'";&|<>()\\\\])+`,
    '(?<=://[^\\s/:@]*:)(?!\\$)[^\\s/]+(?=@)', // This matches x in scheme://user:x@host.
    '(?<=Authorization: ?(?:Bearer|Basic) )[\\w.~+/=-]+',
  ].join('|'),
  'gi',
)

/** Returns the password of a variable or setting such as ETCDCTL_USER=name:password. */
export function passwordInLogin(name: string, value: string): string | undefined {
  return /(^|[_.-])user$/i.test(name) ? new RegExp(`^${ACCOUNT}(.+)`).exec(value)?.[1] : undefined
}

/** The NAME in `{secret:NAME}` for a secret that is recognised by its position, and so has no name of its own. */
export const UNNAMED = 'password'
/** The same for an argument that looks like a password, but may be something else. */
const SUSPECT = 'possible_secret_argument'

/** Returns true if the name clearly means a secret. A name such as LOCK_KEY does not, since its value may be harmless. */
export function isSureName(name: string): boolean {
  return SECRET_VARIABLE.test(name) || /authorization$/i.test(name)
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

/** Matches NAME=value, unless the shell will expand the value. The groups are the name and, by its quotes, one of three values. */
const ASSIGNMENT = /(?<![\w.])([\w.]+)=(?:'([^']+)'|"(?![$`])((?:\\.|[^"\\])+)"|(?![$`])((?:\\.|[^\s'";&|<>()\\])+))/g
/** A single word in lower case, as in `--key=id` or `where key=7`, names an option or a column, and not a variable. */
const PLAIN_WORD = /^[a-z]+$/
/** A value that has one of ordeal's placeholders is either hidden already, or no constant. */
const HAS_PLACEHOLDER = /\{[a-z-]+(:[^{}\s]*)?\}/

/** Each of these matches what precedes the name of a field, the name, what lies before its value, and the value. */
const LITERAL_FIELDS = [
  // A header on a line of its own, with and without quotes. A line such as `password: $NAME` is part of a here-document.
  /^([ \t]{0,40})([\w-]+)([ \t]{0,40}:[ \t]{0,40}["'])([^\r\n]{1,4096})(?=["'])/gm,
  /^([ \t]{0,40})([\w-]+)([ \t]{0,40}:[ \t]{0,40})(?![ \t"']|\$[A-Z_]+$)([^\r\n]{1,4096})/gm,
  // The options of curl in single quotes.
  /((?:-H|--header)[= ]{0,9}')([\w-]+)(: {0,9})([^']{1,4096})/g,
  /(\s--?)(cookie|b)([= ]{1,9}')([\w-]+=[^']{1,4096})/g,
  // A field of JSON. A value that begins with a single quote is spliced in by the shell.
  /(")([\w.-]+)("\s{0,40}:\s{0,40}")(?!')((?:\\.|[^"\\]){1,4096})/g,
  /(")([\w.-]+)("\s{0,40}:\s{0,40})(\d{4,99})/g,
]
/** These have the same groups, and match where a shell expands variables. */
const SHELL_FIELDS = [
  /((?:-H|--header)[= ]{0,9}")([\w-]+)(: {0,9})((?:\\.|[^"\\]){1,4096})/g,
  /((?:-H|--header)[= ]{0,9})([A-Za-z][\w-]*)(:)([^\s'";&|<>()]{1,4096})/g,
  /(\s--?)(cookie|b)([= ]{1,9}"?)([\w-]+=[^'"\s;]+(?:; ?[\w-]+=[^'"\s;]+){0,99})/g,
  /(\\")([\w.-]+)(\\"\s{0,40}:\s{0,40}\\")([^"\\]{1,4096})/g,
]
const COOKIES = /^(b|(set-)?cookie)$/i
/** Matches a value that the shell will expand. */
const EXPANDED = /^(\$[A-Za-z_({]|`)|^\$\w+$/
/** Matches the credentials that follow a scheme such as Bearer, or stand alone. */
const CREDENTIALS = /^(\w+ +|(?!\w+ ))(\S.*)/

type Replace = (name: string, value: string) => string

function replaceInFields(text: string, fields: readonly RegExp[], replace: Replace): string {
  const hide = (name: string, value: string): string =>
    value === '' || HAS_PLACEHOLDER.test(value) ? value : replace(name, value)
  const replaceValue = (name: string, value: string): string => {
    if (COOKIES.test(name) && /^[\w-]+=/.test(value))
      return value.replace(
        /((?:^|; ?)[\w-]+=)([^;]+)/g,
        (_, start: string, rest: string) => start + hide('cookie', rest),
      )
    if (/authorization$/i.test(name))
      return value.replace(CREDENTIALS, (_, scheme: string, rest: string) => scheme + hide(name, rest))
    const bare = value.trimEnd()
    // A message has a `key`, which is no secret.
    return !/^keys?$/i.test(name) && holdsSecret(name, bare) ? hide(name, bare) + value.slice(bare.length) : value
  }
  const replaceField = (_: string, start: string, name: string, between: string, value: string): string =>
    start + name + between + replaceValue(name, value)
  return fields.reduce((rest, field) => rest.replace(field, replaceField), text)
}

/** Replaces every secret that can be recognised from the text alone, either by its position or by the name to which it is assigned. */
export function replaceSpelledOut(text: string, replace: Replace): string {
  const named = (name: string) => (value: string) => (value.includes('{secret:') ? value : replace(name, value))
  const announced = text.replace(SECRET_ARGUMENT, named(UNNAMED)).replace(LITERAL, named(UNNAMED))
  return replaceAssigned(announced.replace(SUSPECT_ARGUMENT, named(SUSPECT)), replace)
}

export type NamedValue = { readonly name: string; readonly value: string }

/** Returns what `replaceSpelledOut` would replace. */
export function spelledOutIn(text: string): readonly NamedValue[] {
  const found: NamedValue[] = []
  replaceSpelledOut(text, (name, value) => {
    found.push({ name, value })
    return value
  })
  return found
}

export function spellsOut(text: string): boolean {
  return spelledOutIn(text).length > 0
}

/**
 * Replaces the values that a command or a message gives to variables, headers, cookies and fields of JSON whose names mark them as
 * secrets, as in `STRIPE_KEY=x ./billing`.
 */
function replaceAssigned(text: string, replace: Replace): string {
  const unlessExpanded: Replace = (name, value) => (EXPANDED.test(value) ? value : replace(name, value))
  const hidden = replaceInFields(replaceInFields(text, LITERAL_FIELDS, replace), SHELL_FIELDS, unlessExpanded)
  return replaceInVariables(hidden, replace)
}

function replaceInVariables(command: string, replace: Replace): string {
  return command.replace(ASSIGNMENT, (whole, name: string, single?: string, double?: string, bare?: string) => {
    const value = single ?? double ?? bare ?? ''
    const quote = bare === undefined ? whole.slice(-1) : ''
    const isSecret = !PLAIN_WORD.test(name) && !HAS_PLACEHOLDER.test(value) && holdsSecret(name, value)
    // Another value may hold assignments itself, as JAVA_OPTS does.
    return `${name}=${quote}${isSecret ? replace(name, value) : replaceInVariables(value, replace)}${quote}`
  })
}
