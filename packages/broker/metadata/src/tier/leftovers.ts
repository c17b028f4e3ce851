import { TopicId } from '@gregor/base'
import { type ConfigRecord, configRecord } from '../records.ts'
import type { MetadataImage } from '../types.ts'
import type { TopicManifest } from './manifest.ts'
import type { TopicHistory } from './origins.ts'

/** A deleted topic that still has all of its objects in tiered storage and can therefore be undeleted. */
export interface KeptTopic {
  readonly state: 'kept'
  readonly deletedMs: number
  /** The highest leader epoch or partition epoch that the topic had. */
  readonly epoch: number
  readonly manifest: TopicManifest
  /** The topic's history before this cluster's first controller term. Undefined if it is stored only in the bucket. */
  readonly inherited?: TopicHistory | undefined
}

/**
 * Tracks the objects that remain after a topic is deleted or its tiered storage is disabled. In the `emptying` state,
 * the objects are being deleted. In the `swept` state, all objects are gone, but a late upload may still arrive.
 */
export type Leftover = KeptTopic | { readonly state: 'emptying' | 'swept' }

type Image = Pick<MetadataImage, 'configOverrides'>

/** These entries are stored as configs of a non-Kafka resource type. The key is a topic id, and the value is JSON. */
const RESOURCE_TYPE = 1_007

export function leftoverOf(image: Image, topicId: TopicId): Leftover | undefined {
  const text = image.configOverrides(RESOURCE_TYPE, '').get(topicId)
  return text === undefined ? undefined : (JSON.parse(text) as Leftover)
}

export function leftovers(image: Image): Map<TopicId, Leftover> {
  const stored = image.configOverrides(RESOURCE_TYPE, '')
  return new Map(Array.from(stored, ([topicId, text]) => [TopicId(topicId), JSON.parse(text) as Leftover]))
}

/** Passing undefined removes the entry. */
export function leftoverRecord(topicId: TopicId, leftover: Leftover | undefined): ConfigRecord {
  return configRecord(RESOURCE_TYPE, '', topicId, leftover && JSON.stringify(leftover))
}
