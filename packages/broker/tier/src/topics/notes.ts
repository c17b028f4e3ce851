import { TopicId, tryParseJson } from '@gregor/base'
import type { TopicHistory, TopicManifest } from '@gregor/metadata'
import { bodyOf, type Bucket, getIfExists, listAll } from '@gregor/s3'
import { DamagedObjectError } from '../core/footer.ts'
import { topicNotesPrefix } from '../core/object-keys.ts'

/** The content of `topics/ID/topic.json`. */
export interface TopicNote extends TopicManifest {
  readonly writtenMs: number
  readonly deletedMs?: number
}

/** The heartbeat that a cluster writes periodically while it has topics in the bucket. */
export interface ClusterHeartbeat {
  readonly writtenMs: number
  readonly everyMs: number
  /** The number of topics that are not tiered, and the names of the first few. */
  readonly otherTopics: { readonly count: number; readonly names: readonly string[] }
}

export const heartbeatKey = 'alive.json'
export const noteKey = (topicId: TopicId): string => `${topicNotesPrefix(topicId)}topic.json`

export const writeJson = (
  bucket: Bucket,
  key: string,
  value: TopicNote | ClusterHeartbeat | TopicHistory
): Promise<void> => bucket.put(key, bodyOf(Buffer.from(`${JSON.stringify(value, undefined, 2)}\n`)))

export async function notedTopics(bucket: Bucket): Promise<TopicId[]> {
  const listed = await listAll(bucket, 'topics/')
  return listed.flatMap(({ key }) => {
    const topicId = TopicId(key.split('/')[1]!)
    return key === noteKey(topicId) ? [topicId] : []
  })
}

export const readNote = (bucket: Bucket, topicId: TopicId): Promise<TopicNote | undefined> =>
  readJson<TopicNote>(
    bucket,
    noteKey(topicId),
    ({ name, partitions, replicationFactor, configs, inherited }) =>
      typeof name === 'string' &&
      isCount(partitions) &&
      isCount(replicationFactor) &&
      [configs, inherited].every(areTexts)
  )

export const readHeartbeat = (bucket: Bucket): Promise<ClusterHeartbeat | undefined> =>
  readJson<ClusterHeartbeat>(
    bucket,
    heartbeatKey,
    ({ writtenMs, everyMs, otherTopics }) => isCount(writtenMs) && isCount(everyMs) && Array.isArray(otherTopics?.names)
  )

export async function readJson<Value>(
  bucket: Bucket,
  key: string,
  isSound: (value: Partial<Value>) => boolean
): Promise<Value | undefined> {
  const bytes = await getIfExists(bucket, key)
  if (bytes === undefined) return undefined
  const value = tryParseJson(bytes.toString()) ?? {}
  if (isSound(value)) return value as Value
  throw new DamagedObjectError(`the object ${key} is damaged: restore its previous content, or delete it`)
}

const isCount = (value: unknown): boolean => Number.isSafeInteger(value) && (value as number) > 0

const areTexts = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && Object.values(value).every((text) => typeof text === 'string')
