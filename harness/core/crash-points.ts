/** `--nemesis crash-points` finds the links between services, then stalls each and kills one end. See docs/reference/eventually.md. */
import { UsageError } from './errors.ts'
import type { FaultPlan, PointChoice } from './plan/step.ts'
import { type CrashPoint, type ServiceLink, type ServiceNode, servicesNamed } from './results/crash-points.ts'

export const CRASH_POINTS = 'crash-points'
export const ALL_VICTIMS = 'all'

/** Returns the plan for an item of `--nemesis`, or undefined if the item means something else. Throws UsageError UNKNOWN_TARGET. */
export function crashPointsPlan(item: string): FaultPlan | undefined {
  const [name, victim, way, peer, ...rest] = item.split(':').map((part) => part.trim())
  if (name !== CRASH_POINTS) return undefined
  const plan = { name, body: [], uses: ['cut', 'kill'] }
  if (way === undefined) return { ...plan, crashPoints: victim === undefined ? {} : { victim } }
  if ((way === 'to' || way === 'from') && victim !== undefined && peer !== undefined && rest.length === 0)
    return { ...plan, crashPoints: { victim, stall: { way, peer } } }
  throw new UsageError('UNKNOWN_TARGET', `'${item}' names no crash points`, {
    hint: `Write ${CRASH_POINTS}, ${CRASH_POINTS}:SERVICE, ${CRASH_POINTS}:all, or one point as in ${CRASH_POINTS}:orders:to:broker.`,
  })
}

/** Returns the `--nemesis` argument that repeats only this combination of a stalled link and a killed service. */
export function itemOfPoint({ stalled: { from, to }, killed }: CrashPoint): string {
  return [CRASH_POINTS, killed, ...(killed === from ? ['to', to] : ['from', from])].join(':')
}

/** Returns each combination of two linked services, a direction to stall and an end to kill, once however many connections they have. */
export function pointsOf(
  links: readonly ServiceLink[],
  services: readonly ServiceNode[],
  { victim, stall }: PointChoice,
): readonly CrashPoint[] {
  const callers = new Set(links.map(({ caller }) => caller))
  const means = (given: string, name: string) => given === ALL_VICTIMS || servicesNamed(services, given).includes(name)
  const mayDie = (name: string) => (victim === undefined ? callers.has(name) : means(victim, name))
  const points = new Map<string, CrashPoint>()
  for (const { caller, callee } of links) {
    const directions = [
      { from: caller, to: callee },
      { from: callee, to: caller },
    ]
    for (const killed of [caller, callee].filter(mayDie))
      for (const stalled of directions) {
        const point = { caller, callee, stalled, killed }
        const isChosen = stall === undefined || (means(stall.peer, stalled[stall.way]) && killed !== stalled[stall.way])
        if (isChosen && !points.has(itemOfPoint(point))) points.set(itemOfPoint(point), point)
      }
  }
  return [...points.values()]
}

export const USUAL_STALL_NS = 1e9
/** Kafka's clients commit their offsets every 5 s by default, and some then include the record that is still being processed. */
const KAFKA_STALL_NS = 6e9

/** Returns how long a link stalls before this service is killed, unless the user chose a time. */
export function stallNsOf(victim: string, links: readonly ServiceLink[]): number {
  return links.some((link) => link.caller === victim && leadsToKafka(link)) ? KAFKA_STALL_NS : USUAL_STALL_NS
}

/** Brokers customarily listen on 9092 to 9099, also with a digit in front, as in 29092. A wrong guess only costs time. */
function leadsToKafka({ callee, port }: ServiceLink): boolean {
  return /909[2-9]$/.test(String(port)) || /kafka|redpanda/i.test(callee)
}
