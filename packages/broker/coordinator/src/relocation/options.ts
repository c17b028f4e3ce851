import type { Clock, Logger, Scheduler } from '@gregor/base'
import type { RecordCodec } from '../runtime/core.ts'
import type { TopicLayout } from '../runtime/partition-for.ts'
import type { ShardRequest } from '../runtime/shard.ts'
import type { RelocationInput } from './inputs.ts'
import type { RelocationPorts } from './ports.ts'

export interface RelocationOptions<Record> extends TopicLayout {
  readonly topic: string
  /** Without it, nothing is relocated. */
  readonly relocation?: RelocationPorts | undefined
  readonly codec: RecordCodec<Record>
  readonly submit: <Response>(
    partition: number,
    request: ShardRequest<RelocationInput<Record>, Response>
  ) => Promise<Response>
  readonly inject: (partition: number, input: RelocationInput<Record>) => void
  /**
   * True for transaction state. Two coordinators must never end the same transaction, and partitions reject markers
   * with a lower coordinator epoch than they have seen for the producer.
   */
  readonly writesMarkers?: boolean
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
}
