import { addressText } from '@gregor/base'
import type { Config, ConfigKey, Problem } from '../kit/index.ts'

const defaultPorts = { sftp: 22, ftp: 21, ftps: 21, 'ftps-implicit': 990 }
type Protocol = keyof typeof defaultPorts
const protocols = Object.keys(defaultPorts)
const group = 'Directory'

/** `transports` lists the values of `transport` for which the key has an effect. */
const table: readonly (Omit<ConfigKey, 'group'> & { readonly transports?: readonly string[] })[] = [
  {
    name: 'transport',
    type: 'STRING',
    default: 'local',
    choices: ['local', ...protocols],
    isAddress: true,
    doc: 'How the directory is reached. `ftps` is FTP with explicit TLS (`AUTH TLS`), and `ftp` is not encrypted.'
  },
  {
    name: 'directory',
    type: 'STRING',
    isRequired: true,
    doc: "The directory, which must exist. A local directory must be inside the broker's `connect.file.roots`."
  },
  {
    name: 'local.broker.id',
    type: 'INT',
    min: 0,
    transports: ['local'],
    doc: 'The broker that has the local directory. The connector runs only on that broker.'
  },
  {
    name: 'local.shared',
    type: 'BOOLEAN',
    default: 'false',
    transports: ['local'],
    doc: 'Declares that all brokers see the same local directory, so that the connector can fail over.'
  },
  {
    name: 'connection.host',
    type: 'STRING',
    isAddress: true,
    transports: protocols,
    doc: 'The name or IP address of the server.'
  },
  {
    name: 'connection.port',
    type: 'INT',
    min: 1,
    max: 65_535,
    isAddress: true,
    transports: protocols,
    doc: 'The default is 22 for `sftp`, 21 for `ftp` and `ftps`, and 990 for `ftps-implicit`.'
  },
  { name: 'connection.user', type: 'STRING', transports: protocols, doc: 'The user name on the server.' },
  { name: 'connection.password', type: 'PASSWORD', transports: protocols, doc: "The user's password." },
  {
    name: 'connection.timeout.ms',
    type: 'INT',
    default: '30000',
    min: 100,
    transports: protocols,
    doc: 'How long an operation waits for an unresponsive server before it fails.'
  },
  {
    name: 'sftp.private.key',
    type: 'PASSWORD',
    transports: ['sftp'],
    doc: "The text of the user's private key, in OpenSSH or PEM format."
  },
  {
    name: 'sftp.private.key.passphrase',
    type: 'PASSWORD',
    transports: ['sftp'],
    doc: 'The passphrase of an encrypted private key.'
  },
  {
    name: 'sftp.host.key.fingerprint',
    type: 'LIST',
    isAddress: true,
    transports: ['sftp'],
    doc: 'The accepted host keys, such as `SHA256:uNiV…`. This config is required for `sftp`, and validation shows the fingerprint that the server presents.'
  },
  {
    name: 'ftps.ca.certificates',
    type: 'STRING',
    isAddress: true,
    transports: ['ftps', 'ftps-implicit'],
    doc: "The PEM text of the CA certificates that signed the server's certificate. By default, public CAs are trusted."
  }
]

export const transportKeys: readonly ConfigKey[] = table.map(({ transports: _transports, ...key }) => ({
  ...key,
  group
}))

export function checkTransport(config: Config): Problem[] {
  const transport = config.string('transport')
  const has = (key: string): boolean => (config.given.get(key) ?? '') !== ''
  const problems: Problem[] = []
  const require = (isMet: boolean, key: string, message: string): void => {
    if (!isMet) problems.push({ key, message })
  }
  for (const { name, transports, default: standard } of table) {
    const hasEffect = transports?.includes(transport) ?? true
    require(hasEffect ||
      !has(name) ||
      config.optional(name) === standard, name, `${name} has no effect with transport=${transport}.`)
  }
  const directory = config.optional('directory') ?? '/'
  require(!/\p{Cc}/u.test(directory), 'directory', 'The directory must not contain control characters.')
  if (transport === 'local') {
    require(has('local.broker.id') !==
      config.boolean(
        'local.shared'
      ), 'local.broker.id', 'Set either local.broker.id to the broker that has the directory, or local.shared=true if all brokers see the same directory.')
    return problems
  }
  for (const key of ['connection.host', 'connection.user'])
    require(has(key), key, `transport=${transport} requires ${key}.`)
  require(!/[/@\s]/.test(
    config.optional('connection.host') ?? ''
  ), 'connection.host', 'Expected a host name or IP address, not a URL.')
  if (transport !== 'sftp') return problems
  require(has('connection.password') ||
    has('sftp.private.key'), 'connection.password', 'transport=sftp requires connection.password or sftp.private.key.')
  require(has('sftp.private.key') ||
    !has(
      'sftp.private.key.passphrase'
    ), 'sftp.private.key.passphrase', 'A passphrase has no effect without sftp.private.key.')
  // A missing fingerprint is reported by validation, which connects and can therefore show the server's fingerprint.
  require(config
    .list('sftp.host.key.fingerprint')
    .every((text) =>
      /^SHA256:[\w+/]{43}=?$/.test(text)
    ), 'sftp.host.key.fingerprint', 'Expected "SHA256:" and 43 characters, as `ssh-keygen -l` prints them.')
  return problems
}

export function brokerOfTransport(config: Config): number | undefined {
  const id = config.optional('local.broker.id') ?? ''
  return config.string('transport') === 'local' && id !== '' ? Number(id) : undefined
}

export interface ServerSettings {
  readonly protocol: Protocol
  readonly host: string
  readonly port: number
  readonly user: string
  readonly password: string | undefined
  readonly directory: string
  readonly timeoutMs: number
  readonly label: string
}

export function serverSettings(config: Config): ServerSettings {
  const protocol = config.string('transport') as Protocol
  const host = config.string('connection.host')
  const port = Number(config.optional('connection.port') || defaultPorts[protocol])
  const directory = config.string('directory')
  return {
    protocol,
    host,
    port,
    directory,
    user: config.string('connection.user'),
    password: config.optional('connection.password') || undefined,
    timeoutMs: config.number('connection.timeout.ms'),
    label: `${protocol}://${addressText({ host, port })}${directory.startsWith('/') ? '' : '/~/'}${directory}`
  }
}
