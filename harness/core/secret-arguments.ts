/** Recognises the credentials that a command gives under a short flag or as a plain argument, where no word such as "password" announces them. */

/** Matches a program's name and those of its arguments that come before the flag. Each word may be quoted, as in a list of arguments. */
const after = (programs: string): string => `(?<![\\w-])(?:${programs})['"]?(?:\\s(?:[^;&|\\n]|\\\\\\n){0,999})?`
const flag = (name: string): string => `(?<=\\s)['"]?${name}['"]?\\s+(?!['"]?-)`
const WORD = '\\S+\\s+'

const MYSQL = 'mysql\\w*|mariadb[\\w-]*|mycli'
const REDIS = '(?:redis|valkey|keydb)-(?:cli|benchmark)'
/** Matches the first of AUTH's two arguments, but not a lone password that a redirection or a comment follows. */
const REDIS_USER = `(?:[\\w.@-]+|'[\\w.@-]+'|"[\\w.@-]+")[ \\t]+(?!\\d[<>]|#)`

/** Each pattern matches the text that is always followed by a password. It names the program, because elsewhere the same flag may be a port. */
const ANNOUNCING = [
  `${after(`${MYSQL}|sshpass`)}(?<=\\s)['"]?-p`,
  `${after(REDIS)}${flag('(?:-a|AUTH|auth)')}(?!default\\s)`,
  `${after(REDIS)}${flag('(?:AUTH|auth)')}${REDIS_USER}`,
  `${after(REDIS)}${flag('(?:SET|set)')}['"]?(?:requirepass|masterauth)['"]?[ \\t]+`,
  `(?<![\\w-])sshpass['"]?\\s+${flag('-p')}`,
  `${after('mongo(?:sh|dump|restore|export|import)?|cqlsh|cypher-shell|rabbitmqadmin|(?:docker|podman) login')}${flag('-p')}`,
  `${after('mosquitto_[ps]ub|sqlcmd|ipmitool')}${flag('-P')}`,
  `${after('ldap(?:search|add|modify|delete|whoami)')}${flag('-w')}`,
  `${after('rabbitmqctl')}${flag('(?:add_user|change_password|authenticate_user)')}${WORD}`,
  `${after('etcdctl')}${flag('user')}['"]?add['"]?\\s+['"]?[\\w.@-]+:`,
  `${flag('-pass(?:in|out)?')}['"]?pass:`,
  flag('--oauth2-bearer'),
  `(?:IDENTIFIED BY|identified by|PASSWORD|(?:with|encrypted) password)\\s+(?=')`,
]

/** Matches a port, an address, a path, or an option that merely begins with p, such as `-port8080` or `-peer1=x`. */
const NO_PASSWORD = `(?:ort)?[\\d.:-]+(?:/(?:tcp|udp))?(?![^\\s'";&|)])|[.~]{0,2}/|[\\w-]+[=:]`
/** Matches six or more characters with a letter and a digit, but no short word with a number, as in `-print0`. */
const PASSWORD_LOOK = `(?=['"]?(?!${NO_PASSWORD}|[a-z]{1,5}\\d+(?![^\\s'";&|)]))(?=\\S*\\d)(?=\\S*[A-Za-z])[^\\s'"]{6})`

/** Each pattern matches a place where any program may take a password. It also looks at the value, to rule out ordinary arguments. */
const SUGGESTING = [
  `(?<=\\s['"]?-p)${PASSWORD_LOOK}`,
  `(?<=\\s['"]?-p['"])${PASSWORD_LOOK}`,
  `(?<=\\s-u\\w+\\s+-p['"]?)(?!['"]?(?:${NO_PASSWORD}))`,
  `(?<=${flag('(?:-u|-U|--user(?:name)?)')}${WORD}${flag('-[pP]')}['"]?)${PASSWORD_LOOK}`,
]

/** Matches a quoted value or a single word. It skips text that the shell will expand, such as $PASSWORD, which reveals nothing. */
const VALUE = `(?<=[\\s:p]')[^']+|(?<=[\\s:p]")(?![$\`])(?:\\\\.|[^"\\\\])+|(?<![\\s:p]['"])(?![$\`])(?:\\\\.|[^\\s'";&|<>()\\\\])+`

/** Matches the secret in `mysql -pSECRET` or `redis-cli -a SECRET`. It is case-sensitive, since `-p` and `-P` are different flags. */
export const SECRET_ARGUMENT: RegExp = new RegExp(
  `(?=\\S)(?<=(?:${ANNOUNCING.join('|')})['"]?)(?:${VALUE})|(?<=(?:^|[\\s'"=])[\\w.-]+:)(?!\\$)[^\\s@'"]+(?=@(?:tcp|unix)\\()`,
  'g',
)

/** Matches an argument of any program that looks like a password, but may be something else, as in `sysctl -p99-ordeal.conf`. */
export const SUSPECT_ARGUMENT: RegExp = new RegExp(`(?=\\S)(?:${SUGGESTING.join('|')})(?:${VALUE})`, 'g')
