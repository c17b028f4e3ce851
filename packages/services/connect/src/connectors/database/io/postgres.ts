import type { Guard } from '../../../kit/index.ts'
import { connectPostgres } from '../../postgres/io/connect.ts'
import type { Settings } from '../config/settings.ts'
import type { Cell } from '../database.ts'
import type { PostgresConnection } from '../postgres-database.ts'

export async function connectPostgresSink(
  { url, user, password }: Settings,
  guard: Guard
): Promise<PostgresConnection> {
  const { host, port, database, tlsMode: sslMode, caFile: sslRootCert } = url
  const client = await connectPostgres(guard, { host, port, database, user, password, sslMode, sslRootCert })
  let failure: Error | undefined
  client.on('error', (error) => (failure ??= error))
  return {
    async query(text, parameters = []) {
      if (failure !== undefined) throw failure
      const { rows, rowCount } = await client.query<Cell[]>({ text, values: [...parameters], rowMode: 'array' })
      return { rows, count: rowCount ?? 0 }
    },
    close() {
      // `end` waits for the server, which may no longer respond.
      void client.end()
      client.connection.stream.destroy()
      return Promise.resolve()
    }
  }
}
