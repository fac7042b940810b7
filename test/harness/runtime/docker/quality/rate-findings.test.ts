import { describe, expect, it } from 'vitest'
import type { Arrivals } from '../../../../../harness/runtime/docker/quality/link-probes.ts'
import { rateFigures, rateObjections } from '../../../../../harness/runtime/docker/quality/rate-findings.ts'

const MBIT = 1_000_000
const FRAME_BITS = 9_936
/**
 * The arrival statistics of 81 probe packets on a link limited to 1 Mbit/s. Each packet queued a little longer than the
 * previous one.
 */
const PACED: Arrivals = {
  received: 81,
  duplicates: 0,
  overtaken: 0,
  minUs: 80,
  medianUs: 200_000,
  maxUs: 400_000,
  spanUs: 800_000,
  bytes: 80 * 1_200,
}

function found(arrivals: Arrivals | undefined, heldBack = 100) {
  const [before, after] = [5, 5 + heldBack].map((count) => ({ bitsPerSecond: MBIT, heldBack: count }))
  const figures = rateFigures({ link: 'n1 -> n2', before, after, arrivals }, FRAME_BITS)
  return rateObjections(figures, MBIT)
}

describe('a bandwidth limit', () => {
  it('is confirmed if probes arrive no faster than the limit, and not confirmed if they do', () => {
    expect(found(PACED)).toEqual([])
    expect(found({ ...PACED, spanUs: 400_000, maxUs: 100 })).toEqual(['n1 -> n2 carries 1987101 bit/s'])
  })

  it('is confirmed even if a busy receiver read the first half of the probes late and all at once', () => {
    expect(found({ ...PACED, spanUs: 400_000, maxUs: 400_100 })).toEqual([])
  })

  it('is confirmed even if another fault holds back all probes that passed the limit', () => {
    expect(found(undefined)).toEqual([])
  })

  it('is not confirmed if its traffic class held nothing back or does not exist', () => {
    expect(found(PACED, 0)).toEqual(['n1 -> n2 held nothing back'])
    const without = { link: 'n1 -> n2', before: undefined, after: undefined, arrivals: PACED }
    expect(rateObjections(rateFigures(without, FRAME_BITS), MBIT)).toEqual(['n1 -> n2 held nothing back'])
  })
})
