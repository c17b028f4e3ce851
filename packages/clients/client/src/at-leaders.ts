import { unlessFailed } from './checked.ts'
import type { Cluster } from './cluster.ts'
import type { Connection } from './connection.ts'
import { byLeader, leadersOf } from './leaders.ts'
import type { TopicPartition } from './partitions.ts'

/** Queries all leaders concurrently about their partitions. Unreachable leaders are skipped. */
export async function atLeaders<Item extends TopicPartition>(
  cluster: Cluster,
  items: readonly Item[],
  query: (leader: Connection, led: readonly Item[]) => Promise<void>
): Promise<void> {
  if (items.length === 0) return
  await Promise.all(
    Array.from(byLeader(items, await leadersOf(cluster, items)), ([leader, led]) =>
      unlessFailed(cluster.broker(leader).then((connection) => query(connection, led)))
    )
  )
}
