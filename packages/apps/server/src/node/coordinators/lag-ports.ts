import { BrokerId, ZERO_TOPIC_ID } from '@gregor/base'
import type { LagPorts } from '@gregor/coordinator'
import type { LogConfig } from '@gregor/log'
import type { MetadataImage } from '@gregor/metadata'
import { batchesOf, createAbortedFilter, ErrorCode, firstTimestampFrom, isControl } from '@gregor/protocol'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { OffsetSpec } from '@gregor/replication'
import type { BrokerRequests } from '../broker-requests.ts'
import { offsetsOf } from './offsets-of.ts'

/** The newest API versions that still identify topics by name in all the fields used here. */
const LIST_OFFSETS_VERSION = 7
const FETCH_VERSION = 12
const READ_UNCOMMITTED = 0
const READ_COMMITTED = 1
const DEADLINE_MS = 5_000
/** The sizes of successive reads. Markers and aborted batches may precede the first record. */
const READ_BYTES = [1, 16 << 10, 256 << 10, ...Array<number>(16).fill(1 << 20)]

export function lagPorts(
  image: MetadataImage,
  brokers: BrokerRequests,
  settingsOf: (topic: string) => LogConfig
): LagPorts {
  const offsetsAt =
    (timestamp: number, isolationLevel: number): LagPorts['ends'] =>
    (broker, partitions) =>
      offsetsOf(brokers, broker, { version: LIST_OFFSETS_VERSION, timestamp, isolationLevel, partitions })
  const fetchAt = async (
    broker: number,
    { topic, partition, offset }: Parameters<LagPorts['timestampAt']>[1],
    maxBytes: number
  ) => {
    const request = {
      replicaId: -1,
      maxWaitMs: 0,
      minBytes: 1,
      maxBytes,
      isolationLevel: READ_COMMITTED,
      topics: [
        {
          topic,
          topicId: ZERO_TOPIC_ID,
          partitions: [{ partition, fetchOffset: offset, partitionMaxBytes: maxBytes }]
        }
      ]
    }
    const { responses } = await brokers.ask(broker, FetchApi, {
      version: FETCH_VERSION,
      request,
      deadlineMs: DEADLINE_MS
    })
    return responses[0]?.partitions[0]
  }
  const startsOf = offsetsAt(OffsetSpec.earliest, READ_UNCOMMITTED)
  return {
    leaderOf(name, index) {
      const leader = image.topicByName(name)?.partitions[index]?.leader
      return leader === undefined || leader < 0 ? undefined : leader
    },
    leaderEpochOf: (name, index) => image.topicByName(name)?.partitions[index]?.leaderEpoch,
    async keptEnds(broker, partitions) {
      const { offsets } = await brokers.askKeptEnds(BrokerId(broker), { partitions }, DEADLINE_MS)
      return offsets.map((offset) => (offset < 0 ? undefined : offset))
    },
    starts: startsOf,
    stableEnds: offsetsAt(OffsetSpec.latest, READ_COMMITTED),
    ends: offsetsAt(OffsetSpec.latest, READ_UNCOMMITTED),
    retentionMs(topic) {
      const { 'cleanup.policy': policy, 'retention.ms': retentionMs } = settingsOf(topic)
      return policy.includes('delete') && retentionMs >= 0 ? retentionMs : Infinity
    },
    async lookupsOf(broker, clients) {
      const response = await brokers.askOffsetLookups(BrokerId(broker), { clients }, DEADLINE_MS)
      return response.clients.map(({ lookups }) => lookups)
    },
    async timestampAt(broker, at, { withAborted } = { withAborted: false }) {
      let { offset } = at
      for (const maxBytes of READ_BYTES) {
        const found = await fetchAt(broker, { ...at, offset }, maxBytes)
        if (found?.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
          offset = Math.max(offset, (await startsOf(broker, [at]))[0] ?? 0)
          continue
        }
        if (found?.errorCode !== ErrorCode.NONE) return undefined
        const records = found.records ?? Buffer.alloc(0)
        const isAborted = createAbortedFilter(records, withAborted ? [] : (found.abortedTransactions ?? []))
        for (const batch of batchesOf(records)) {
          const isSkipped = isAborted(batch) || isControl(batch.attributes)
          const timestamp = isSkipped ? undefined : firstTimestampFrom(records, batch, offset)
          if (timestamp !== undefined) return timestamp < 0 ? undefined : timestamp
          offset = Math.max(offset, batch.lastOffset + 1)
        }
        if (offset >= found.lastStableOffset) return Infinity
      }
      return undefined
    }
  }
}
