import type { TopicId } from '@gregor/base'
import { type ConfigRecord, configRecord } from '../records.ts'
import type { MetadataImage } from '../types.ts'
import type { StoredRecoveryPoint } from './types.ts'

type Image = Pick<MetadataImage, 'configOverrides'>

/**
 * One config resource per link. Each key is a topic id, and its value is `PARTITIONS` or `PARTITIONS TIME`. Topics
 * without their own time use the time stored under the key `SHARED`, so updating a healthy link takes only one record.
 */
const RECOVERY_POINTS = 1_040
const SHARED = 'shared'
/**
 * All topics whose times are within this interval of the newest time share one stored value: the earliest of their
 * times.
 */
const SHARED_MS = 2000

export function storedRecoveryPointOf(image: Image, link: string, topicId: TopicId): StoredRecoveryPoint | undefined {
  const stored = image.configOverrides(RECOVERY_POINTS, link)
  const [partitions, atMs = stored.get(SHARED)] = stored.get(topicId)?.split(' ') ?? []
  return partitions === undefined ? undefined : { topicId, partitions: Number(partitions), atMs: Number(atMs) }
}

export const removeRecoveryPointRecord = (link: string, topicId: TopicId): ConfigRecord =>
  configRecord(RECOVERY_POINTS, link, topicId, undefined)

/** Returns the records that replace the link's stored recovery points with `points`. */
export function recoveryPointRecords(
  image: Image,
  link: string,
  points: readonly StoredRecoveryPoint[]
): ConfigRecord[] {
  const newestMs = points.reduce((newest, { atMs }) => Math.max(newest, atMs), 0)
  const isShared = ({ atMs }: StoredRecoveryPoint): boolean => newestMs - atMs <= SHARED_MS
  const sharedMs = points.filter(isShared).reduce((oldest, { atMs }) => Math.min(oldest, atMs), Infinity)
  const wanted = new Map<string, string>(
    points.map((point) => [
      point.topicId,
      isShared(point) ? `${point.partitions}` : `${point.partitions} ${point.atMs}`
    ])
  )
  if (points.length > 0) wanted.set(SHARED, String(sharedMs))
  const stored = image.configOverrides(RECOVERY_POINTS, link)
  const removed = [...stored.keys()].filter((key) => !wanted.has(key))
  const changed = [...wanted].filter(([key, value]) => stored.get(key) !== value)
  return [
    ...removed.map((key) => configRecord(RECOVERY_POINTS, link, key, undefined)),
    ...changed.map(([key, value]) => configRecord(RECOVERY_POINTS, link, key, value))
  ]
}
