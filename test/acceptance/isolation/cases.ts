/** Cases for the exactness and the speed of isolation-ts. */
import { OBJECTS } from '../../checkers/isolation-ts/random-history.ts'
import { scriptCase } from '../support/script-case.ts'
import { largeFile, staleCounter } from './whole-command.ts'

const HISTORIES = 100_000

function exactness(object) {
  const share = Math.ceil(HISTORIES / OBJECTS.length)
  return scriptCase('isolation/measure-exactness.ts', [object, `${share}`], ({ wrong }) => wrong === 0)
}

export const CASES = {
  ...Object.fromEntries(OBJECTS.map((object) => [`isolation-exact-${object}`, exactness(object)])),
  'isolation-large-file': largeFile,
  'isolation-stale-counter': staleCounter,
  'isolation-speed': scriptCase('../bench/isolation/main.ts', [], ({ rows }) =>
    rows.every(({ missed }) => missed.length === 0),
  ),
}
