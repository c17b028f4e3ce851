import { ZERO_TOPIC_ID } from '@gregor/base'
import type { LagPorts } from '@gregor/coordinator'
import type { LogConfig } from '@gregor/log'
import type { MetadataImage } from '@gregor/metadata'
import { baseTimestampOf, batchesOf, ErrorCode } from '@gregor/protocol'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { OffsetSpec } from '@gregor/replication'
import type { BrokerRequests } from './broker-requests.ts'
import { offsetsOf } from './offsets-of.ts'

/** The newest API versions that still identify topics by name in all the fields used here. */
const LIST_OFFSETS_VERSION = 7
const FETCH_VERSION = 12
const READ_UNCOMMITTED = 0
const READ_COMMITTED = 1
const DEADLINE_MS = 5_000

export function lagPorts(
  image: MetadataImage,
  brokers: BrokerRequests,
  settingsOf: (topic: string) => LogConfig
): LagPorts {
  const offsetsAt =
    (timestamp: number, isolationLevel: number): LagPorts['ends'] =>
    (broker, partitions) =>
      offsetsOf(brokers, broker, { version: LIST_OFFSETS_VERSION, timestamp, isolationLevel, partitions })
  const fetchAt = async (broker: number, { topic, partition, offset }: Parameters<LagPorts['timestampAt']>[1]) => {
    const request = {
      replicaId: -1,
      maxWaitMs: 0,
      minBytes: 1,
      maxBytes: 1,
      isolationLevel: READ_COMMITTED,
      topics: [
        {
          topic,
          topicId: ZERO_TOPIC_ID,
          partitions: [{ partition, fetchOffset: offset, partitionMaxBytes: 1 }]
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
    stableEnds: offsetsAt(OffsetSpec.latest, READ_COMMITTED),
    ends: offsetsAt(OffsetSpec.latest, READ_UNCOMMITTED),
    retentionMs(topic) {
      const { 'cleanup.policy': policy, 'retention.ms': retentionMs } = settingsOf(topic)
      return policy.includes('delete') && retentionMs >= 0 ? retentionMs : Infinity
    },
    async timestampAt(broker, at) {
      let found = await fetchAt(broker, at)
      if (found?.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
        const [offset] = await startsOf(broker, [at])
        if (offset !== undefined && offset > at.offset) found = await fetchAt(broker, { ...at, offset })
      }
      const records = found?.records ?? Buffer.alloc(0)
      for (const { position } of batchesOf(records)) return baseTimestampOf(records, position)
      return undefined
    }
  }
}
