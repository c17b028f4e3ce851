import type { HostPort } from '@gregor/base'
import type { Acl, DelegationToken, Endpoint, QuotaEntity } from '@gregor/metadata'
import type { ScramCredential, ScramMechanism } from '@gregor/protocol'

export interface KafkaBroker {
  readonly id: number
  readonly incarnationId: string
  readonly epoch: number
  readonly endpoints: readonly Endpoint[]
  readonly rack: string | undefined
  fenced: boolean
  isShuttingDown: boolean
  /** The broker's replicas that were out of sync when it started to shut down. */
  lagging: readonly string[]
}

export interface KafkaPartition {
  replicas: readonly number[]
  isr: readonly number[]
  removing: readonly number[]
  adding: readonly number[]
  elr: readonly number[]
  lastKnownElr: readonly number[]
  leader: number
  /** The current or most recent leader according to the metadata log, or -1 if there is none. */
  lastLeader: number
  leaderEpoch: number
  partitionEpoch: number
}

export interface KafkaTopic {
  readonly id: string
  readonly name: string
  readonly partitions: KafkaPartition[]
}

export interface KafkaConfigs {
  readonly type: number
  readonly name: string
  readonly values: Map<string, string>
}

export interface KafkaVoter {
  readonly id: number
  readonly endpoints: readonly (HostPort & { readonly name: string })[]
}

/** Returns the `topic-partition` names of the partitions that match. */
export const partitionsWhere = ({ topics }: KafkaImage, matches: (partition: KafkaPartition) => boolean): string[] =>
  [...topics.values()].flatMap(({ name, partitions }) =>
    partitions.flatMap((state, index) => (matches(state) ? `${name}-${index}` : []))
  )

export class KafkaImage {
  readonly brokers = new Map<number, KafkaBroker>()
  readonly topics = new Map<string, KafkaTopic>()
  readonly configs = new Map<string, KafkaConfigs>()
  readonly features = new Map<string, number>()
  readonly acls = new Map<string, Acl>()
  readonly credentials = new Map<
    string,
    { readonly user: string; readonly mechanism: ScramMechanism; readonly credential: ScramCredential }
  >()
  readonly quotas = new Map<string, { readonly entity: QuotaEntity; readonly key: string; readonly limit: number }>()
  readonly tokens = new Map<string, DelegationToken>()
  nextProducerId = 0
  isLeavingZooKeeper = false
  /** Empty for a static quorum (KIP-853). */
  voters: readonly KafkaVoter[] = []
}

export const configKey = (type: number, name: string): string => `${type} ${name}`
