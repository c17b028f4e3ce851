import {
  ConsumerGroupHeartbeatApi,
  type ConsumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatResponseInput
} from '@gregor/protocol/messages/consumer-group-heartbeat'
import { type Access, allOf, onOne } from '../access.ts'
import { group, topic } from '../permissions.ts'

type Subscription = Pick<ConsumerGroupHeartbeatRequest, 'subscribedTopicNames'>

/** A pattern matches only topics that the member is allowed to describe. */
export const subscriptionAccess = <Request extends Subscription, ResponseInput>(): Access<Request, ResponseInput> => ({
  needs: [{ permissions: [topic.describe], when: 'subscribed topics' }],
  guard: ({ request, context, client, proceed, refuse }) => {
    const hidden = request.subscribedTopicNames?.find((name) => !client.may(topic.describe, name))
    if (hidden !== undefined) return refuse(client.refusal(topic.describe, hidden))
    return proceed(request, { ...context, mayUseTopic: (name) => client.has(topic.describe, name) })
  }
})

export const consumerGroupHeartbeatAccess = allOf<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponseInput>(
  onOne(ConsumerGroupHeartbeatApi, group.read, ({ groupId }) => groupId),
  subscriptionAccess()
)
