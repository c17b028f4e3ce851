import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir, userInfo } from 'node:os'
import { join } from 'node:path'
import { until } from '../../sql/support/patience.ts'
import { CertificateAuthority } from '../../support/brokers/certificates.ts'
import { freePortRange } from '../../support/brokers/ports.ts'

export const transports = ['local', 'sftp', 'ftp', 'ftps', 'ftps-implicit'] as const
export type TransportName = (typeof transports)[number]

export interface FileServer {
  /** An empty directory. It has the same path on the server and in the test. */
  readonly directory: string
  /** The connector config for reaching that directory over the transport. */
  readonly config: Readonly<Record<string, string>>
  /** Stops the server and removes its files. */
  stop(): Promise<void>
}

interface Launch {
  readonly command: readonly [string, ...string[]]
  readonly config: Record<string, string>
}

/** Starts OpenSSH's server or vsftpd on a loopback port. `settings` are extra lines for the server's config file. */
export async function startFileServer(transport: TransportName, settings: readonly string[] = []): Promise<FileServer> {
  const home = realpathSync(mkdtempSync(join(tmpdir(), 'gregor-files-')))
  const directory = join(home, 'files')
  mkdirSync(directory)
  const remove = (): void => rmSync(home, { recursive: true, force: true })
  if (transport === 'local')
    return { directory, config: { directory, 'local.shared': 'true' }, stop: async () => remove() }
  const port = await freePortRange(1)
  const { command, config } =
    transport === 'sftp' ? sshd(home, port, settings) : vsftpd(home, port, transport, settings)
  const server = spawn(command[0], command.slice(1), { stdio: ['ignore', 'ignore', 'pipe'] })
  const exited = once(server, 'exit')
  let log = ''
  server.stderr.on('data', (data: Buffer) => (log += data.toString()))
  await until(`${command[0]} listens`, () => {
    if (server.exitCode !== null) throw new Error(`${command[0]} exited with ${server.exitCode}: ${log}`)
    const socket = connect(port, '127.0.0.1')
    return once(socket, 'connect')
      .then(
        () => true,
        () => false
      )
      .finally(() => socket.destroy())
  })
  return {
    directory,
    config: { transport, directory, 'connection.host': '127.0.0.1', 'connection.port': String(port), ...config },
    stop: async () => {
      server.kill()
      await exited
      remove()
    }
  }
}

function written(home: string, name: string, lines: readonly string[]): string {
  writeFileSync(join(home, name), `${lines.join('\n')}\n`)
  return join(home, name)
}

function sshd(home: string, port: number, settings: readonly string[]): Launch {
  const [hostKey, userKey] = [join(home, 'host'), join(home, 'user')]
  for (const key of [hostKey, userKey]) execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', key])
  const { username, uid } = userInfo()
  // As root, sshd requires this directory, which its service unit would otherwise create.
  if (uid === 0) mkdirSync('/run/sshd', { recursive: true })
  const file = written(home, 'sshd_config', [
    ...settings,
    `ListenAddress 127.0.0.1:${port}`,
    `HostKey ${hostKey}`,
    `AuthorizedKeysFile ${userKey}.pub`,
    'PidFile none',
    'StrictModes no',
    'PasswordAuthentication no',
    'KbdInteractiveAuthentication no',
    'DisableForwarding yes',
    'Subsystem sftp internal-sftp',
    'ForceCommand internal-sftp'
  ])
  return {
    command: ['/usr/sbin/sshd', '-D', '-e', '-f', file],
    config: {
      'connection.user': username,
      'sftp.private.key': readFileSync(userKey, 'utf8'),
      'sftp.host.key.fingerprint': execFileSync('ssh-keygen', ['-l', '-f', hostKey], { encoding: 'utf8' }).split(
        ' '
      )[1]!
    }
  }
}

/** Uses the anonymous user with a list of accepted passwords, so that no system account is needed. */
function vsftpd(home: string, port: number, transport: TransportName, settings: readonly string[]): Launch {
  const password = 'ftp-test-password'
  const config: Record<string, string> = { 'connection.user': 'anonymous', 'connection.password': password }
  const enabled = [
    'listen',
    'run_as_launching_user',
    'anonymous_enable',
    'write_enable',
    'anon_upload_enable',
    'anon_mkdir_write_enable',
    'anon_other_write_enable',
    'secure_email_list_enable'
  ]
  const lines = [
    'listen_address=127.0.0.1',
    `listen_port=${port}`,
    `anon_root=${home}`,
    `email_password_file=${written(home, 'passwords', [password])}`,
    'anon_world_readable_only=NO',
    'seccomp_sandbox=NO',
    'delay_failed_login=0'
  ]
  if (transport !== 'ftp') {
    const authority = new CertificateAuthority()
    lines.push(
      `rsa_cert_file=${written(home, 'server.pem', [readFileSync(authority.issue('/CN=ftp', { hosts: 'IP:127.0.0.1' }).file, 'utf8')])}`,
      'ssl_ciphers=HIGH'
    )
    config['ftps.ca.certificates'] = readFileSync(authority.file, 'utf8')
    authority.remove()
    enabled.push('ssl_enable', 'allow_anon_ssl', 'force_anon_logins_ssl', 'force_anon_data_ssl')
    if (transport === 'ftps-implicit') enabled.push('implicit_ssl')
  }
  const file = written(home, 'vsftpd.conf', [...enabled.map((name) => `${name}=YES`), ...lines, ...settings])
  return { command: ['/usr/sbin/vsftpd', file], config }
}
