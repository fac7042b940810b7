/** Tests the messages shown when clients cannot reach containers. The engines are fakes. */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterEach, describe, expect, it } from 'vitest'
import {
  adviceFor,
  answersAt,
  assertReachable,
  isOwnAddress,
  type RouteQuestions,
} from '../../../../harness/runtime/docker/routes.ts'
import { ordealHere, temporaryFolder } from '../../../support/ordeal-command.ts'

const ROOTLESS = {
  SecurityOptions: ['name=seccomp,profile=builtin', 'name=rootless'],
  OperatingSystem: 'Debian GNU/Linux 13',
}
const DESKTOP = { SecurityOptions: ['name=seccomp,profile=unconfined'], OperatingSystem: 'Docker Desktop' }
const PLAIN = { SecurityOptions: ['name=seccomp,profile=builtin'], OperatingSystem: 'Debian GNU/Linux 13' }
/** An address that no machine has, from the documentation range (RFC 5737). The tests only try to bind to it. */
const FOREIGN = '192.0.2.1'

describe('the reason why containers cannot be reached', () => {
  const reason = (info: object, machine: Parameters<typeof adviceFor>[1]) => adviceFor(info, machine)?.reason

  it('is derived from the engine’s information, its address and the platform', () => {
    const linux = { platform: 'linux' }
    expect(reason(ROOTLESS, linux)).toMatch(/^the engine is rootless/)
    expect(reason(DESKTOP, linux)).toMatch(/^Docker Desktop runs containers in a virtual machine/)
    expect(reason(PLAIN, { platform: 'darwin' })).toMatch(/^the engine runs containers in a virtual machine/)
    expect(reason(PLAIN, { ...linux, dockerHost: 'ssh://engine' })).toBe('the engine is at ssh://engine')
    expect(reason(PLAIN, { ...linux, dockerHost: 'unix:///run/docker.sock' })).toBe(undefined)
  })
})

describe('the nodes of a cluster', () => {
  const nodes = [{ name: 'n1', address: '198.19.0.11' }]
  const questions = (changes: Partial<RouteQuestions> = {}): RouteQuestions => ({
    isOwn: () => Promise.resolve(false),
    answers: () => Promise.resolve(false),
    advice: () => Promise.resolve(adviceFor(ROOTLESS, { platform: 'linux' })),
    ...changes,
  })

  it('are reported as unreachable, with advice, if none of them answers', async () => {
    await expect(assertReachable('198.19.0.1', nodes, questions())).rejects.toMatchObject({
      code: 'NODES_UNREACHABLE',
      exitCode: 3,
      message: expect.stringContaining('the engine is rootless'),
      hint: expect.stringContaining('DOCKER_HOST'),
    })
  })

  it('count as reachable if their gateway is on this machine, or if they answer through another route', async () => {
    const unasked = () => Promise.reject(new Error('asked'))
    await assertReachable('198.19.0.1', nodes, questions({ isOwn: () => Promise.resolve(true), answers: unasked }))
    await assertReachable('198.19.0.1', nodes, questions({ answers: () => Promise.resolve(true) }))
  })

  it('count as answering both when they accept a connection and when they refuse it', async () => {
    const server = createServer()
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    const { port } = server.address() as AddressInfo
    const node = { name: 'n1', address: '127.0.0.1' }
    expect(await answersAt(node, port)).toBe(true)
    await new Promise((resolve) => server.close(resolve))
    expect(await answersAt(node, port)).toBe(true)
  })

  it('have their gateway address recognised as local or not without sending a packet', async () => {
    expect([await isOwnAddress('127.0.0.1'), await isOwnAddress(FOREIGN)]).toEqual([true, false])
  })
})

describe('ordeal doctor', () => {
  let close = () => {}
  afterEach(() => close())

  /** Starts a fake engine that has no images and one network with this gateway. */
  async function engine(info: object, gateway: string): Promise<{ readonly DOCKER_HOST: string }> {
    const socket = join(temporaryFolder(), 'engine.sock')
    const networks = [{ Name: 'bridge', Driver: 'bridge', IPAM: { Config: [{ Gateway: gateway }] } }]
    const answers = Object.entries({
      '/version': { Version: '1', ApiVersion: '1.44', Arch: 'amd64' },
      '/info': info,
      '/networks': networks,
    })
    const server = createServer(({ url = '' }, response) => {
      const answer = answers.find(([path]) => url.endsWith(path))?.[1]
      response.writeHead(answer === undefined ? 404 : 200, { 'content-type': 'application/json' })
      response.end(JSON.stringify(answer ?? { message: 'no such thing' }))
    })
    await new Promise<void>((resolve) => server.listen(socket, resolve))
    close = () => server.close()
    return { DOCKER_HOST: `unix://${socket}` }
  }

  it.each([
    ['a rootless engine', ROOTLESS, 'the engine is rootless'],
    ['Docker Desktop', DESKTOP, 'Docker Desktop runs containers in a virtual machine'],
  ])('reports that containers of %s cannot be reached, and what to do', async (_, info, reason) => {
    const { stdout } = await ordealHere(['doctor'], await engine(info, FOREIGN))
    expect(stdout.replaceAll(/\s+/g, ' ')).toContain(
      `✗ this machine cannot reach the addresses of containers: ${reason}`,
    )
    expect(stdout).toContain('To change that,')
  })

  it('reports containers as reachable, even on a rootless engine, if its bridge is an interface of this machine', async () => {
    const { stdout } = await ordealHere(['doctor'], await engine(ROOTLESS, '127.0.0.1'))
    expect(stdout).not.toContain('cannot reach')
    expect(stdout).toContain('✓ this machine can reach the addresses of containers')
  })
})
