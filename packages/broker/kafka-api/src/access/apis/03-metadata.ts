import { ZERO_TOPIC_ID } from '@gregor/base'
import type { MetadataRequest, MetadataResponseInput } from '@gregor/protocol/messages/metadata'
import { asksForAll, missingNames } from '../../handlers/03-metadata.ts'
import { clusterOperations } from '../../metadata/authorized-operations.ts'
import { type Access, splitItems, withResponse } from '../access.ts'
import type { ClientPermissions } from '../client-permissions.ts'
import { cluster, topic } from '../permissions.ts'
import { topicRefusal, withTopicOperations } from '../topic-access.ts'

/** If a client requests all topics, the response includes only the topics that it is allowed to describe. */
export const metadataAccess: Access<MetadataRequest, MetadataResponseInput> = {
  needs: [
    { permissions: [topic.describe] },
    { permissions: [cluster.create, topic.create], when: 'topics that are created automatically' },
    { permissions: [cluster.describe], when: 'authorized operations on the cluster', hides: true }
  ],
  guard: (call) => {
    const { request, context, client, ports, proceed } = call
    const report = (response: MetadataResponseInput): MetadataResponseInput => withOperations(response, request, client)
    if (asksForAll(request, context.apiVersion)) {
      return withResponse(proceed(request), (response) => {
        const topics = response.topics.filter(({ name }) => name != null && client.has(topic.describe, name))
        return report({ ...response, topics })
      })
    }
    const missing = new Set(missingNames(ports, request, context))
    const creates = missing.size > 0 && client.has(cluster.create)
    const lists = { items: 'topics', answers: 'topics', always: true } as const
    const answer = splitItems(call, lists, ({ name, topicId: id }) => {
      // The handler rejects a topic without a name.
      if (id === ZERO_TOPIC_ID && name === null) return undefined
      const refusal = topicRefusal(call, topic.describe, id === ZERO_TOPIC_ID ? { name: name! } : { id })
      if (refusal !== undefined || name === null || !missing.has(name) || creates) return refusal
      return client.check(topic.create, name)
    })
    return withResponse(answer, report)
  }
}

function withOperations(
  response: MetadataResponseInput,
  request: MetadataRequest,
  client: ClientPermissions
): MetadataResponseInput {
  const topics = response.topics.map((described) => withTopicOperations(described, client))
  if (!request.includeClusterAuthorizedOperations) return { ...response, topics }
  return { ...response, topics, clusterAuthorizedOperations: clusterOperationsOf(client) }
}

export function clusterOperationsOf(client: ClientPermissions): number {
  return client.has(cluster.describe) ? client.operations(clusterOperations, cluster) : 0
}
