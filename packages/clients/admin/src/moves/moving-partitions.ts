import { type Cluster, partitionText } from '@gregor/client'
import type { MovingPartition } from './copies.ts'
import { movesOf } from './moves.ts'

/** Returns the partitions that are being reassigned. `names` limits the result to those topics. */
export async function movingPartitions(cluster: Cluster, names?: readonly string[]): Promise<MovingPartition[]> {
  const moves = await movesOf(cluster)
  const moving = new Set(
    Array.from(moves.values(), ({ topic }) => topic).filter((name) => names?.includes(name) ?? true)
  )
  if (moving.size === 0) return []
  const { topics } = await cluster.metadata([...moving])
  return topics.flatMap(({ name, partitions }) =>
    partitions.flatMap(({ partitionIndex, leaderId, isrNodes }) => {
      const move = moves.get(partitionText({ topic: name ?? '', partition: partitionIndex }))
      return move === undefined ? [] : [{ ...move, leader: leaderId, isr: isrNodes }]
    })
  )
}
