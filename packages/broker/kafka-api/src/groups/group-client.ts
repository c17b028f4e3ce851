import type { GroupClient } from '@gregor/coordinator'
import type { RequestContext } from '../requests/request-context.ts'

/** Describes a client for DescribeGroups. The address gets a leading slash to match Java's format for a bare IP. */
export function groupClient({ clientId, connection, mayUseTopic }: RequestContext): GroupClient {
  return { clientId, clientHost: `/${connection.remoteAddress}`, ...(mayUseTopic && { seesTopic: mayUseTopic }) }
}
