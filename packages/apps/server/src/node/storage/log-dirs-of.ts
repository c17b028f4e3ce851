import type { BrokerId } from '@gregor/base'
import type { ReportedDir } from '@gregor/controller'
import { bytesToCopy, isTieredTopic, type MetadataImage, type TierOffsets } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { DescribeLogDirsApi } from '@gregor/protocol/messages/describe-log-dirs'
import { OffsetSpec } from '@gregor/replication'
import type { BrokerRequests } from '../broker-requests.ts'
import { offsetsOf } from '../coordinators/offsets-of.ts'

/** The first version that includes volume sizes. */
const VERSION = 4
/** The first version that can look up the earliest offset that is waiting to be uploaded. */
const OFFSETS_VERSION = 11
const DEADLINE_MS = 10_000

export async function logDirsOf(
  brokers: BrokerRequests,
  broker: BrokerId,
  image: MetadataImage
): Promise<readonly ReportedDir[]> {
  const { results } = await brokers.ask(broker, DescribeLogDirsApi, {
    version: VERSION,
    request: { topics: null },
    deadlineMs: DEADLINE_MS
  })
  const tiered = await tierOffsets(brokers, broker, image)
  const copyBytesOf = (name: string, bytes: number): number | undefined => {
    const offsets = tiered.get(name)
    return offsets && bytesToCopy(bytes, offsets)
  }
  const working = results.filter(({ errorCode }) => errorCode === ErrorCode.NONE)
  return working.map(({ totalBytes, usableBytes, usedBytes, topics }) => ({
    totalBytes,
    usableBytes,
    usedBytes,
    replicas: topics.flatMap(({ name: topic, partitions }) =>
      partitions
        .filter(({ isFutureKey }) => !isFutureKey)
        .map(({ partitionIndex: partition, partitionSize: bytes }) => ({
          topic,
          partition,
          bytes,
          copyBytes: copyBytesOf(`${topic}-${partition}`, bytes)
        }))
    )
  }))
}

async function tierOffsets(
  brokers: BrokerRequests,
  broker: BrokerId,
  image: MetadataImage
): Promise<Map<string, TierOffsets>> {
  const partitions = [...image.partitionsOf(broker)].filter(
    ({ leader, topic }) => leader === broker && isTieredTopic(image, topic)
  )
  if (partitions.length === 0) return new Map()
  const ask = (timestamp: number): Promise<(number | undefined)[]> =>
    offsetsOf(brokers, broker, { version: OFFSETS_VERSION, timestamp, isolationLevel: 0, partitions })
  const [starts, tierEnds, ends] = await Promise.all([
    ask(OffsetSpec.earliestLocal),
    ask(OffsetSpec.earliestPendingUpload),
    ask(OffsetSpec.latest)
  ])
  return new Map(
    partitions.map(({ topic, partition }, at) => [
      `${topic}-${partition}`,
      { localStart: starts[at], tierEnd: tierEnds[at], end: ends[at] }
    ])
  )
}
