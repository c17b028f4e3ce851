import type { Workload, WorkloadShape } from '../types.ts'
import { createConfigsWorkload } from './configs/configs-workload.ts'
import { type ConsumerGroupsSettings, ConsumerGroupsWorkload } from './consumer-groups/consumer-groups-workload.ts'
import { createGroupsWorkload } from './groups/groups-workload.ts'
import { type LevelsSettings, LevelsWorkload } from './levels.ts'
import { createLogWorkload } from './log/log-workload.ts'
import type { LogWorkloadSettings } from './log/settings.ts'
import { type DrainSettings, DrainWorkload } from './moves/drain-workload.ts'
import { type MovesSettings, MovesWorkload } from './moves/moves-workload.ts'
import { createQueuesWorkload } from './queues/queues-workload.ts'
import { type QueueSettings, queueShape, type QueueEnvironment } from './queues/settings.ts'
import type { StreamsSettings } from './streams/settings.ts'
import { StreamsWorkload } from './streams/streams-workload.ts'
import { TableWorkload } from './table.ts'
import { createTransactionsWorkload } from './transactions/transactions-workload.ts'
import type { WorldOf } from './world-of.ts'

const internalTopics = ['__consumer_offsets', '__transaction_state']

export interface WorkloadDraw {
  /** The topics of the non-transactional producers and consumers. */
  readonly shape: WorkloadShape
  /** Topics that only transactions write to. Undefined if the run has no transactions. */
  readonly transactions: WorkloadShape | undefined
  readonly groups: {
    readonly classic: boolean
    /** Settings for a KIP-848 consumer group. Undefined if the run has none. */
    readonly consumer: ConsumerGroupsSettings | undefined
  }
  /** Settings for share groups. Undefined if the run has none. */
  readonly queues: QueueSettings | undefined
  /** Undefined if the run has no streams group. */
  readonly streams?: StreamsSettings
  /** A compacted topic with tombstones. Undefined if the run has none. */
  readonly table?: WorkloadShape
  readonly topicConfigs: Readonly<Record<string, string>>
  /** Undefined if no partition is reassigned. */
  readonly moves: MovesSettings | undefined
  /** Undefined if no broker is drained. */
  readonly drain?: DrainSettings
  /** Undefined if `gregor.version` stays at the lowest level that the other workloads need. */
  readonly levels?: LevelsSettings
  /** Overrides the randomly chosen producer and consumer settings. */
  readonly log?: Partial<LogWorkloadSettings>
}

export function wholeShape({ shape, transactions, queues, table, topicConfigs }: WorkloadDraw): WorkloadShape {
  const topics = [shape, transactions, queues && queueShape(queues), table].flatMap((one) => one?.topics ?? [])
  return { topics: topics.map((topic) => ({ ...topic, configs: { ...topicConfigs, ...topic.configs } })) }
}

/** Creates the workloads that run during the fault phase. Their topics must already exist. */
export function createWorkloads(
  worldOf: WorldOf,
  draw: WorkloadDraw,
  environment: QueueEnvironment & { readonly onRevoke: (nodeId: number) => void }
): Workload[] {
  const { shape, transactions, groups, queues, moves } = draw
  const workloads = [createLogWorkload(worldOf, shape, draw.log), createConfigsWorkload(worldOf, shape)]
  if (groups.classic) workloads.push(createGroupsWorkload(worldOf, shape))
  if (groups.consumer !== undefined)
    workloads.push(new ConsumerGroupsWorkload(worldOf('consumers'), shape, groups.consumer))
  if (transactions !== undefined) workloads.push(createTransactionsWorkload(worldOf, transactions))
  if (queues !== undefined) workloads.push(createQueuesWorkload(worldOf, queues, environment))
  if (draw.streams !== undefined)
    workloads.push(new StreamsWorkload(worldOf, shape, draw.streams, environment.onRevoke))
  if (draw.table !== undefined) workloads.push(new TableWorkload(worldOf('table')))
  if (moves !== undefined) {
    const topics = [...wholeShape(draw).topics.map(({ name }) => name), ...internalTopics]
    if (queues !== undefined) topics.push('__share_group_state')
    workloads.push(new MovesWorkload(worldOf('moves'), topics, moves))
  }
  if (draw.drain !== undefined) workloads.push(new DrainWorkload(worldOf('drain'), draw.drain))
  if (draw.levels !== undefined) workloads.push(new LevelsWorkload(worldOf('levels'), draw.levels))
  return workloads
}
