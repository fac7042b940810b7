/** Recognises the credentials that a command gives under a short flag or as a plain argument, where no word such as "password" announces them. */

/** Matches a program's name and those of its arguments that come before the flag. The words of a list of arguments are in quotes. */
const after = (programs: string): string => `(?<![\\w-])(?:${programs})['"]?(?:\\s(?:[^;&|\\n]|\\\\\\n){0,999})?`
const flag = (name: string): string => `(?<=\\s)['"]?${name}['"]?\\s+(?!['"]?-)`
const WORD = '\\S+\\s+'

const MYSQL = 'mysql\\w*|mariadb[\\w-]*|mycli'
const REDIS = '(?:redis|valkey|keydb)-(?:cli|benchmark)'

/** Each of these matches what precedes a password of any look. The same letter is a port or a switch in other programs. */
const ANNOUNCING = [
  `${after(`${MYSQL}|sshpass`)}(?<=\\s)['"]?-p`,
  `${after(REDIS)}${flag('(?:-a|AUTH|auth)')}(?!default\\s)`,
  `${after(REDIS)}${flag('(?:AUTH|auth)')}default\\s+`,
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

/** Each of these matches what precedes a password in any program, and looks ahead to tell it from an ordinary argument. */
const SUGGESTING = [
  `(?<=\\s['"]?-p)${PASSWORD_LOOK}`,
  `(?<=\\s['"]?-p['"])${PASSWORD_LOOK}`,
  `(?<=\\s-u\\w+\\s+-p['"]?)(?!['"]?(?:${NO_PASSWORD}))`,
  `(?<=${flag('(?:-u|-U|--user(?:name)?)')}${WORD}${flag('-[pP]')}['"]?)${PASSWORD_LOOK}`,
]

/** A value ends with its quote, or else with its word. What the shell will expand reveals nothing. */
const VALUE = `(?<=[\\s:p]')[^']+|(?<=[\\s:p]")(?![$\`])(?:\\\\.|[^"\\\\])+|(?<![\\s:p]['"])(?![$\`])(?:\\\\.|[^\\s'";&|<>()\\\\])+`

/** Matches the secret in `mysql -pSECRET` or `redis-cli -a SECRET`. Unlike the names of variables, flags differ by their case. */
export const SECRET_ARGUMENT: RegExp = new RegExp(
  `(?=\\S)(?<=(?:${ANNOUNCING.join('|')})['"]?)(?:${VALUE})|(?<=(?:^|[\\s'"=])[\\w.-]+:)(?!\\$)[^\\s@'"]+(?=@(?:tcp|unix)\\()`,
  'g',
)

/** Matches an argument of any program that looks like a password, but may be something else, as in `sysctl -p99-ordeal.conf`. */
export const SUSPECT_ARGUMENT: RegExp = new RegExp(`(?=\\S)(?:${SUGGESTING.join('|')})(?:${VALUE})`, 'g')
