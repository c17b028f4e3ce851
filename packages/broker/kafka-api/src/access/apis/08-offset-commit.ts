import { TopicId } from '@gregor/base'
import {
  OffsetCommitApi,
  type OffsetCommitRequest,
  type OffsetCommitResponseInput
} from '@gregor/protocol/messages/offset-commit'
import { findCommittedTopics } from '../../groups/committed-topics.ts'
import { TOPIC_IDS_VERSION } from '../../handlers/08-offset-commit.ts'
import { type Access, allOf, onOne, splitItems } from '../access.ts'
import { group, topic } from '../permissions.ts'
import { topicRefusal } from '../topic-access.ts'

const topicsAccess: Access<OffsetCommitRequest, OffsetCommitResponseInput> = {
  needs: [{ permissions: [topic.read] }],
  guard: (call) => {
    const { request, context, ports } = call
    const byId = context.apiVersion >= TOPIC_IDS_VERSION
    const commit = () =>
      splitItems(call, { items: 'topics', answers: 'topics' }, ({ name, topicId: id }) =>
        topicRefusal(call, topic.read, byId ? { id } : { name })
      )
    const { topics } = ports.metadata.image
    if (!byId || request.topics.every(({ topicId }) => topics.has(TopicId(topicId)))) return commit()
    // Authorization needs the topic name, but a new topic may not be in this broker's metadata yet.
    return findCommittedTopics(ports, request.topics, { byId }).then(commit)
  }
}

export const offsetCommitAccess = allOf(
  onOne(OffsetCommitApi, group.read, ({ groupId }) => groupId),
  topicsAccess
)
