import { ErrorCode } from '@gregor/protocol'
import {
  OffsetDeleteApi,
  type OffsetDeleteRequest,
  type OffsetDeleteResponseInput
} from '@gregor/protocol/messages/offset-delete'
import { type Access, allOf, onOne, splitItems } from '../access.ts'
import { group, topic } from '../permissions.ts'
import { topicRefusal } from '../topic-access.ts'

const topicsAccess: Access<OffsetDeleteRequest, OffsetDeleteResponseInput> = {
  needs: [{ permissions: [topic.read] }],
  guard: (call) => {
    const refuse: typeof call.refuse = ({ errorCode }, { topics } = call.request) => ({
      errorCode: ErrorCode.NONE,
      topics: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode }))
      }))
    })
    return splitItems({ ...call, refuse }, { items: 'topics', answers: 'topics' }, ({ name }) =>
      topicRefusal(call, topic.read, { name })
    )
  }
}

export const offsetDeleteAccess = allOf(
  onOne(OffsetDeleteApi, group.delete, ({ groupId }) => groupId),
  topicsAccess
)
