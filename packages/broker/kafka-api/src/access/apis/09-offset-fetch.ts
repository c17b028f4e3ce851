import { ErrorCode } from '@gregor/protocol'
import type {
  OffsetFetchRequest,
  OffsetFetchRequestGroup,
  OffsetFetchResponseGroup,
  OffsetFetchResponseInput
} from '@gregor/protocol/messages/offset-fetch'
import { failedTopic } from '../../handlers/09-offset-fetch.ts'
import type { Answer } from '../../requests/handler.ts'
import { type Access, type GuardedCall, splitItems, withResponse } from '../access.ts'
import { cluster, group, topic } from '../permissions.ts'
import { topicRefusal } from '../topic-access.ts'

type Call = GuardedCall<OffsetFetchRequest, OffsetFetchResponseInput>

const GROUPS_VERSION = 8
const TOPIC_IDS_VERSION = 10

/** When a client requests all of a group's offsets, it gets only the topics that it is allowed to describe. */
export const offsetFetchAccess: Access<OffsetFetchRequest, OffsetFetchResponseInput> = {
  needs: [{ permissions: [group.describe] }, { permissions: [topic.describe] }],
  guard: (call) => (call.context.apiVersion >= GROUPS_VERSION ? guardGroups(call) : guardGroup(call))
}

function guardGroup(call: Call): Answer<OffsetFetchResponseInput> {
  const { request, client, proceed, refuse } = call
  const { groupId, topics } = request
  const refusal = client.check(group.describe, groupId)
  if (refusal !== undefined) return refuse(refusal)
  if (topics === null) {
    return withResponse(proceed(request), (response) => ({
      ...response,
      topics: response.topics?.filter(({ name }) => client.has(topic.describe, name))
    }))
  }
  // A topic-level error must not become a group-level error.
  const ofTopics: Call = { ...call, refuse: (...refused) => ({ ...refuse(...refused), errorCode: ErrorCode.NONE }) }
  return splitItems(ofTopics, { items: 'topics', answers: 'topics' }, ({ name }) =>
    topicRefusal(call, topic.describe, { name })
  )
}

function guardGroups(call: Call): Answer<OffsetFetchResponseInput> {
  const { client } = call
  const refusedTopics = new Map<string, OffsetFetchResponseGroup['topics']>()
  const groups = call.request.groups.map((requested) => {
    if (requested.topics === null || !client.has(group.describe, requested.groupId)) return requested
    const { allowed, refused } = splitTopics(call, requested)
    if (refused.length > 0) refusedTopics.set(requested.groupId, refused)
    return { ...requested, topics: allowed }
  })
  const answer = splitItems(
    { ...call, request: { ...call.request, groups } },
    { items: 'groups', answers: 'groups' },
    ({ groupId }) => client.check(group.describe, groupId)
  )
  return withResponse(answer, (response) => ({
    ...response,
    groups: response.groups?.map((responded) => {
      if (responded.errorCode !== ErrorCode.NONE) return responded
      // A topic that was deleted in the meantime no longer has a name.
      const visible = responded.topics.filter(({ name }) => name === '' || client.has(topic.describe, name))
      // The description for a link covers all topics.
      const heldOffsets = responded.heldOffsets != null && client.has(cluster.alter) ? responded.heldOffsets : null
      return { ...responded, heldOffsets, topics: [...visible, ...(refusedTopics.get(responded.groupId) ?? [])] }
    })
  }))
}

function splitTopics(call: Call, { topics }: OffsetFetchRequestGroup) {
  const byId = call.context.apiVersion >= TOPIC_IDS_VERSION
  const judged = (topics ?? []).map((requested) => ({
    requested,
    failure: topicRefusal(call, topic.describe, byId ? { id: requested.topicId } : { name: requested.name })
  }))
  return {
    allowed: judged.filter(({ failure }) => failure === undefined).map(({ requested }) => requested),
    refused: judged.flatMap(({ requested, failure }) =>
      failure === undefined ? [] : [failedTopic(requested, failure.errorCode)]
    )
  }
}
