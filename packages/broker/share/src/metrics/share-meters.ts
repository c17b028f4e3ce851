import type { SharePartition } from '../share-partition.ts'
import type { ShareSessions } from '../share-sessions.ts'
import { type MeterPorts, QueueMeters } from './queue-meters.ts'
import { shareMetrics } from './share-metrics.ts'

/** A group's per-topic metrics exist only while this broker serves a partition of that topic to the group. */
export class ShareMeters {
  readonly #ports: MeterPorts
  readonly #queues = new Map<string, QueueMeters>()

  constructor(ports: MeterPorts, sessions: ShareSessions) {
    const { metrics } = ports
    this.#ports = ports
    metrics.onScrape(() => {
      metrics.gauge(shareMetrics.sessions).set(sessions.size)
      metrics.gauge(shareMetrics.sessionPartitions).set(sessions.partitionCount)
      for (const queue of this.#queues.values()) queue.measure()
    })
  }

  of(group: string, topic: string): QueueMeters {
    const name = queueName(group, topic)
    const queue = this.#queues.get(name) ?? new QueueMeters(this.#ports, { group, topic })
    this.#queues.set(name, queue)
    return queue
  }

  add(partition: SharePartition): void {
    partition.meters.partitions.add(partition)
  }

  remove(partition: SharePartition): void {
    const { meters, key, topic } = partition
    meters.partitions.delete(partition)
    if (meters.partitions.size > 0) return
    meters.removeSeries()
    this.#queues.delete(queueName(key.groupId, topic))
  }
}

/** Topic names cannot contain a colon, so this key is unambiguous. */
const queueName = (group: string, topic: string): string => `${topic}:${group}`
