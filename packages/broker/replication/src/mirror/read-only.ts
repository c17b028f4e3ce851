import type { TopicId } from '@gregor/base'
import type { AppendRefusal, LogConfig } from '@gregor/log'
import { isReadOnly, type MetadataImage, type Mirror } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'

/** Returns the topic's mirror state if only its link may append to the topic. */
export function readOnlyMirrorOf(image: MetadataImage, topicId: TopicId): Mirror | undefined {
  const mirror = image.mirrors.get(topicId)
  return isReadOnly(mirror) ? mirror : undefined
}

/**
 * Explains why a mirror rejects a write. The error is retriable once the mirror has reached the `closing` state,
 * because a promotion or failover can report success before this leader has applied the final state.
 */
export function writeRefusal(topic: string, mirror: Mirror | undefined): AppendRefusal {
  if (mirror === undefined || mirror.state === 'closing') {
    return { code: ErrorCode.NOT_LEADER_OR_FOLLOWER, message: `topic ${topic} is still being promoted; try again` }
  }
  const { link } = mirror
  const message = `topic ${topic} is a read-only mirror of link ${link}. Write to the source cluster, or make the topic writable with \`gregor link promote ${link}\``
  return { code: ErrorCode.POLICY_VIOLATION, message }
}

/** Whether the topic's records are deleted only when the source's log start offset advances. */
export function followsSourceRetention(image: MetadataImage, topicId: TopicId): boolean {
  const mirror = readOnlyMirrorOf(image, topicId)
  return mirror !== undefined && image.links.get(mirror.link)?.keepsRecords !== true
}

const unlimited = new WeakMap<LogConfig, LogConfig>()

/** Returns the same object for the same settings, so that callers can detect changes cheaply. */
export function withoutRetention(settings: LogConfig): LogConfig {
  if (!unlimited.has(settings)) unlimited.set(settings, { ...settings, 'retention.ms': -1, 'retention.bytes': -1 })
  return unlimited.get(settings)!
}
