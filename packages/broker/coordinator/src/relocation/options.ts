import type { Clock, Logger, Scheduler } from '@gregor/base'
import type { RecordCodec } from '../runtime/core.ts'
import type { TopicLayout } from '../runtime/partition-for.ts'
import type { ShardRequest } from '../runtime/shard.ts'
import type { RelocationInput } from './inputs.ts'
import type { RelocationPorts } from './ports.ts'

export interface RelocationOptions<Record> extends TopicLayout {
  readonly topic: string
  /** If undefined, nothing is relocated. */
  readonly relocation?: RelocationPorts | undefined
  readonly codec: RecordCodec<Record>
  readonly submit: <Response>(
    partition: number,
    request: ShardRequest<RelocationInput<Record>, Response>
  ) => Promise<Response>
  readonly inject: (partition: number, input: RelocationInput<Record>) => void
  /**
   * True for transaction state, which has two constraints. First, two coordinators must never end the same transaction.
   * Second, a partition rejects a marker if it has already seen a higher coordinator epoch for that producer.
   */
  readonly writesMarkers?: boolean
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
}
