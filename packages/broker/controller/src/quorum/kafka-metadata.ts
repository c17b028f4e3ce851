import type { BrokerId } from '@gregor/base'
import { decodeMetadataBatch, type QuorumMember } from '@gregor/metadata'
import type { KafkaRun } from '../core/from-kafka.ts'
import type { KafkaPosition } from '../core/quorum/bootstrap.ts'
import { chooseKafkaMetadata } from '../core/quorum/kafka-metadata.ts'
import type { QuorumClient } from './quorum-client.ts'

/** The data that `gregor migrate` left in a node's directories. */
export interface TakenOver {
  /** Describes this broker's last run as an Apache Kafka broker. Undefined if this node is not a broker. */
  readonly run: KafkaRun | undefined
  /** This node's copy of Kafka's metadata, as a batch of records. Set only if this node is a controller. */
  readonly metadata: (KafkaPosition & { read(): Promise<Uint8Array> }) | undefined
}

export type FirstMetadata =
  | { readonly type: 'none' }
  | { readonly type: 'wait'; readonly why: string }
  | { readonly type: 'imported'; readonly records: Uint8Array; readonly from: BrokerId }

/** Fetches the newest copy of Kafka's metadata from the initial voters. Throws if that copy contradicts local data. */
export async function fetchFirstMetadata(
  self: { readonly nodeId: BrokerId; readonly takenOver?: TakenOver | undefined },
  firstVoters: readonly QuorumMember[],
  client: Pick<QuorumClient, 'heard' | 'fetchKafkaMetadata'>
): Promise<FirstMetadata> {
  const { nodeId, takenOver } = self
  const choice = chooseKafkaMetadata({ nodeId, kafkaPosition: takenOver?.metadata }, firstVoters, client.heard)
  if (choice.type !== 'newest') return choice
  const from = choice.nodeId
  const records = from === nodeId ? await takenOver!.metadata!.read() : await client.fetchKafkaMetadata(from)
  if (records === undefined)
    return { type: 'wait', why: `node ${from} has the newest copy of the Kafka metadata, but has not sent it` }
  if (contradicts(records, nodeId, takenOver?.run)) {
    throw new Error(
      `the directories of this node do not match the newest Kafka metadata, which is on node ${from}. On one of the two nodes, the directories ` +
        'are a backup or belong to another cluster. Correct the Kafka directories, and run `gregor migrate` on that host again'
    )
  }
  return { type: 'imported', records, from }
}

/** Whether the metadata and this node's directories disagree about when this broker last ran Kafka. */
function contradicts(records: Uint8Array, nodeId: BrokerId, run: KafkaRun | undefined): boolean {
  if (run === undefined) return false
  return !decodeMetadataBatch(records).some(
    (record) =>
      record.type === 'registerBroker' &&
      record.registration.id === nodeId &&
      record.registration.incarnationId === run.incarnationId
  )
}
