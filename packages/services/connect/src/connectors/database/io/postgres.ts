import type { Guard } from '../../../kit/index.ts'
import { connectPostgres } from '../../postgres/io/connect.ts'
import type { Settings } from '../config/settings.ts'
import type { PostgresConnection } from '../postgres-database.ts'

export async function connectPostgresSink(
  { url, user, password }: Settings,
  guard: Guard
): Promise<PostgresConnection> {
  const { hosts, database, tlsMode: sslMode, caFile: sslRootCert } = url
  const { client, query, set } = await connectPostgres(guard, { hosts, database, user, password, sslMode, sslRootCert })
  return {
    query,
    set,
    close() {
      // `end` waits for the server, which may no longer respond.
      void client.end()
      client.connection.stream.destroy()
      return Promise.resolve()
    }
  }
}
