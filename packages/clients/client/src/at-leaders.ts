import { KafkaError } from './errors.ts'
import type { Cluster } from './cluster.ts'
import type { Connection } from './connection.ts'
import { byLeader, leadersOf } from './leaders.ts'
import type { TopicPartition } from './partitions.ts'

/** Asks all leaders at the same time about their partitions. One that cannot be reached does not hide what the others know. */
export async function atLeaders<Item extends TopicPartition>(
  cluster: Cluster,
  items: readonly Item[],
  ask: (leader: Connection, led: readonly Item[]) => Promise<void>
): Promise<void> {
  if (items.length === 0) return
  await Promise.all(
    Array.from(byLeader(items, await leadersOf(cluster, items)), async ([leader, led]) => {
      try {
        await ask(await cluster.broker(leader), led)
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
      }
    })
  )
}
