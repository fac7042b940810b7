/** Looks for evidence that a clock fault did not affect a server. Faults patch the vDSO, so a program that makes system calls reads the true time. */
import type Docker from 'dockerode'
import { offsetAt, type SkewSince } from '../../../core/faults/wall-skew.ts'
import { execIn } from '../exec.ts'

/** `stampMs` is the engine's time of a log line, and `aheadMs` says how far the time of day in the line is ahead of that. */
type Dated = { readonly stampMs: number; readonly aheadMs: number }

const DAY_MS = 86_400_000
const ZONE_STEP_MS = 900_000
/** A line may show whole seconds, and reach the engine late. */
const TOLERANCE_MS = 2_000
/** Lines from this early in a fault are ignored, because the server may have read the time before the fault began. */
const SETTLE_MS = 500
/** A restarted server reads the true time briefly, so lines with the true time must span this long. */
const SPAN_MS = 1_000
/** A line's own time comes near its start, as a time of day or as the seconds or milliseconds since 1970. */
const OWN_TIME = /^.{0,40}?(?<![\d:])(?:(\d\d):(\d\d):(\d\d)|(\d{10})(?:\d{3})?)(?!\d)/

/**
 * Prints the programs that listen on a TCP port and cannot use the vDSO: they load no shared library, and do not contain the name of its clock
 * function. Programs that were packed with UPX are skipped, because packing hides that name.
 */
const STATIC_SERVERS = `for p in /proc/[0-9]*; do
  grep -q '\\.so' $p/maps && continue
  ls -l $p/fd | grep -qFf <(grep -h ' 0A ' $p/net/tcp{,6} | while read -a row; do echo "socket:[\${row[9]}]"; done) || continue
  grep -qaF -e __vdso_clock_gettime -e __kernel_clock_gettime -e 'UPX!' $p/exe
  [ $? = 1 ] && cat $p/comm
done 2> /dev/null`

/** Returns the name of such a program, if there is one. `helper` must share the server's PID namespace. */
export async function programWithoutVdso(helper: Docker.Container): Promise<string | undefined> {
  const { stdout } = await execIn(helper, ['bash', '-c', STATIC_SERVERS])
  return stdout.split('\n')[0] || undefined
}

/** Compares the times that a server logs with those of the engine. Each line must begin with the engine's timestamp. */
export class LoggedTimes {
  #zoneMs = 0
  #hasTrueTime = false
  #hasOtherTime = false

  /** Returns true if the server has logged the true time under a skew, and never another. */
  get ignoresSkews(): boolean {
    return this.#hasTrueTime && !this.#hasOtherTime
  }

  /** Learns the server's time zone from lines that precede all skews. */
  noteUnskewed(lines: readonly string[]): void {
    const aheadMs = lines.flatMap(datedLine).at(-1)?.aheadMs ?? 0
    // Round to a real time zone. Otherwise a server that logs its uptime would seem to log the true time in some odd zone.
    this.#zoneMs = Math.round(aheadMs / ZONE_STEP_MS) * ZONE_STEP_MS
  }

  /** The caller passes the last lines at the end of a skew. A strobe is left out, since it shows the true time half of the time. */
  noteSkewed(lines: readonly string[], skew: SkewSince, endUs: number): void {
    const isTelling = ({ stampMs }: Dated): boolean =>
      stampMs > skew.sinceUs / 1_000 + SETTLE_MS &&
      stampMs < endUs / 1_000 &&
      distanceInDay(offsetAt([skew], stampMs * 1_000) / 1_000) > 2 * TOLERANCE_MS
    const during = skew.periodUs === 0 ? lines.flatMap(datedLine).filter(isTelling) : []
    if (during.some(({ aheadMs }) => distanceInDay(aheadMs - this.#zoneMs) > TOLERANCE_MS)) this.#hasOtherTime = true
    else this.#hasTrueTime ||= (during.at(-1)?.stampMs ?? 0) - (during[0]?.stampMs ?? 0) >= SPAN_MS
  }
}

function datedLine(line: string): readonly Dated[] {
  const [stamp = ''] = line.split(' ', 1)
  const [found, hours, minutes, seconds, since1970] = OWN_TIME.exec(line.slice(stamp.length)) ?? []
  if (found === undefined) return []
  const shown = since1970 === undefined ? Number(hours) * 3_600 + Number(minutes) * 60 + Number(seconds) : since1970
  const stampMs = Date.parse(stamp)
  return [{ stampMs, aheadMs: Number(shown) * 1_000 - stampMs }]
}

/** Returns the distance between two times of day, given the difference between them. Whole days are ignored. */
function distanceInDay(differenceMs: number): number {
  const inDay = Math.abs(differenceMs) % DAY_MS
  return Math.min(inDay, DAY_MS - inDay)
}
