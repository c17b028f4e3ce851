import { HttpError, type HttpRequest } from '@gregor/http'

/** Rejects a request whose `cluster` parameter names a different cluster. Several clusters may run on the same host. */
export function requireCluster({ query, node }: HttpRequest): void {
  const { clusterId } = node.metadata.image
  if ((query.get('cluster') ?? clusterId) !== clusterId)
    throw new HttpError(421, 'This broker belongs to another cluster.')
}
