import { JoinGroupApi, type JoinGroupRequest, type JoinGroupResponseInput } from '@gregor/protocol/messages/join-group'
import { allOf, onOne } from '../access.ts'
import { group, topic } from '../permissions.ts'

/**
 * When a classic member joins a consumer group, the other members' subscription patterns may be re-evaluated against
 * new topics. As in Kafka, the patterns then match only topics that the joining client is allowed to describe.
 */
export const joinGroupAccess = allOf<JoinGroupRequest, JoinGroupResponseInput>(
  onOne(JoinGroupApi, group.read, ({ groupId }) => groupId),
  {
    needs: [],
    guard: ({ request, context, client, proceed }) =>
      proceed(request, { ...context, mayUseTopic: (name) => client.has(topic.describe, name) })
  }
)
