import type { Session } from '@gregor/admin'
import { createTopic } from '@gregor/admin/topics'
import { fetchAt, FetchedRecords, listOffsets, Producer, requireOffsets } from '@gregor/client'
import type { HttpNode } from '@gregor/http'
import { compressionOf, type KafkaRecord } from '@gregor/protocol'
import { asBroker } from '../as-broker.ts'
import { MOVES_BYTES_MAX } from './moves.ts'

/** The topic that stores previous offsets, so that any broker can undo a change after a restart. Created lazily. */
const place = { topic: '__gregor_undo', partition: 0 }
const KEPT_MS = 24 * 3_600_000
const REPLICAS_MAX = 3
const config = {
  'cleanup.policy': 'delete',
  'compression.type': 'producer',
  'retention.ms': String(KEPT_MS),
  'retention.bytes': '-1',
  'max.message.bytes': String(2 * MOVES_BYTES_MAX),
  // Offsets are often reset while brokers are down, so require only one in-sync replica.
  'min.insync.replicas': '1'
}

/** Resolves when all in-sync replicas have the record. */
export function appendUndo(node: HttpNode, key: string, value: string): Promise<void> {
  return asBroker(node, async (session) => {
    if (!exists(node)) await create(node, session)
    const record = { ...place, key: Buffer.from(key), value: Buffer.from(value), timestamp: node.clock.wallMs() }
    const result = (await new Producer(session).send([record]))[0]!
    if ('error' in result) throw result.error
  })
}

/** Visits the records from the past day, oldest first. */
export async function readUndo(node: HttpNode, visit: (record: KafkaRecord) => void): Promise<void> {
  if (!exists(node)) return
  await asBroker(node, async (session) => {
    const [start] = requireOffsets([place], await listOffsets(session.cluster, [place], node.clock.wallMs() - KEPT_MS))
    for (let { offset } = start!; offset >= 0;) {
      const fetched = await fetchAt(session.cluster, { ...place, offset }, { bytesMax: 256 << 10 })
      for (const record of uncompressed(fetched.records)) visit(record)
      if (fetched.nextOffset === offset || fetched.nextOffset >= fetched.highWatermark) return
      offset = fetched.nextOffset
    }
  })
}

/** Drops compressed batches, which could be slow to decompress. Gregor itself never writes them to this topic. */
function uncompressed({ bytes, batches, fromOffset }: FetchedRecords): FetchedRecords {
  const plain = batches.filter(({ attributes }) => compressionOf(attributes) === 0)
  return new FetchedRecords(bytes, plain, fromOffset)
}

const exists = (node: HttpNode): boolean => node.metadata.image.topicByName(place.topic) !== undefined

async function create(node: HttpNode, session: Session): Promise<void> {
  const replicationFactor = Math.min(REPLICAS_MAX, (await session.cluster.brokers()).size)
  try {
    await createTopic.run(session, { topic: place.topic, partitions: 1, replicationFactor, config })
  } catch (error) {
    // A concurrent request may have created the topic.
    if (!exists(node)) throw error
  }
}
