import { BrokerId, type TopicId } from '@gregor/base'
import type { ConfigurationsImage } from '@gregor/config'
import { type ConfigRecord, configRecord } from './records.ts'

/**
 * A replica is unreconciled from an unclean election or a quorum recovery until it joins the ISR again. It may have
 * acknowledged records that the leader lacks. The replica cannot tell this from its own high watermark, which lags on a
 * follower and after a crash. The brokers are stored as configs of a resource type that earlier versions preserve but
 * ignore, with one resource per topic and one key per partition.
 */
const RESOURCE_TYPE = 1_023

type Image = Pick<ConfigurationsImage, 'configOverrides'>

interface Place {
  readonly topicId: TopicId
  readonly partition: number
}

/** The list may include brokers whose replicas have been moved away since. */
export function unreconciledBrokers(image: Image, { topicId, partition }: Place): BrokerId[] {
  const ids = image.configOverrides(RESOURCE_TYPE, topicId).get(String(partition))
  return ids?.split(',').map((id) => BrokerId(Number(id))) ?? []
}

export function unreconciledRecord({ topicId, partition }: Place, brokers: readonly BrokerId[]): ConfigRecord {
  const ids = brokers.length === 0 ? undefined : [...new Set(brokers)].join(',')
  return configRecord(RESOURCE_TYPE, topicId, String(partition), ids)
}

export function forgetUnreconciled(image: Image, topicId: TopicId): ConfigRecord[] {
  const partitions = image.configOverrides(RESOURCE_TYPE, topicId).keys()
  return Array.from(partitions, (key) => configRecord(RESOURCE_TYPE, topicId, key, undefined))
}
