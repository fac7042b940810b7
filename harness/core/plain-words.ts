/**
 * Replaces internal jargon, such as "port" and "impugned", in explanations shown to users. Stored results keep the
 * jargon, because programs and earlier releases use it too.
 */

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
  cpu: 'CPU limits',
  disk: 'disk faults',
  admin: 'changes of members or of the leader',
  version: 'upgrades',
  shutdown: 'graceful stops',
  exec: 'running commands beside a server',
  data: "deleting, copying or restoring a node's data",
  inside: "running or killing programs in a server's container",
}

/** Returns a phrase such as 'CPU limits', which can follow "do not support". */
export function abilityOf(port: string): string {
  return ABILITIES[port] ?? `'${port}' faults`
}

export function inPlainWords(reason: string): string {
  return reason
    .replace(/\bhave no port '([\w-]+)'/g, (_, port: string) => `do not support ${abilityOf(port)}`)
    .replace(/(?<=\d )impugned\b/g, 'not confirmed')
}

/** Spells out how the checkers write log entries, calls and early times, for a terminal, which has no picture to explain them. */
export function withPlainNotation(sentence: string): string {
  return sentence
    .replace(/(?<=\b[Tt]he entry )\((\d+), (\d+)\)/g, 'at log index $2 (term $1)')
    .replace(/\b(process \d+) on (\S+) \(([\d.]+ s) to ([\d.]+ s)\)/g, '$1 (calling $2 from $3 to $4)')
    .replace(/\d+\.\d+ s(?= before the run began)/g, 'cluster start-up, $&')
}

/** Says what a fault such as `wall-jump` or `power` does. */
export function withPlainFaults(faults: string): string {
  return faults
    .replace(/\bwall-(jump|drift|strobe)\b/g, 'wall-clock $1')
    .replace(/(?<![\w-])power(?![\w-])/g, 'power loss')
}
