/**
 * Connects to an engine at ssh://USER@HOST as the docker command does: through the program ssh. dockerode's own client reads no
 * ssh configuration, and checks no host key.
 */
import { spawn } from 'node:child_process'
import { Agent } from 'node:http'
import { Duplex } from 'node:stream'
import { quoted } from '../../../core/replay-command.ts'

const ERROR_LENGTH = 500

export function sshAgent(address: string): Agent {
  const { username, hostname, port, pathname } = new URL(address)
  const words = [
    ...(username === '' ? [] : ['-l', decodeURIComponent(username)]),
    ...(port === '' ? [] : ['-p', port]),
    ...['-T', '--', hostname.replace(/^\[|\]$/g, ''), 'docker'],
    ...(pathname.length > 1 ? ['--host', quoted(`unix://${decodeURIComponent(pathname)}`)] : []),
    ...['system', 'dial-stdio'],
  ]
  return Object.assign(new Agent(), { createConnection: () => connect(words) })
}

function connect(words: readonly string[]): Duplex {
  // Detached: Ctrl-C must not end the connections that the clean-up needs. ssh ends when its input does.
  const ssh = spawn('ssh', words, { detached: true })
  const connection = new Duplex({
    read: () => ssh.stdout.resume(),
    write: (bytes, _, done) => ssh.stdin.write(bytes, () => done()),
    final: (done) => ssh.stdin.end(() => done()),
    destroy: (error, done) => {
      ssh.kill()
      done(error)
    },
  })
  let said = ''
  ssh.stdin.on('error', () => {}) // the exit of ssh has the reason
  ssh.stdout.on('data', (bytes) => connection.push(bytes) || ssh.stdout.pause())
  ssh.stderr.on('data', (bytes) => {
    said = `${said}${bytes}`.slice(-ERROR_LENGTH)
  })
  ssh.on('error', (error) => connection.destroy(error))
  ssh.on('close', (code) =>
    code === 0 ? connection.push(null) : connection.destroy(new Error(`ssh failed: ${said.trim()}`)),
  )
  return connection
}
