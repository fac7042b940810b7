/** Cases for the launcher: whether exact kills are exact, and what it costs a server that is never held. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { rounded, sum } from '../../bench/numbers.ts'
import { onEngine } from '../clock-helper/engines.ts'
import { buildImages, recorded } from '../support/records.ts'
import { exactKills } from './exact-kills.ts'

/** Single runs differ by up to a tenth, so fewer rounds cannot tell 0.95 from 1. */
const ROUNDS = 10
/** The launcher costs most while a trap is set, because it then reads every line. This one is set throughout, and catches nothing. */
const PLANS = {
  plain: [{ wait: '1s' }],
  launched: [{ when: { log: 'no line has this text' }, times: 'forever', hold: 'it', for: '1s' }],
}

/** Each round runs etcd once with and once without the launcher, and the order alternates. */
function launcherCost(out) {
  buildImages(['etcd'], out)
  const served = { plain: [], launched: [] }
  for (let round = 0; round < ROUNDS; round++)
    for (const name of round % 2 === 0 ? ['plain', 'launched'] : ['launched', 'plain']) {
      writeFileSync(join(out, `${name}.json`), JSON.stringify(PLANS[name]))
      const args = `run --system etcd --nodes 3 --nemesis ./${name}.json --time 10s --rate 100000 --seed ${round}`
      served[name].push(recorded(args, out).record.counts.all.ok)
    }
  const ratio = sum(served.launched) / sum(served.plain)
  return { figures: { ...served, ratio: rounded(ratio, 3) }, met: ratio >= 0.95 }
}

/** Only the images of etcd and the helpers are copied to another engine, and they suffice for the static servers. */
const onOtherEngine = (name) => (out) =>
  onEngine(name, out, (host) => exactKills(out, { languages: ['go', 'c'], host }))

export const CASES = {
  'exact-kills-go-c': (out) => exactKills(out, { languages: ['go', 'c'] }),
  'exact-kills-java-node-python': (out) => exactKills(out, { languages: ['java', 'node', 'python'] }),
  'exact-kills-skewed': (out) => exactKills(out, { languages: ['go', 'c'], isSkewed: true }),
  'exact-kills-on-rootless-docker': onOtherEngine('rootless-docker'),
  'exact-kills-on-rootless-podman': onOtherEngine('rootless-podman'),
  'launcher-cost': launcherCost,
}
