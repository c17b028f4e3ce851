import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { dirname, join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals'
import ssh2 from 'ssh2'
import {
  openTransport,
  publish,
  type Transport,
  transportKeys,
  validateTransport
} from '../../packages/services/connect/src/transports/index.ts'
import { until } from '../sql/support/patience.ts'
import { testContext } from './support/context.ts'
import { type FileServer, startFileServer, type TransportName, transports } from './support/file-servers.ts'

const servers = {} as Record<TransportName, FileServer>
const cleanUps: (() => unknown)[] = []
beforeAll(() => Promise.all(transports.map(async (name) => (servers[name] = await startFileServer(name)))))
afterAll(() => Promise.all(Object.values(servers).map((server) => server.stop())))
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).toReversed()) await cleanUp()
})

const contextOf = ({ config }: FileServer, more: Record<string, string> = {}) =>
  testContext({ keys: transportKeys }, { ...config, ...more })

async function opened(server: FileServer, more: Record<string, string> = {}): Promise<Transport> {
  rmSync(server.directory, { recursive: true })
  mkdirSync(server.directory)
  const transport = await openTransport(contextOf(server, more))
  cleanUps.push(() => transport.close())
  return transport
}

async function listening(server: Pick<Server, 'listen' | 'close' | 'address'>): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  cleanUps.push(() => server.close())
  return String((server.address() as AddressInfo).port)
}

const content = randomBytes(1_300_000)

describe.each(transports)('%s', (name) => {
  test('publishes a file once, and reads any range of it', async () => {
    const transport = await opened(servers[name])
    expect(await publish(transport, 'day=1/hour=2/a.bin', [content.subarray(0, 7), content.subarray(7)], 'x')).toBe(
      true
    )
    expect(await publish(transport, 'day=1/hour=2/a.bin', [Buffer.from('other')], 'x')).toBe(false)
    expect(readdirSync(join(servers[name].directory, 'day=1/hour=2'))).toEqual(['a.bin'])
    for (const [start, end] of [
      [0, content.length],
      [5, 9],
      [70_001, 900_000],
      [1_299_990, 2_000_000]
    ] as const)
      expect(
        (await buffer(transport.read('day=1/hour=2/a.bin', start, end))).equals(content.subarray(start, end))
      ).toBe(true)
  })

  test('lists, moves and deletes files with unusual names, and skips links and names with line breaks', async () => {
    const { directory } = servers[name]
    const transport = await opened(servers[name])
    const names = ['-rf', 'Größe 1.csv', '[a]*.csv', '~root']
    for (const file of [...names, 'a\r\nDELE b']) {
      writeFileSync(join(directory, file), 'abc')
      utimesSync(join(directory, file), 1_600_000_007, 1_600_000_007)
    }
    mkdirSync(join(directory, 'inner'))
    symlinkSync(join(directory, '-rf'), join(directory, 'link'))
    const { files, skipped } = await transport.list(() => true)
    expect(new Set(files)).toEqual(
      new Set(names.map((file) => ({ name: file, size: 3, modifiedMs: 1_600_000_007_000 })))
    )
    expect(skipped).toHaveLength(2)
    for (const file of names) {
      expect(await transport.rename(file, `done/${file}`)).toBe(true)
      expect(await transport.stat(file)).toBeUndefined()
      await transport.remove(`done/${file}`)
      await transport.remove(`done/${file}`)
    }
    expect(readdirSync(join(directory, 'done'))).toEqual([])
  })

  test('writes an empty file', async () => {
    const transport = await opened(servers[name])
    await transport.write('empty', [])
    expect(await transport.stat('empty')).toMatchObject({ size: 0 })
  })

  test('rejects paths that leave the directory or contain a command', async () => {
    const transport = await opened(servers[name])
    for (const path of ['../a', '/a', 'a/../../b', '..\\a', 'a\r\nDELE b'])
      await expect(transport.write(path, [])).rejects.toThrow('could point outside the directory')
  })

  test('reports a missing file and a missing directory', async () => {
    await expect(buffer((await opened(servers[name])).read('absent.csv', 0, 5))).rejects.toThrow('absent.csv')
    expect(await validateTransport(contextOf(servers[name]))).toEqual([])
    expect(
      await validateTransport(contextOf(servers[name], { directory: `${servers[name].directory}/absent` }))
    ).toEqual([{ key: 'directory', message: expect.stringContaining('absent') }])
  })
})

test('a local transport does not follow symbolic links that point outside its directory', async () => {
  const { directory } = servers.local
  const transport = await opened(servers.local)
  writeFileSync(join(dirname(directory), 'private'), 'secret')
  symlinkSync(dirname(directory), join(directory, 'up'))
  symlinkSync(join(dirname(directory), 'private'), join(directory, 'link'))
  await expect(transport.write('up/new/a', [])).rejects.toThrow('points outside the directory')
  await expect(buffer(transport.read('link', 0, 6))).rejects.toThrow('ELOOP')
  await transport.write('link', [Buffer.from('new')])
  expect(readFileSync(join(dirname(directory), 'private'), 'utf8')).toBe('secret')
  expect(await validateTransport(testContext({ keys: transportKeys }, servers.local.config, { roots: [] }))).toEqual([
    { key: 'directory', message: expect.stringContaining('connect.file.roots') }
  ])
})

test.each(['', `SHA256:${'A'.repeat(43)}`])(
  'validation shows the host key if the fingerprint is "%s"',
  async (given) => {
    const key = 'sftp.host.key.fingerprint'
    expect(await validateTransport(contextOf(servers.sftp, { [key]: given }))).toEqual([
      { key, message: expect.stringContaining(servers.sftp.config[key]!) }
    ])
  }
)

test.each(['password', 'keyboard-interactive'])(
  'SFTP sends the password using %s authentication, and only to a known host',
  async (method) => {
    const received: string[] = []
    const hostKeys = [readFileSync(join(dirname(servers.sftp.directory), 'host'))]
    // OpenSSH checks passwords only against the machine's accounts.
    const port = await listening(
      new ssh2.Server({ hostKeys }, (client) => {
        client
          .on('error', () => {})
          .on('authentication', (login) => {
            const refuse = (...passwords: string[]): void => {
              received.push(...passwords)
              login.reject()
            }
            if (login.method !== method) login.reject()
            else if (login.method === 'password') refuse(login.password)
            else if (login.method === 'keyboard-interactive') login.prompt('Password:', (replies) => refuse(...replies))
          })
      })
    )
    const more = { 'connection.port': port, 'connection.password': 'hunter2', 'sftp.private.key': '' }
    await validateTransport(contextOf(servers.sftp, { ...more, 'sftp.host.key.fingerprint': '' }))
    expect(received).toEqual([])
    expect(await validateTransport(contextOf(servers.sftp, more))).toEqual([
      { key: 'connection.password', message: expect.stringContaining('rejected the login') }
    ])
    expect(received).toEqual(['hunter2'])
  }
)

test('SFTP logs in with an encrypted private key, and reports a wrong passphrase', async () => {
  const file = join(dirname(servers.sftp.directory), 'user')
  execFileSync('ssh-keygen', ['-q', '-p', '-a', '1', '-P', '', '-N', 'open sesame', '-f', file])
  const problemsOf = (passphrase: string) =>
    validateTransport(
      contextOf(servers.sftp, {
        'sftp.private.key': readFileSync(file, 'utf8'),
        'sftp.private.key.passphrase': passphrase
      })
    )
  expect(await problemsOf('open sesame')).toEqual([])
  expect(await problemsOf('wrong')).toMatchObject([{ key: 'sftp.private.key' }])
})

test('FTP reports a wrong password without showing it', async () => {
  const problems = await validateTransport(contextOf(servers.ftp, { 'connection.password': 'hunter2' }))
  expect(problems).toEqual([{ key: 'connection.password', message: expect.not.stringContaining('hunter2') }])
})

test.each(['ftps', 'ftps-implicit'] as const)(
  '%s rejects a certificate from an unknown CA or for a different host name',
  async (name) => {
    const rejected = [{ key: 'ftps.ca.certificates', message: expect.stringContaining('not accepted') }]
    expect(await validateTransport(contextOf(servers[name], { 'ftps.ca.certificates': '' }))).toEqual(rejected)
    const context = contextOf(servers[name], { 'connection.host': 'files.test' })
    expect(
      await validateTransport({ ...context, guard: { ...context.guard, address: async () => '127.0.0.1' } })
    ).toEqual(rejected)
  }
)

test('ftps does not fall back to plaintext', async () => {
  expect(await validateTransport(contextOf(servers.ftp, { transport: 'ftps' }))).toMatchObject([
    { key: 'connection.host' }
  ])
})

test('an FTP data connection ignores the address in the PASV response, and its port is checked by the guard', async () => {
  const server = await startFileServer('ftp', ['cmds_denied=EPSV', 'pasv_address=127.0.0.2'])
  cleanUps.push(() => server.stop())
  const context = contextOf(server)
  expect(await validateTransport(context)).toEqual([])
  const address = async (host: string, port: number): Promise<string> => {
    if (String(port) !== server.config['connection.port']) throw new Error('port not allowed')
    return host
  }
  expect(await validateTransport({ ...context, guard: { ...context.guard, address } })).toMatchObject([
    { message: expect.stringContaining('port not allowed') }
  ])
})

test.each(transports.slice(1))('%s fails while the server does not respond, and reconnects afterward', async (name) => {
  let isSilent = true
  const forward = (from: Socket, to: Socket): void => {
    from
      .on('data', (data) => isSilent || to.write(data))
      .on('error', () => {})
      .on('close', () => to.destroy())
  }
  const port = await listening(
    createServer((client) => {
      const server = connect(Number(servers[name].config['connection.port']), '127.0.0.1')
      forward(client, server)
      forward(server, client)
    })
  )
  const transport = await opened(servers[name], { 'connection.port': port, 'connection.timeout.ms': '300' })
  await expect(transport.stat('a')).rejects.toThrow(/timeout|did not respond/i)
  isSilent = false
  // On a busy machine, a login can exceed the short timeout.
  await until('the transport has connected', () =>
    transport.stat('a').then(
      () => true,
      () => false
    )
  )
  isSilent = true
  await expect(buffer(transport.read('a', 0, 1))).rejects.toThrow(/timeout|did not respond/i)
})
