import type { Cluster } from '../cluster.ts'
import { byLeader, leadersIn } from '../leaders.ts'
import type { SharePartition } from './deliveries.ts'
import type { ShareAssignment } from './share-member.ts'

/** Where the partitions of an assignment are. */
export interface Routes {
  readonly assignment: ShareAssignment
  readonly byLeader: ReadonlyMap<number, readonly SharePartition[]>
  /** False: a partition has no leader, or the broker that was asked does not know it yet. */
  readonly areComplete: boolean
}

export async function findRoutes(
  cluster: Cluster,
  topics: readonly string[],
  assignment: ShareAssignment
): Promise<Routes> {
  const metadata = await cluster.metadata(topics)
  const names = new Map<string, string | null>(metadata.topics.map(({ topicId, name }) => [topicId, name]))
  const assigned = assignment.flatMap(({ topicId, partitions }) =>
    partitions.map((partition) => ({ topicId, topic: names.get(topicId) ?? '', partition }))
  )
  const led = byLeader(assigned, leadersIn(metadata))
  return { assignment, byLeader: led, areComplete: [...led.values()].flat().length === assigned.length }
}
