/** Has the words that users see in place of internal names and notation. */

/** User-facing words for each fault-injection interface. The code calls these "ports", which a user would mistake for TCP ports. */
const ABILITIES: { readonly [port: string]: string } = {
  process: 'killing or pausing servers',
  links: 'cutting links',
  messages: 'holding back single messages',
  quality: 'losing or delaying packets',
  rate: 'bandwidth limits',
  clock: 'skewing monotonic clocks',
  'wall-clock': 'skewing wall clocks',
  clients: 'cutting off clients',
  connections: "stalling or resetting clients' connections",
  'client-delay': "delaying clients' packets",
  resets: 'resetting the connections between nodes',
  requests: "holding a service's requests",
  cpu: 'CPU limits',
  disk: 'disk faults',
  admin: 'changes of members or of the leader',
  version: 'upgrades',
  server: 'restarts with other settings',
  shutdown: 'graceful stops',
  exec: 'running commands beside a server',
  data: "deleting, copying or restoring a node's data",
  inside: "running or killing programs in a server's container",
  lines: 'holding a thread at a log line',
}

/** Returns a phrase such as 'CPU limits', which can follow "do not support". */
export function abilityOf(port: string): string {
  return ABILITIES[port] ?? `'${port}' faults`
}

/** Rewords the jargon that releases up to 0.5.0 stored. */
export function inPlainWords(reason: string): string {
  return reason
    .replace(/\bhave no port '([\w-]+)'/g, (_, port: string) => `do not support ${abilityOf(port)}`)
    .replace(/(?<=\d )impugned\b/g, 'not confirmed')
}

/** Spells out the notation (term, index), for a text that has no picture or legend to explain it. */
export function spelledOut(sentence: string): string {
  return sentence.replaceAll(
    /([Tt]he entry )?\((\d+), (\d+)\)(?: (\S+=\w+|no-op|configuration))?/g,
    (_, noun, term, index, what) =>
      `${noun?.[0] === 'T' ? 'Log' : 'log'} entry ${index} of term ${term}${what ? ` (${what})` : ''}`,
  )
}

/** Like `spelledOut`, for a text in which other pairs of numbers may occur. */
export function withPlainNotation(text: string): string {
  return text.replace(/\b[Tt]he entry \(\d+, \d+\)/g, spelledOut)
}

const FAULTS = new Map([
  ['wall-jump', 'wall-clock jump'],
  ['wall-drift', 'wall-clock drift'],
  ['wall-strobe', 'wall-clock strobe'],
  ['power', 'power loss'],
])

/** Says what a fault such as `wall-jump` or `power` does. */
export function plainFault(type: string): string {
  return FAULTS.get(type) ?? type
}
