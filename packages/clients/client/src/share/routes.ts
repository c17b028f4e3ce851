import { ErrorCode } from '@gregor/protocol'
import type { MetadataResponse } from '@gregor/protocol/messages/metadata'
import { responseText } from '../checked.ts'
import { byLeader, leadersIn, noLeader } from '../leaders.ts'
import { partitionText } from '../partitions.ts'
import type { SharePartition } from './deliveries.ts'
import type { ShareAssignment } from './share-member.ts'

export interface Routes {
  readonly byLeader: ReadonlyMap<number, readonly SharePartition[]>
  /** Why some partitions cannot be fetched. For example, a partition has no leader or is not in the metadata yet. */
  readonly problem: string | undefined
}

/** If `assignment` is undefined, all partitions in the metadata are used. */
export function routesOf(metadata: MetadataResponse, assignment: ShareAssignment | undefined): Routes {
  const names = new Map<string, string | null>(metadata.topics.map(({ topicId, name }) => [topicId, name]))
  const wanted = (assignment ?? allIn(metadata)).flatMap(({ topicId, partitions }) =>
    partitions.map((partition) => ({ topicId, topic: names.get(topicId) ?? '', partition }))
  )
  const leaders = leadersIn(metadata)
  const failed = metadata.topics.find(({ errorCode }) => errorCode !== ErrorCode.NONE)
  const leaderless = wanted.find((place) => !leaders.has(partitionText(place)))
  const problem =
    failed !== undefined
      ? `topic ${failed.name}: ${responseText(failed.errorCode)}`
      : leaderless && noLeader(leaderless).message
  return { byLeader: byLeader(wanted, leaders), problem }
}

const allIn = ({ topics }: MetadataResponse): ShareAssignment =>
  topics.map(({ topicId, partitions }) => ({
    topicId,
    partitions: partitions.map(({ partitionIndex }) => partitionIndex)
  }))
