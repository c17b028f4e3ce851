import type { CompressionCodec } from '@gregor/protocol'
import type { WorkloadShape } from '../../types.ts'

/** Topics of queues: nobody else writes to them. */
export const queueTopics = { jobs: 'jobs', deadLetters: 'dlq.jobs' } as const

/** The configs of one share group. */
export interface GroupSettings {
  readonly groupId: string
  readonly offsetReset: 'earliest' | 'latest'
  readonly readCommitted: boolean
  readonly lockMs: number
  readonly deliveryLimit: number
  readonly orderedByKey: boolean
  /** Undefined = the next try may follow at once. */
  readonly backoff: Backoff | undefined
  /** Whether it obeys `deliver-at` and `expires-at`. */
  readonly timeHeaders: boolean
  /** 'references' only say where the record is. */
  readonly deadLetters: 'none' | 'references' | 'copies'
  /** When its workers are stopped for a reset of its offsets; undefined = never. */
  readonly resetAfterMs: number | undefined
}

export interface Backoff {
  readonly mode: 'fixed' | 'linear' | 'exponential'
  readonly firstMs: number
  readonly maxMs: number
}

/** What the clients of queues do. */
export interface QueueSettings {
  readonly partitions: number
  readonly deadLetterPartitions: number
  readonly groups: readonly GroupSettings[]
  readonly workersPerGroup: number
  /** Mean time between two batches of a producer. */
  readonly intervalMs: number
  /** How many different keys the jobs have. */
  readonly keys: number
  readonly compression: CompressionCodec
  /** Whether a second producer writes in transactions, and aborts some. */
  readonly transactions: boolean
  /** Whether somebody deletes records, done or not. */
  readonly deletions: boolean
}

/** The moments at which a fault can strike: a request is about to leave, or its answer has come. */
export const queueSteps = ['join', 'fetch', 'delivered', 'acknowledge', 'reject', 'confirmed', 'reset'] as const
export type QueueStep = (typeof queueSteps)[number]

/** The least and the most that a wall clock has ever been ahead of that of the clients; behind is negative. */
export interface ClockRange {
  readonly leastMs: number
  readonly mostMs: number
}

/** What the workload shares with whoever runs the brokers. */
export interface QueueEnvironment {
  readonly clockRangeOf: (nodeId: number) => ClockRange
  /** A client takes this step with that broker. */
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

/** The settings as group configs. */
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
