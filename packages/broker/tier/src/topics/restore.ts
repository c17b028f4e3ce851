import { pause, type TopicId } from '@gregor/base'
import type { Bucket } from '@gregor/s3'
import { DamagedObjectError } from '../core/footer.ts'
import { directoryOf } from '../marker.ts'
import { TailReports } from '../transactions/tail-reports.ts'
import { recoverTopic, type RecoverySource } from './recover-topic.ts'
import { notedTopics, readNote, readHeartbeat, type ClusterHeartbeat, type TopicNote } from './notes.ts'
import type { TopicPorts } from './ports.ts'
import type { RecoveredTopic, RestoreReport, RestoreRequest } from './recovery-reports.ts'

/** Thrown if a restore is rejected before it has changed anything. The message explains how to proceed. */
class RestoreRefusedError extends Error {
  override readonly name = 'RestoreRefusedError'
}

/** If the last heartbeat is older than this, the cluster is assumed to be gone. The value allows for clock skew. */
const LONG_SILENT_MS = 5 * 60_000
/** The time allowed for a cluster to elect a new controller. The cluster may miss a heartbeat during an election. */
const FAILOVER_MS = 10_000
const POLL_INTERVAL_MS = 1000

interface Noted {
  readonly topicId: TopicId
  readonly note: TopicNote
}

/** Recreates the topics stored in the bucket and takes over the prefix. An interrupted restore can be run again. */
export async function restore(ports: TopicPorts, request: RestoreRequest): Promise<RestoreReport> {
  const place = checkLocation(ports, request.from)
  const found = await ports.prefix.look()
  const { noted, damaged } = found === undefined ? { noted: [], damaged: [] } : await readNotes(found.bucket)
  if (found === undefined || noted.length + damaged.length === 0) {
    throw new RestoreRefusedError(
      `${place} has no topics. Start the brokers with the gregor.tier.bucket and gregor.tier.prefix of the lost cluster.`
    )
  }
  const { bucket, marker } = found
  const wanted = request.topics.length === 0 ? noted : [...new Set(request.topics.map((name) => find(noted, name)))]
  const formerCluster = marker.owner === ports.controller.image.clusterId ? null : marker.owner
  const heartbeat = formerCluster === null ? undefined : await readHeartbeat(bucket)
  if (formerCluster !== null && !request.dryRun) {
    if (heartbeat !== undefined && !request.force && (await isAlive(ports, bucket, heartbeat))) {
      throw new RestoreRefusedError(
        `The cluster ${formerCluster} is still running and uses ${place}. Stop it first. If you force the restore, that cluster loses the bucket and all records that exist only in the bucket.`
      )
    }
    await ports.prefix.takeOver()
  }
  const topics = request.topics.length === 0 ? damaged : []
  const live = new Map(
    noted.filter(({ note }) => note.deletedMs === undefined).map(({ topicId, note }) => [topicId, note])
  )
  const source = { bucket, reports: new TailReports(bucket, live) }
  for (const one of wanted) topics.push(await restoreTopic(ports, one, { ...request, ...source }))
  topics.sort((left, right) => (left.name < right.name ? -1 : Number(left.name > right.name)))
  return {
    formerCluster,
    lastSeenMs: heartbeat?.writtenMs ?? null,
    topics,
    otherTopics: heartbeat?.otherTopics ?? null
  }
}

/** Returns the URL of the cluster's prefix. */
function checkLocation({ config: { values } }: TopicPorts, from: string): string {
  const [name, ...directories] = from.replace(/^s3:\/\//, '').split('/')
  const [directory, own] = [directoryOf(directories.join('/')), directoryOf(values['gregor.tier.prefix'])]
  const place = `s3://${values['gregor.tier.bucket']}/${own}`.slice(0, -1)
  if (name === values['gregor.tier.bucket'] && (directory === '' || directory === own)) return place
  throw new RestoreRefusedError(
    `This cluster uses ${place}. A restore does not copy records between locations. To restore from ${from}, start all nodes with that gregor.tier.bucket and gregor.tier.prefix.`
  )
}

/** If several topics have the same name, the most recent one comes first. */
async function readNotes(bucket: Bucket): Promise<{ readonly noted: Noted[]; readonly damaged: RecoveredTopic[] }> {
  const noted: Noted[] = []
  const damaged: RecoveredTopic[] = []
  for (const topicId of await notedTopics(bucket)) {
    try {
      const note = await readNote(bucket, topicId)
      if (note !== undefined) noted.push({ topicId, note })
    } catch (error) {
      damaged.push(failure({ name: topicId, topicId }, error))
    }
  }
  const endOf = ({ note }: Noted): number => note.deletedMs ?? Number.MAX_SAFE_INTEGER
  noted.sort((left, right) => endOf(right) - endOf(left) || right.note.writtenMs - left.note.writtenMs)
  return { noted, damaged }
}

function find(noted: readonly Noted[], name: string): Noted {
  const found = noted.find(({ topicId, note }) => note.name === name || topicId === name)
  if (found !== undefined) return found
  throw new RestoreRefusedError(
    `The bucket has no topic ${name}. To list the topics in the bucket, do a dry run without topic names.`
  )
}

async function isAlive(
  { clock, scheduler }: TopicPorts,
  bucket: Bucket,
  heartbeat: ClusterHeartbeat
): Promise<boolean> {
  if (clock.wallMs() - heartbeat.writtenMs > LONG_SILENT_MS) return false
  const untilMs = clock.monotonicMs() + Math.min(2 * heartbeat.everyMs + FAILOVER_MS, LONG_SILENT_MS)
  while (clock.monotonicMs() < untilMs) {
    await pause(scheduler, POLL_INTERVAL_MS)
    if ((await readHeartbeat(bucket))?.writtenMs !== heartbeat.writtenMs) return true
  }
  return false
}

async function restoreTopic(
  ports: TopicPorts,
  { topicId, note }: Noted,
  request: RestoreRequest & RecoverySource
): Promise<RecoveredTopic> {
  const { image, client } = ports.controller
  const { deletedMs, writtenMs: _, ...manifest } = note
  const topic = { name: note.name, topicId, partitions: [], remarks: [] }
  if (image.topics.has(topicId)) return { ...topic, outcome: 'exists' }
  const leftover = image.leftovers.get(topicId)
  if (request.topics.length === 0 && (deletedMs !== undefined || leftover !== undefined)) {
    // Register the topic as deleted. Otherwise its objects would stay in the bucket forever.
    const rejection = request.dryRun ? undefined : await client.changeTier({ kind: 'keep', topicId, manifest })
    if (rejection === undefined) return { ...topic, outcome: 'deleted' }
    return { ...topic, outcome: 'failed', remarks: [`${rejection}.`] }
  }
  const kept = leftover?.state === 'kept' ? leftover : undefined
  return recoverTopic(ports, { topicId, manifest, kept }, request).catch((error: unknown) => failure(topic, error))
}

/** Damaged data affects only one topic, but a bucket failure aborts the entire restore. */
function failure({ name, topicId }: Pick<RecoveredTopic, 'name' | 'topicId'>, error: unknown): RecoveredTopic {
  if (!(error instanceof DamagedObjectError)) throw error
  return { name, topicId, outcome: 'failed', remarks: [`In the bucket, ${error.message}.`], partitions: [] }
}
