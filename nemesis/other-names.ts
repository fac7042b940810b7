/** Lists the words that people and Jepsen's tests use for faults, with the families that they may mean. */

export const MEANINGS: readonly (readonly [words: string, families: string])[] = [
  ['hammer', 'pause'],
  ['strobe', 'wall-strobe'],
  ['drift', 'wall-drift clock'],
  ['bump jump', 'wall-jump clock-jump'],
  ['clock skew time ntp', 'wall-jump wall-drift wall-strobe clock clock-jump'],
  ['ring majorities majority', 'majorities-ring'],
  ['halves half', 'halves'],
  ['asymmetric oneway', 'one-way'],
  ['partition netsplit split brain isolate isolation cut blackhole', 'partition halves bridge majorities-ring one-way'],
  ['enospc full', 'full-disk'],
  ['corrupt corruption bitflip bitrot truncate', 'bit-flip'],
  ['lazyfs unsynced blackout powerloss power', 'power lying-disk'],
  ['disk fsync io storage file', 'disk full-disk lying-disk bit-flip power'],
  ['bandwidth throttle', 'rate'],
  ['latency delay lag loss drop flaky jitter duplicate reorder packet', 'packet netem'],
  ['network net', 'partition packet netem rate'],
  ['slow stress load', 'cpu packet disk'],
  ['freeze hang sigstop suspend gc pause', 'pause'],
  ['sigterm term shutdown graceful', 'graceful-stop'],
  ['restart reboot bounce rolling', 'kill rolling-restart restart-storm graceful-stop'],
  ['stop', 'kill pause graceful-stop'],
  ['crash sigkill die kill', 'kill power'],
  ['member membership join leave grow shrink reconfigure', 'members'],
  ['stepdown handover election', 'transfer'],
]

/** Returns the families that a name such as 'clock-skew' may mean. The first row that has one of its words decides. */
export function familiesMeantBy(name: string): readonly string[] {
  const parts = name.toLowerCase().split(/[^a-z]+/)
  const isNamed = (word: string) => parts.includes(word) || parts.includes(`${word}s`) || parts.includes(`${word}es`)
  return MEANINGS.find(([words]) => words.split(' ').some(isNamed))?.[1].split(' ') ?? []
}
