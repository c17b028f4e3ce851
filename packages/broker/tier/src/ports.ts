import type { BrokerId, Clock, FileSystem, Logger, Metrics, Random, Scheduler } from '@gregor/base'
import type { BrokerConfigValues } from '@gregor/config'
import type { MetadataImage } from '@gregor/metadata'
import type { Replicas } from '@gregor/replication'
import type { Bucket } from '@gregor/s3'

export type TierSettings = Pick<
  BrokerConfigValues,
  | 'log.dir.reserved.bytes'
  | 'metrics.partitions.max'
  | 'remote.log.manager.task.interval.ms'
  | 'remote.log.manager.copy.max.bytes.per.second'
  | 'remote.log.manager.fetch.max.bytes.per.second'
  | 'remote.fetch.max.wait.ms'
  | 'remote.list.offsets.request.timeout.ms'
  | 'remote.log.index.file.cache.total.size.bytes'
>

export interface TierPorts {
  /** The cluster's part of the bucket. */
  readonly bucket: Bucket
  readonly nodeId: BrokerId
  readonly image: Pick<
    MetadataImage,
    'configOverrides' | 'terms' | 'origins' | 'leftovers' | 'recoveryIndex' | 'appliedIndex' | 'clusterId' | 'topics'
  >
  readonly clock: Clock
  /** How much `clock` has recently differed from the active controller's clock. */
  readonly clockSkewMs: () => number
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  readonly metrics: Metrics
  readonly fileSystem: FileSystem
  /** The cache directory for data that is read from the bucket. The directory is emptied on first use. */
  readonly cacheDirectory: string
  readonly deleteRecords: Replicas['deleteRecords']
}
