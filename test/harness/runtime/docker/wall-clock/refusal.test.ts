/** Tests the explanation that the user gets when wall clocks cannot be skewed. */
import { describe, expect, it } from 'vitest'
import { EnvironmentError } from '../../../../../harness/core/errors.ts'
import { type ProbedMachine, probe } from '../../../../../harness/runtime/docker/wall-clock/probe.ts'

const ABLE: ProbedMachine = {
  platform: 'linux',
  architecture: 'x64',
  capabilities: (1n << 1n) | (1n << 5n) | (1n << 19n),
  dockerHost: undefined,
  tryOut: () => {},
}

const failing = (code: string) => () => {
  throw Object.assign(new Error(`${code}: refused`), { code })
}

describe('the test of whether this machine can skew wall clocks', () => {
  it('passes on x86_64 Linux with a local engine and the required capabilities', () => {
    expect(probe(ABLE)).toBeUndefined()
    expect(probe({ ...ABLE, dockerHost: 'unix:///run/docker.sock' })).toBeUndefined()
  })

  it.each<[string, Partial<ProbedMachine>, RegExp]>([
    ['the platform is not Linux', { platform: 'darwin' }, /Linux alone.*darwin/],
    ['the architecture is not x86_64', { architecture: 'arm64' }, /x86_64 alone.*arm64/],
    ['the engine is remote', { dockerHost: 'tcp://engine:2376' }, /the engine is at tcp:\/\/engine:2376/],
    ['capabilities are missing', { capabilities: 1n << 1n }, /run as root \(CAP_KILL, CAP_SYS_PTRACE\)/],
    ['the kernel forbids the write', { tryOut: failing('EIO') }, /the kernel refuses.*proc_mem\.force_override/],
    ['a security module forbids the write', { tryOut: failing('EACCES') }, /not ours to write: run as root/],
    ['a user namespace forbids the write', { tryOut: failing('EPERM') }, /not ours to write: run as root/],
    [
      'the vDSO has no room for the stub',
      {
        tryOut: () => {
          throw new EnvironmentError('NO_VDSO', 'its vDSO has no room left behind it')
        },
      },
      /no room/,
    ],
  ])('explains the refusal if %s', (_, part, message) => {
    expect(probe({ ...ABLE, ...part })).toMatch(message)
  })
})
