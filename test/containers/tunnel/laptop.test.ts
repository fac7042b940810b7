/** This is a short form of the acceptance suite `laptop`. */
import { once } from 'node:events'
import { connect } from 'node:net'
import { execa } from 'execa'
import { expect, it, onTestFinished, vi } from 'vitest'
import { serverAt } from '../../../harness/core/server-address.ts'
import { cluster } from '../../../harness/fixture/cluster.ts'
import { HelperChannel } from '../../../harness/runtime/docker/helper-channel.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'

/** The program sends a record for each message from its parent, and answers with the brokers that Kafka advertises. */
const PROGRAM = `
  const kafka = new (require('kafkajs').Kafka)({ brokers: [process.argv[1]], logLevel: 0, retry: { retries: 20, maxRetryTime: 500 } })
  const [admin, producer] = [kafka.admin(), kafka.producer({ retry: { retries: 20 } })]
  process.on('message', async (value) => {
    await Promise.all([admin.connect(), producer.connect()])
    await producer.send({ topic: 'orders', messages: [{ value }] })
    process.send((await admin.describeCluster()).brokers)
  })`

describeWithEngine('with the tunnel, an HTTP proxy, and a kernel that cannot destroy sockets', () => {
  it('another process sends to Kafka across lost replies, and a dead broker refuses connections', async () => {
    const { run } = HelperChannel.prototype
    const kernel = vi.spyOn(HelperChannel.prototype, 'run').mockImplementation(function (command) {
      return run.call(this, command.includes('--kill') ? ['true'] : command)
    })
    vi.stubEnv('ORDEAL_TUNNEL', 'always').stubEnv('http_proxy', 'http://proxy.invalid').stubEnv('no_proxy', 'localhost')
    onTestFinished(() => [kernel.mockRestore(), vi.unstubAllEnvs()])
    await using kafka = await cluster('kafka', { nodes: 1, out: temporaryFolder(), onMessage() {} })
    expect(process.env['no_proxy']).toBe(`localhost,127.0.0.1,${serverAt(kafka.url).host}`)

    const address = await kafka.expose('n1')
    const program = execa(process.execPath, ['-e', PROGRAM, address], { ipc: true, reject: false })
    onTestFinished(() => program.kill())
    const send = async (value) => (await Promise.all([program.getOneMessage(), program.sendMessage(value)]))[0]
    const advertised = [{ nodeId: 1, host: '127.0.0.1', port: serverAt(address).port }]
    expect(await send('before')).toEqual(advertised)
    const fault = await kafka.lostReply('n1')
    const [answer] = await Promise.all([send('during'), kafka.wait('500ms').then(() => kafka.heal(fault))])
    expect(answer).toEqual(advertised)

    await kafka.kill('n1')
    const [error] = await once(connect(serverAt(address)), 'error')
    expect(error.code).toBe('ECONNREFUSED')
  })
})
