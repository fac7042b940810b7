/**
 * Connects to an engine at ssh://USER@HOST through the ssh program, as the docker command does. dockerode's own client
 * ignores the ssh configuration and does not check host keys.
 */
import { spawn } from 'node:child_process'
import { Agent } from 'node:http'
import { Duplex } from 'node:stream'
import { quoted } from '../../../core/replay-command.ts'

const ERROR_LENGTH = 500

export function sshAgent(address: string): Agent {
  const { username, hostname, port, pathname } = new URL(address)
  const args = [
    ...(username === '' ? [] : ['-l', decodeURIComponent(username)]),
    ...(port === '' ? [] : ['-p', port]),
    ...['-T', '--', hostname.replace(/^\[|\]$/g, ''), 'docker'],
    ...(pathname.length > 1 ? ['--host', quoted(`unix://${decodeURIComponent(pathname)}`)] : []),
    ...['system', 'dial-stdio'],
  ]
  return Object.assign(new Agent(), { createConnection: () => connect(args) })
}

function connect(args: readonly string[]): Duplex {
  // ssh is detached so that Ctrl-C does not close the connections that the cleanup needs. It exits when its input
  // closes.
  const ssh = spawn('ssh', args, { detached: true })
  const connection = new Duplex({
    read: () => ssh.stdout.resume(),
    write: (bytes, _, done) => ssh.stdin.write(bytes, () => done()),
    final: (done) => ssh.stdin.end(() => done()),
    destroy: (error, done) => {
      ssh.kill()
      done(error)
    },
  })
  let stderr = ''
  ssh.stdin.on('error', () => {}) // Ignore write errors. The close handler reports ssh's stderr instead.
  ssh.stdout.on('data', (bytes) => connection.push(bytes) || ssh.stdout.pause())
  ssh.stderr.on('data', (bytes) => {
    stderr = `${stderr}${bytes}`.slice(-ERROR_LENGTH)
  })
  ssh.on('error', (error) => connection.destroy(error))
  ssh.on('close', (code) =>
    code === 0 ? connection.push(null) : connection.destroy(new Error(`ssh failed: ${stderr.trim()}`)),
  )
  return connection
}
