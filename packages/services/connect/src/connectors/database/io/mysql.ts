import { readFile } from 'node:fs/promises'
import { connect } from 'node:net'
import { type Connection, createConnection, type ResultSetHeader } from 'mysql2/promise'
import type { Guard } from '../../../kit/index.ts'
import type { Settings } from '../config/settings.ts'
import type { Cell } from '../database.ts'
import type { MysqlConnection } from '../mysql-database.ts'

const CONNECT_TIMEOUT_MS = 8000
const KEEPALIVE_MS = 10_000

export async function connectMysql({ url, user, password }: Settings, guard: Guard): Promise<MysqlConnection> {
  const { hosts, database, tlsMode, caFile } = url
  const { host, port } = hosts[0]!
  const address = await guard.address(host, port)
  // As a string, an empty file would stand for the public authorities.
  const ca = caFile === undefined ? {} : { ca: await readFile(await guard.path(caFile)) }
  const ssl = { ...ca, rejectUnauthorized: tlsMode.startsWith('verify'), verifyIdentity: tlsMode === 'verify-full' }
  const open = async (hasTls: boolean): Promise<MysqlConnection> => {
    const socket = connect({ host: address, port, noDelay: true, keepAlive: true, keepAliveInitialDelay: KEEPALIVE_MS })
    // For an IP address, mysql2 passes no server name to TLS, and Node would then expect a certificate for localhost.
    Object.assign(socket, { _host: host })
    try {
      const connection = await createConnection({
        host,
        user,
        database,
        ...(password !== undefined && { password }),
        ...(hasTls && { ssl }),
        stream: socket,
        charset: 'utf8mb4',
        connectTimeout: CONNECT_TIMEOUT_MS,
        // Disable LOCAL_FILES, which would let a server request files from the broker's host.
        flags: ['-LOCAL_FILES', 'FOUND_ROWS'],
        rowsAsArray: true,
        // The default conversion would round a BIGINT.
        typeCast: (field) => field.string('utf8')
      })
      return adapt(connection, () => socket.destroy())
    } catch (error) {
      socket.destroy()
      throw error
    }
  }
  return open(tlsMode !== 'disable').catch((error: NodeJS.ErrnoException) => {
    if (tlsMode === 'prefer' && error.code === 'HANDSHAKE_NO_SSL_SUPPORT') return open(false)
    throw error
  })
}

function adapt(connection: Connection, destroy: () => void): MysqlConnection {
  let failure: Error | undefined
  connection.on('error', (error: Error) => (failure ??= error))
  return {
    async query(sql) {
      if (failure !== undefined) throw failure
      const [result] = await connection.query(sql)
      if (Array.isArray(result)) return { rows: result as unknown as Cell[][], count: result.length, warningCount: 0 }
      const { affectedRows, warningStatus } = result as ResultSetHeader
      return { rows: [], count: affectedRows, warningCount: warningStatus }
    },
    close() {
      // A graceful shutdown would hang if the server no longer responds.
      destroy()
      return Promise.resolve()
    }
  }
}
