import type { TopicId } from '@gregor/base'
import type { ConfigRecord } from '../config-record.ts'
import { kinds } from '../kinds/table.ts'
import type { MetadataImage } from '../types.ts'
import type { StoredRecoveryPoint } from './types.ts'

/**
 * All topics whose times are within this interval of the newest time share one stored value: the earliest of their
 * times.
 */
const SHARED_MS = 2000

export function storedRecoveryPointOf(
  image: MetadataImage,
  link: string,
  topicId: TopicId
): StoredRecoveryPoint | undefined {
  const stored = image.recoveryPoints.get(link, topicId)
  if (stored === undefined) return undefined
  const [partitions, atMs = image.recoveryPoints.get(link, 'shared')?.[0]] = stored
  return { topicId, partitions: partitions!, atMs: atMs! }
}

/** Returns the records that replace the link's stored recovery points with `points`. */
export function recoveryPointRecords(
  image: MetadataImage,
  link: string,
  points: readonly StoredRecoveryPoint[]
): ConfigRecord[] {
  const newestMs = points.reduce((newest, { atMs }) => Math.max(newest, atMs), 0)
  const isShared = ({ atMs }: StoredRecoveryPoint): boolean => newestMs - atMs <= SHARED_MS
  const sharedMs = points.filter(isShared).reduce((oldest, { atMs }) => Math.min(oldest, atMs), Infinity)
  const wanted = new Map<TopicId | 'shared', number[]>(
    points.map((point) => [point.topicId, isShared(point) ? [point.partitions] : [point.partitions, point.atMs]])
  )
  if (points.length > 0) wanted.set('shared', [sharedMs])
  const removed = image.recoveryPoints.entries(link).filter(([, key]) => !wanted.has(key))
  const changed = [...wanted].filter(([key, value]) => image.recoveryPoints.get(link, key)?.join() !== value.join())
  return [
    ...removed.map(([, key]) => kinds.recoveryPoints.record(link, key, undefined)),
    ...changed.map(([key, value]) => kinds.recoveryPoints.record(link, key, value))
  ]
}
