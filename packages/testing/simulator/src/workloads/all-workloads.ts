import type { Workload, WorkloadShape } from '../types.ts'
import { createConfigsWorkload } from './configs/configs-workload.ts'
import {
  type ConsumerGroupsSettings,
  createConsumerGroupsWorkload
} from './consumer-groups/consumer-groups-workload.ts'
import { createGroupsWorkload } from './groups/groups-workload.ts'
import { createLogWorkload } from './log/log-workload.ts'
import type { LogWorkloadSettings } from './log/settings.ts'
import { type DrainSettings, DrainWorkload } from './moves/drain-workload.ts'
import { createMovesWorkload, type MovesSettings } from './moves/moves-workload.ts'
import { createQueuesWorkload } from './queues/queues-workload.ts'
import { type QueueSettings, queueShape, type QueueEnvironment } from './queues/settings.ts'
import { createTransactionsWorkload } from './transactions/transactions-workload.ts'
import type { WorldOf } from './world-of.ts'

/** Of the cluster itself, in every run. */
const internalTopics = ['__consumer_offsets', '__transaction_state']

/** What clients of a run do. */
export interface WorkloadDraw {
  /** Of the producers and consumers that know nothing of transactions. */
  readonly shape: WorkloadShape
  /** Topics that only transactions write to; undefined = this run has none. */
  readonly transactions: WorkloadShape | undefined
  readonly groups: {
    /** Whether there is a group of the classic protocol. */
    readonly classic: boolean
    /** A group of the consumer protocol (KIP-848); undefined = there is none. */
    readonly consumer: ConsumerGroupsSettings | undefined
  }
  /** Share groups; undefined = this run has none. */
  readonly queues: QueueSettings | undefined
  /** What the topics of all workloads have in common. */
  readonly topicConfigs: Readonly<Record<string, string>>
  /** Undefined = every partition stays where it was created. */
  readonly moves: MovesSettings | undefined
  /** Undefined = no broker is drained. */
  readonly drain?: DrainSettings
  /** Replaces what the producers and consumers would draw. */
  readonly log?: Partial<LogWorkloadSettings>
}

/** The topics of all workloads. */
export function wholeShape({ shape, transactions, queues, topicConfigs }: WorkloadDraw): WorkloadShape {
  const topics = [shape, transactions, queues && queueShape(queues)].flatMap((one) => one?.topics ?? [])
  return { topics: topics.map((topic) => ({ ...topic, configs: { ...topicConfigs, ...topic.configs } })) }
}

/** What runs while there is trouble, when the topics of the shapes are there. */
export function createWorkloads(worldOf: WorldOf, draw: WorkloadDraw, environment: QueueEnvironment): Workload[] {
  const { shape, transactions, groups, queues, moves } = draw
  const workloads = [createLogWorkload(worldOf, shape, draw.log), createConfigsWorkload(worldOf, shape)]
  if (groups.classic) workloads.push(createGroupsWorkload(worldOf, shape))
  if (groups.consumer !== undefined) workloads.push(createConsumerGroupsWorkload(worldOf, shape, groups.consumer))
  if (transactions !== undefined) workloads.push(createTransactionsWorkload(worldOf, transactions))
  if (queues !== undefined) workloads.push(createQueuesWorkload(worldOf, queues, environment))
  if (moves !== undefined) {
    const topics = [...wholeShape(draw).topics.map(({ name }) => name), ...internalTopics]
    if (queues !== undefined) topics.push('__share_group_state')
    workloads.push(createMovesWorkload(worldOf, topics, moves))
  }
  if (draw.drain !== undefined) workloads.push(new DrainWorkload(worldOf('drain'), draw.drain))
  return workloads
}
