import type { Session } from '@gregor/admin'
import {
  alterShareOffsets,
  commitOffsets,
  committedOffsets,
  deleteCommittedOffsets,
  deleteGroup,
  shareOffsets,
  startsIn
} from '@gregor/admin/groups'
import { type Connection, endOffsets, retry, type TopicPartition, unlessCode } from '@gregor/client'
import { HttpError, type HttpRequest } from '@gregor/http'
import { groupIdOf } from '@gregor/jobs'
import { ErrorCode } from '@gregor/protocol'
import { asBroker } from '@gregor/runtime'
import { pluginOf } from '../../config/index.ts'
import type { KafkaOffset, OffsetFields, SourceOffset } from '../../kit/index.ts'
import { inTime } from '../state-topic.ts'
import type { Connector } from '../stored-connectors.ts'
import type { OffsetStore } from './ports.ts'

/** A sink's offsets are those of its consumer group or share group. */
export function sinkOffsets(request: HttpRequest, connector: Connector): OffsetStore {
  const group = groupIdOf(connector)
  const isQueue = pluginOf(connector.connector.class)?.isQueue === true
  const atCoordinator = <Value>(work: (coordinator: Connection) => Promise<Value>): Promise<Value> =>
    askCluster(request, (session) =>
      retry(session, async () => work(await session.cluster.coordinator(group, session.pause)))
    )
  return {
    async read() {
      const offsets = await atCoordinator(async (at) =>
        isQueue ? startsIn(await shareOffsets(at, group)) : committedOffsets(at, group)
      )
      return offsets.map(({ topic, partition, offset }) => ({
        partition: { kafka_partition: partition, kafka_topic: topic },
        offset: { kafka_offset: offset }
      }))
    },
    async alter(given) {
      const changes = given.map((one) => changeOf(request, one))
      const set = changes.flatMap(({ offset, ...place }) => (offset === null ? [] : [{ ...place, offset }]))
      const removed = changes.filter(({ offset }) => offset === null)
      if (isQueue && removed.length > 0) {
        throw new HttpError(
          400,
          'In a share group, the offset of a single partition cannot be removed. Set the offset to a number, or reset all offsets.'
        )
      }
      if (isQueue) await checkEnds(request, set)
      if (set.length > 0) await atCoordinator((at) => (isQueue ? alterShareOffsets : commitOffsets)(at, group, set))
      if (removed.length > 0)
        await unlessCode(
          ErrorCode.GROUP_ID_NOT_FOUND,
          atCoordinator((at) => deleteCommittedOffsets(at, group, removed))
        )
    },
    async reset() {
      await unlessCode(
        ErrorCode.GROUP_ID_NOT_FOUND,
        askCluster(request, (session) => deleteGroup.run(session, { group }))
      )
    }
  }
}

/** The routes have already checked the caller's permission for the connector, which also covers its group. */
export const askCluster = <Value>(request: HttpRequest, work: (session: Session) => Promise<Value>): Promise<Value> =>
  inTime(request, asBroker(request.node, work, { clientId: 'connect', signal: request.signal }))

/**
 * Rejects an offset beyond the end of its partition. Other sinks stop at such an offset, but a share group would skip
 * the records up to it.
 */
async function checkEnds(request: HttpRequest, offsets: readonly KafkaOffset[]): Promise<void> {
  const ends = await askCluster(request, (session) => retry(session, () => endOffsets(session.cluster, offsets)))
  const beyond = ends.find((end, at) => offsets[at]!.offset > end.offset)
  if (beyond === undefined) return
  const { topic, partition, offset } = beyond
  throw new HttpError(
    400,
    `Partition ${partition} of topic ${topic} ends at offset ${offset}. Choose that offset or a lower one.`
  )
}

function changeOf({ node }: HttpRequest, given: SourceOffset): TopicPartition & { readonly offset: number | null } {
  const topic = given.partition['kafka_topic']
  if (typeof topic !== 'string')
    throw new HttpError(400, "The partition of a sink's offset must contain kafka_topic and kafka_partition.")
  const partition = countIn(given.partition, 'kafka_partition')
  if (partition >= (node.metadata.image.topicByName(topic)?.partitions.length ?? 0)) {
    throw new HttpError(400, `Partition ${partition} of topic ${topic} does not exist.`)
  }
  return { topic, partition, offset: given.offset && countIn(given.offset, 'kafka_offset') }
}

function countIn(fields: OffsetFields, name: string): number {
  const text = String(fields[name])
  if (/^\d{1,15}$/.test(text)) return Number(text)
  throw new HttpError(400, `A sink's offset needs ${name}, which must be a non-negative integer.`)
}
