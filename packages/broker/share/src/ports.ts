import type { Clock, Logger, Metrics, Scheduler } from '@gregor/base'
import type { BrokerConfigValues, ShareSettings } from '@gregor/config'
import type { ShareStates } from '@gregor/coordinator'
import type { MetadataDelta, MetadataImage, TopicImage } from '@gregor/metadata'
import type { Replicas } from '@gregor/replication'
import type { Refusal } from './core/acknowledgements.ts'

/** Provides access to dead-letter topics. The methods never reject. On success, they resolve with undefined. */
export interface DeadLetterTopics {
  /** Creates a topic that share groups may write to. */
  create(name: string): Promise<Refusal | undefined>
  /** Writes a batch with acks=all. */
  write(topic: TopicImage, partition: number, batch: Buffer): Promise<Refusal | undefined>
  configOf(name: string): {
    readonly 'errors.deadletterqueue.group.enable': boolean
    readonly 'max.message.bytes': number
  }
}

export interface SharePorts {
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly metrics: Metrics
  readonly metadata: {
    readonly image: MetadataImage
    onDelta(listener: (delta: MetadataDelta) => void): () => void
  }
  readonly replicas: Pick<Replicas, 'fetch' | 'listOffset' | 'ledLog'>
  readonly shareStates: Pick<ShareStates, 'read' | 'readSummary' | 'write'>
  readonly deadLetterTopics: DeadLetterTopics
  /** The current settings, some of which can change at runtime. */
  readonly settings: () => ShareSettings & Pick<BrokerConfigValues, 'gregor.memory.max.bytes'>
  /** The memory budget for in-flight records across all partitions. */
  readonly windowsBytesMax: number
}
