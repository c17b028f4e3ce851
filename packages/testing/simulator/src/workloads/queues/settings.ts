import type { CompressionCodec } from '@gregor/protocol'
import type { WorkloadShape } from '../../types.ts'

/** The queue topics. No other workload writes to them. */
export const queueTopics = { jobs: 'jobs', deadLetters: 'dlq.jobs' } as const

export interface GroupSettings {
  readonly groupId: string
  readonly offsetReset: 'earliest' | 'latest'
  readonly readCommitted: boolean
  readonly lockMs: number
  readonly deliveryLimit: number
  readonly orderedByKey: boolean
  /** Undefined if a record can be redelivered immediately. */
  readonly backoff: Backoff | undefined
  /** Whether the group honors the `deliver-at` and `expires-at` headers. */
  readonly timeHeaders: boolean
  /** If this is 'references', a dead letter contains only the location of the original record. */
  readonly deadLetters: 'none' | 'references' | 'copies'
  /** How long the workers run before they are stopped for an offset reset. Undefined means that there is no reset. */
  readonly resetAfterMs: number | undefined
}

export interface Backoff {
  readonly mode: 'fixed' | 'linear' | 'exponential'
  readonly firstMs: number
  readonly maxMs: number
}

export interface QueueSettings {
  readonly partitions: number
  readonly deadLetterPartitions: number
  readonly groups: readonly GroupSettings[]
  readonly workersPerGroup: number
  /** The mean time between two batches from the same producer. */
  readonly intervalMs: number
  readonly keys: number
  readonly compression: CompressionCodec
  /** Whether a second producer writes in transactions and aborts some of them. */
  readonly transactions: boolean
  /** Whether records are deleted even if they have not been processed. */
  readonly deletions: boolean
}

/** The points at which a fault can be injected: just before a request is sent, or just after its response arrives. */
export const queueSteps = ['join', 'fetch', 'delivered', 'acknowledge', 'reject', 'confirmed', 'reset'] as const
export type QueueStep = (typeof queueSteps)[number]

/**
 * The minimum and maximum skew of a wall clock relative to the clients' clock. The skew is negative if the wall clock
 * is behind.
 */
export interface ClockRange {
  readonly leastMs: number
  readonly mostMs: number
}

export interface QueueEnvironment {
  readonly clockRangeOf: (nodeId: number) => ClockRange
  /** Called when a client reaches this step in a request to the given broker. */
  readonly onStep: (step: QueueStep, nodeId: number) => void
}

/** The topics that must exist before the workload is prepared. */
export function queueShape({ partitions, deadLetterPartitions }: QueueSettings): WorkloadShape {
  const replicas = { replicationFactor: 3, minInsyncReplicas: 2 }
  const configs = { 'errors.deadletterqueue.group.enable': 'true' }
  return {
    topics: [
      { name: queueTopics.jobs, partitions, ...replicas },
      { name: queueTopics.deadLetters, partitions: deadLetterPartitions, ...replicas, configs }
    ]
  }
}

export function groupConfigs(group: GroupSettings): Readonly<Record<string, string>> {
  const { backoff, deadLetters } = group
  return {
    'share.auto.offset.reset': group.offsetReset,
    'share.isolation.level': group.readCommitted ? 'read_committed' : 'read_uncommitted',
    'share.record.lock.duration.ms': String(group.lockMs),
    'share.delivery.count.limit': String(group.deliveryLimit),
    'share.ordering': group.orderedByKey ? 'key' : 'none',
    'share.time.headers.enable': String(group.timeHeaders),
    ...(backoff && {
      'share.release.backoff.mode': backoff.mode,
      'share.release.backoff.ms': String(backoff.firstMs),
      'share.release.backoff.max.ms': String(backoff.maxMs)
    }),
    ...(deadLetters !== 'none' && {
      'errors.deadletterqueue.topic.name': queueTopics.deadLetters,
      'errors.deadletterqueue.copy.record.enable': String(deadLetters === 'copies')
    })
  }
}
