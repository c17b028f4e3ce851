import type { ShareGroupConfig } from '@gregor/config'

/** What decides over the records of one share group. */
export interface GroupRules {
  readonly config: ShareGroupConfig
  /** Undefined = records that are given up are dropped. */
  readonly deadLetterTopic: string | undefined
  /** group.share.partition.max.waiting.records */
  readonly waitingRecordsMax: number
}

export const readsCommitted = ({ config }: GroupRules): boolean => config['share.isolation.level'] === 'read_committed'

export const ordersByKey = ({ config }: GroupRules): boolean => config['share.ordering'] === 'key'
