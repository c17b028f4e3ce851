import type { MetadataResponse } from '@gregor/protocol/messages/metadata'
import { byLeader, leadersIn } from '../leaders.ts'
import type { SharePartition } from './deliveries.ts'
import type { ShareAssignment } from './share-member.ts'

export interface Routes {
  readonly byLeader: ReadonlyMap<number, readonly SharePartition[]>
  /** False if a partition has no leader or is not in the metadata yet. */
  readonly areComplete: boolean
}

/** If `assignment` is undefined, all partitions in the metadata are used. */
export function routesOf(metadata: MetadataResponse, assignment: ShareAssignment | undefined): Routes {
  const names = new Map<string, string | null>(metadata.topics.map(({ topicId, name }) => [topicId, name]))
  const wanted = (assignment ?? allIn(metadata)).flatMap(({ topicId, partitions }) =>
    partitions.map((partition) => ({ topicId, topic: names.get(topicId) ?? '', partition }))
  )
  const led = byLeader(wanted, leadersIn(metadata))
  return { byLeader: led, areComplete: [...led.values()].flat().length === wanted.length }
}

const allIn = ({ topics }: MetadataResponse): ShareAssignment =>
  topics.map(({ topicId, partitions }) => ({
    topicId,
    partitions: partitions.map(({ partitionIndex }) => partitionIndex)
  }))
