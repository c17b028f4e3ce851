import {
  byTopic,
  checked,
  type Connection,
  InvalidInputError,
  KafkaError,
  responseText,
  type TopicPartition,
  without
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { OffsetDeleteApi } from '@gregor/protocol/messages/offset-delete'
import { ConflictError } from '../errors.ts'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { committedOffsets } from './committed.ts'
import { withCoordinator } from './coordinator.ts'
import { namedPartitions } from './reset-offsets.ts'
import { deleteShareOffsets, shareStarts } from './share-offsets.ts'
import { groupState } from './state.ts'
import { inUseText } from './in-use.ts'

export const deleteOffsets = operation({
  name: 'groups delete-offsets',
  summary:
    "Deletes a group's offsets in topics that it no longer subscribes to. A consumer group can keep running, but a share group must have no members.",
  route: 'POST /groups/{group}/delete-offsets',
  permission: { group: ['Describe', 'Delete'], topic: 'Read' },
  input: s.object({
    group: s.string('The group id.'),
    topics: s.array(s.name(), 'Topics or partitions, as in `orders` or `orders:0,1`.', { min: 1 })
  }),
  result: s.object({
    group: s.string(),
    deleted: s.array(s.object({ ...s.partitionFields, offset: s.integer() }), 'The offsets that the group had.')
  }),
  run: (session, { group, topics }) =>
    withCoordinator(session, group, async (coordinator) => {
      const { type, members, subscription } = await groupState(coordinator, group)
      const named = await namedPartitions(session.cluster, topics)
      // The coordinator decides for each topic separately. Checking first avoids deleting only some of the offsets.
      const inUse = named.find(({ topic }) => subscription?.topics?.has(topic))
      if (inUse !== undefined) throw stillSubscribed(group, inUse.topic)
      const isShare = type === 'share'
      if (isShare && members.length > 0) throw new ConflictError(`group ${group} has members: stop its workers first`)
      if (isShare && topics.some((topic) => topic.includes(':')))
        throw new InvalidInputError('the offsets of a share group can only be deleted for whole topics')
      const all = await (isShare ? shareStarts : committedOffsets)(coordinator, group)
      const deleted = without(all, without(all, named))
      const unread = byTopic(named).find(({ name }) => !deleted.some(({ topic }) => topic === name))
      if (unread !== undefined)
        throw new KafkaError(
          `nothing was deleted, because group ${group} has no offsets for the requested partitions of ${unread.name}`,
          {
            code: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
          }
        )
      if (isShare)
        await deleteShareOffsets(
          coordinator,
          group,
          byTopic(deleted).map(({ name }) => name)
        )
      else await deleteCommittedOffsets(coordinator, group, deleted)
      return { group, deleted }
    })
})

const stillSubscribed = (group: string, topic: string): ConflictError =>
  new ConflictError(`group ${group} still subscribes to ${topic}: unsubscribe or stop its consumers first`)

/** Sends OffsetDelete (KIP-496), which succeeds while the group has members if none of them subscribes to the topic. */
export async function deleteCommittedOffsets(
  coordinator: Connection,
  group: string,
  places: readonly TopicPartition[]
): Promise<void> {
  const topics = byTopic(places).map(({ name, items }) => ({
    name,
    partitions: items.map(({ partition }) => ({ partitionIndex: partition }))
  }))
  const response = await coordinator.request(OffsetDeleteApi, { groupId: group, topics })
  if (response.errorCode === ErrorCode.NON_EMPTY_GROUP)
    throw new KafkaError(`group ${group} ${inUseText(group)}`, { code: response.errorCode })
  checked(response.errorCode, `the offsets of group ${group} were not deleted`)
  for (const { name, partitions } of response.topics) {
    const code = partitions.find(({ errorCode }) => errorCode !== ErrorCode.NONE)?.errorCode
    if (code === ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC) throw stillSubscribed(group, name)
    if (code !== undefined)
      throw new KafkaError(`the offsets of group ${group} in ${name} were not deleted: ${responseText(code)}`, { code })
  }
}
