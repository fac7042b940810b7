import { expect, it } from 'vitest'
import { isRefusal } from '../../../../harness/runtime/docker/limit-watch.ts'

// These lines were printed in containers whose process limit was too low.
it.each([
  ['a shell', 'bash: fork: retry: Resource temporarily unavailable'],
  ['Perl', 'fork: Resource temporarily unavailable'],
])('the fork error of %s is recognised as hitting the process limit', (_what, line) =>
  expect(isRefusal(line)).toBe(true),
)

it.each(['read tcp: resource temporarily unavailable', 'started 4 threads', 'processed EAGAINST'])(
  'the log line %j is not mistaken for hitting the process limit',
  (line) => expect(isRefusal(line)).toBe(false),
)
