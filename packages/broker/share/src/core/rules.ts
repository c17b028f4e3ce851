import { keepsEveryLock, type ShareGroupConfig } from '@gregor/config'

export interface GroupRules {
  readonly config: ShareGroupConfig
  /** Whether share.isolation.level is set on the group, rather than left at its default. */
  readonly hasIsolationLevel: boolean
  /** The dead-letter topic. If undefined, failed records are dropped. */
  readonly deadLetterTopic: string | undefined
  /** The value of group.share.partition.max.waiting.records. */
  readonly waitingRecordsMax: number
  /** The leader does not read a batch that is larger than this after decompression. */
  readonly batchBytesMax: number
}

export const readsCommitted = ({ config }: GroupRules): boolean => config['share.isolation.level'] === 'read_committed'

export const ordersByKey = ({ config }: GroupRules): boolean => config['share.ordering'] === 'key'

export const skipsDeleted = ({ config }: GroupRules): boolean => config['share.skip.deleted.records']

/** Whether deliveries are saved, so that the next leader can honor their locks. */
export const savesDeliveries = (rules: GroupRules): boolean => ordersByKey(rules) || keepsEveryLock(rules.config)
