import { ZERO_TOPIC_ID } from '@gregor/base'
import { responseText, type Cluster, ifAllowed, KafkaError, unknownTopic, unlessFailed } from '@gregor/client'
import { gregorVersion, JOBS_LEVEL } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { DeleteTopicsApi } from '@gregor/protocol/messages/delete-topics'
import { brokerValues } from '../brokers/broker-values.ts'
import { configsOf, configsOfOne, resourceText } from '../configs/resources.ts'
import { jobReader, listReaders } from '../jobs/operations.ts'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'

const DELETION_MS = 15_000

const result = s.object({
  deleted: s.array(s.string()),
  readers: s.optional(
    s.nullable(
      s.array(
        jobReader,
        'The queries and connectors that read the topics, if the caller may see them. Null if that could not be checked.'
      )
    )
  ),
  undeletable: s.optional(
    s.object(
      { topics: s.array(s.string()), forMs: s.integer('How long the topics can still be restored.') },
      'The deleted tiered topics that can be restored.'
    )
  )
})

export const deleteTopic = operation({
  name: 'topics delete',
  summary: 'Deletes a topic with all its records.',
  route: 'DELETE /topics/{topic}',
  permission: { topic: 'Delete' },
  input: s.object({ topic: s.name() }),
  result,
  async run(session, { topic }) {
    const { audit, cluster } = session
    const details = audit && `had ${JSON.stringify(await settingsOf(cluster, topic))}`
    const deleted = await deleteTopics(session, [topic])
    audit?.({ operation: 'DeleteTopics', resource: `topic ${topic}`, details: details ?? '' })
    return deleted
  }
})

/** Deletes as many topics as possible in one request, and fails if any of them could not be deleted. */
export async function deleteTopics(session: Session, names: readonly string[]): Promise<s.Infer<typeof result>> {
  const { cluster } = session
  const kept = await undeletable(cluster, names)
  const { responses } = await cluster.request(
    DeleteTopicsApi,
    { topics: names.map((name) => ({ name, topicId: ZERO_TOPIC_ID })), timeoutMs: DELETION_MS },
    { min: 6, extraMs: DELETION_MS }
  )
  const deleted = responses.filter(({ errorCode }) => errorCode === ErrorCode.NONE).map(({ name }) => name ?? '')
  const failed = responses.filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
  if (failed.length === 0) return { deleted, readers: await readersOf(session, deleted), undeletable: kept }
  const failures = failed.map(({ name, errorCode, errorMessage }) =>
    errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
      ? unknownTopic(name ?? '').message
      : `topic ${name} was not deleted: ${responseText(errorCode, errorMessage)}`
  )
  const done = deleted.length === 0 ? '' : ` (deleted: ${deleted.join(', ')})`
  throw new KafkaError(`${failures.join('; ')}${done}`, { code: failed[0]!.errorCode })
}

/** Returns undefined if there are none. A cluster whose feature level is too low for jobs needs no admin port. */
async function readersOf(session: Session, topics: readonly string[]): Promise<s.Infer<typeof result>['readers']> {
  const broker = await unlessFailed(session.cluster.any())
  if (broker !== undefined && (broker.features[gregorVersion.name] ?? 0) < JOBS_LEVEL) return undefined
  const readers = (await unlessFailed(listReaders.run(session, { topics })))?.readers ?? null
  return readers?.length === 0 ? undefined : readers
}

/** Returns the settings needed to recreate the topic. Configs are omitted if the caller is not allowed to read them. */
async function settingsOf(cluster: Cluster, name: string): Promise<object> {
  const { partitions } = await cluster.topic(name)
  const configs = await ifAllowed(configsOfOne(cluster, { kind: 'topic', name }))
  const own = configs?.filter(({ source }) => source === 'topic').map(({ name, value }) => [name, value] as const)
  return { partitions: partitions.length, configs: own && Object.fromEntries(own) }
}

/**
 * Returns the deleted topics that can still be recovered, each with the time that remains. Returns undefined if there
 * are none or if access is denied.
 */
async function undeletable(
  cluster: Cluster,
  names: readonly string[]
): Promise<{ readonly topics: readonly string[]; readonly forMs: number } | undefined> {
  const resources = names.map((name) => ({ kind: 'topic', name }) as const)
  const configs = await unlessFailed(configsOf(cluster, resources, ['remote.storage.enable']))
  const tiered = resources.filter((resource) => configs?.get(resourceText(resource))?.[0]?.value === 'true')
  if (tiered.length === 0) return undefined
  const [id = -1] = (await cluster.brokers()).keys()
  const forMs = Number((await brokerValues(cluster, id, ['gregor.tier.undelete.ms'])).get('gregor.tier.undelete.ms'))
  return forMs > 0 ? { topics: tiered.map(({ name }) => name), forMs } : undefined
}
