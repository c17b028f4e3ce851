import type { GroupClient } from '@gregor/coordinator'
import type { RequestContext } from '../requests/request-context.ts'

/** Identifies a member as in DescribeGroups. Java prints an address without a host name with a leading slash. */
export function groupClient({ clientId, connection, mayUseTopic }: RequestContext): GroupClient {
  return { clientId, clientHost: `/${connection.remoteAddress}`, ...(mayUseTopic && { seesTopic: mayUseTopic }) }
}
