import { type AdminServer, callAdminPort, clusterIdIn, type Session } from '@gregor/admin'
import { addressText } from '@gregor/base'
import { KafkaError } from '@gregor/client'
import { CommandError } from '../errors.ts'

/**
 * Finds an admin server that accepts the session's login. It checks the cluster id, because another cluster on the same
 * host may listen on that port. `service` is used in messages, as in `the schema registry`.
 */
export async function findAdminServer(session: Session, service: string): Promise<AdminServer> {
  const { clusterId } = await session.cluster.metadata([])
  const { body, server } = await callAdminPort(session, { url: '/v1/metadata/id' }).catch((cause: unknown) => {
    if (!(cause instanceof KafkaError)) throw cause
    throw new CommandError(`cannot use ${service}: ${cause.message}`, { cause })
  })
  if (clusterIdIn(body) === clusterId) return server
  throw new CommandError(
    `${service} at ${addressText(server)} belongs to another cluster; specify the admin server of a broker with --admin`
  )
}
