import type { SubtopologyInput } from '@gregor/protocol/messages/streams-group-describe'
import {
  StreamsGroupHeartbeatApi,
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatResponseInput
} from '@gregor/protocol/messages/streams-group-heartbeat'
import { StreamsGroupTopologyDescriptionUpdateApi } from '@gregor/protocol/messages/streams-group-topology-description-update'
import { type Access, allOf, onOne } from '../access.ts'
import { cluster, group, topic } from '../permissions.ts'

export const topicsOfSubtopologies = (subtopologies: readonly SubtopologyInput[]): string[] =>
  subtopologies.flatMap(({ sourceTopics, repartitionSinkTopics, repartitionSourceTopics, stateChangelogTopics }) => [
    ...sourceTopics,
    ...repartitionSinkTopics,
    ...[...repartitionSourceTopics, ...stateChangelogTopics].map(({ name }) => name)
  ])

/**
 * A member without permission to create the internal topics can still join. It waits until someone else creates them.
 */
const topologyAccess: Access<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponseInput> = {
  needs: [
    { permissions: [topic.describe], when: 'every topic of the topology' },
    { permissions: [cluster.create, topic.create], when: 'internal topics that do not exist yet', hides: true }
  ],
  guard: ({ request, context, client, proceed, refuse }) => {
    const hidden = topicsOfSubtopologies(request.topology?.subtopologies ?? []).find(
      (name) => !client.may(topic.describe, name)
    )
    if (hidden !== undefined) return refuse(client.refusal(topic.describe, hidden))
    const whyNotCreate = (name: string) =>
      client.has(cluster.create) ? undefined : client.check(topic.create, name)?.errorMessage
    return proceed(request, { ...context, whyNotCreate })
  }
}

export const streamsGroupHeartbeatAccess = allOf<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponseInput>(
  onOne(StreamsGroupHeartbeatApi, group.read, ({ groupId }) => groupId),
  topologyAccess
)

export const topologyDescriptionAccess = onOne(
  StreamsGroupTopologyDescriptionUpdateApi,
  group.read,
  ({ groupId }) => groupId
)
