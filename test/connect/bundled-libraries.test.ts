// The bundle omits or replaces parts of mysql2 and ssh2 (scripts/bundle/unused-modules.mjs).
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { expect, test } from '@jest/globals'
import type { Settings } from '../../packages/services/connect/src/connectors/database/config/settings.ts'
import type * as Mysql from '../../packages/services/connect/src/connectors/database/io/mysql.ts'
import { transportKeys } from '../../packages/services/connect/src/transports/index.ts'
import type * as Sftp from '../../packages/services/connect/src/transports/io/sftp.ts'
import { testContext } from './support/context.ts'
import { startFileServer } from './support/file-servers.ts'
import { startMariaDb } from './support/mariadb.ts'

const bundled = createRequire(new URL('../../dist/cli.cjs', import.meta.url))

test.each([
  ['gbk', []],
  ['gbk', ['--skip-character-set-client-handshake']],
  ['cp850', []],
  ['utf8mb3', []]
])('the bundle exchanges any text with a server whose default character set is %s %j', async (name, options) => {
  const { connectMysql } = bundled('./mysql.cjs') as typeof Mysql
  const server = await startMariaDb([`--character-set-server=${name}`, ...options])
  try {
    const url = { hosts: [{ host: '127.0.0.1', port: server.port }], database: 'mysql', tlsMode: 'disable' }
    const { guard } = testContext({ keys: [] }, {})
    const connection = await connectMysql({ url, user: 'root' } as unknown as Settings, guard)
    await connection.query('SET NAMES utf8mb4')
    await connection.query('CREATE TEMPORARY TABLE words (word TEXT) CHARSET utf8mb4')
    expect(await connection.query("INSERT INTO words VALUES ('é?'), ('漢😀')")).toMatchObject({ count: 2 })
    expect((await connection.query('SELECT word FROM words')).rows).toEqual([['é?'], ['漢😀']])
    await expect(connection.query('SELECT 漢 FROM words')).rejects.toThrow("Unknown column '漢'")
    await connection.close()
  } finally {
    await server.dispose()
  }
})

test('the bundle logs in to an SFTP server with an encrypted private key', async () => {
  const { SftpTransport } = bundled('./sftp.cjs') as typeof Sftp
  const server = await startFileServer('sftp')
  try {
    const file = join(dirname(server.directory), 'user')
    execFileSync('ssh-keygen', ['-q', '-p', '-a', '2', '-P', '', '-N', 'open sesame', '-f', file])
    writeFileSync(join(server.directory, 'a.csv'), 'a')
    const key = { 'sftp.private.key': readFileSync(file, 'utf8'), 'sftp.private.key.passphrase': 'open sesame' }
    const { config, guard } = testContext({ keys: transportKeys }, { ...server.config, ...key })
    const transport = new SftpTransport(config, guard)
    expect((await transport.list(() => true)).files).toMatchObject([{ name: 'a.csv' }])
    transport.close()
  } finally {
    await server.stop()
  }
})
