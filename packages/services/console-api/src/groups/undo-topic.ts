import { FetchedRecords } from '@gregor/client'
import type { HttpNode, HttpRequest } from '@gregor/http'
import { compressionOf, type KafkaRecord } from '@gregor/protocol'
import { InternalTopic } from '@gregor/runtime'
import { MOVES_BYTES_MAX } from './moves.ts'

const KEPT_MS = 24 * 3_600_000
const REPLICAS_MAX = 3
const configs = {
  'cleanup.policy': 'delete',
  'compression.type': 'producer',
  'retention.ms': String(KEPT_MS),
  'retention.bytes': '-1',
  'max.message.bytes': String(2 * MOVES_BYTES_MAX),
  // Offsets are often reset while brokers are down, so require only one in-sync replica.
  'min.insync.replicas': '1'
}

/** The topic that stores previous offsets, so that any broker can undo a change after a restart. */
const undoTopic = (node: HttpNode) => new InternalTopic(node, { name: '__gregor_undo', configs })

export async function appendUndo(node: HttpNode, key: string, value: string): Promise<void> {
  const topic = undoTopic(node)
  const live = [...node.metadata.image.brokers.values()].filter(({ fenced }) => !fenced)
  if (!topic.exists) await topic.create(Math.min(REPLICAS_MAX, live.length))
  await topic.append([{ key: Buffer.from(key), value: Buffer.from(value) }])
}

/** Visits the records from the past day, oldest first. */
export function readUndo({ node, signal }: HttpRequest, visit: (record: KafkaRecord) => void): Promise<void> {
  const visitUncompressed = ({ bytes, batches, fromOffset }: FetchedRecords): void => {
    // Compressed batches could be slow to decompress. Gregor itself never writes them to this topic.
    const plain = batches.filter(({ attributes }) => compressionOf(attributes) === 0)
    for (const record of new FetchedRecords(bytes, plain, fromOffset)) visit(record)
  }
  const sinceMs = node.clock.wallMs() - KEPT_MS
  return undoTopic(node).replay(visitUncompressed, { sinceMs, readCommitted: false, signal })
}
