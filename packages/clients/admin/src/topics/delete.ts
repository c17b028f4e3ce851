import { ZERO_TOPIC_ID } from '@gregor/base'
import { duration } from '@gregor/base/format'
import { answerText, KafkaError, unknownTopic } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { DeleteTopicsApi } from '@gregor/protocol/messages/delete-topics'
import type { Report } from '../report.ts'
import type { Session } from '../session.ts'
import { undeletable } from '../recovery/undelete-time.ts'

const DELETION_MS = 15_000

/** `gregor topics delete TOPIC...`. Deletes as many as possible, and fails when one could not be deleted. */
export async function deleteTopics({ cluster }: Session, names: readonly string[]): Promise<Report> {
  const kept = await undeletable(cluster, names)
  const connection = await cluster.any()
  const { responses } = await connection.request(
    DeleteTopicsApi,
    { topics: names.map((name) => ({ name, topicId: ZERO_TOPIC_ID })), timeoutMs: DELETION_MS },
    { min: 6, extraMs: DELETION_MS }
  )
  const deleted = responses.filter(({ errorCode }) => errorCode === ErrorCode.NONE).map(({ name }) => name ?? '')
  const failures = responses
    .filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
    .map(({ name, errorCode, errorMessage }) =>
      errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
        ? unknownTopic(name ?? '').message
        : `topic ${name} was not deleted: ${answerText(errorCode, errorMessage)}`
    )
  if (failures.length > 0) {
    const done = deleted.length === 0 ? '' : ` (deleted: ${deleted.join(', ')})`
    throw new KafkaError(`${failures.join('; ')}${done}`)
  }
  const text = `deleted: ${deleted.join(', ')}`
  if (kept === undefined) return { json: { deleted }, text }
  const hints = kept.topics.map(
    (name) => `For ${duration(kept.forMs)}, \`gregor topics undelete ${name}\` brings back what the bucket has of it.`
  )
  return { json: { deleted, undeletable: kept }, text: [text, ...hints].join('\n') }
}
