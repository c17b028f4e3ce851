import { ErrorCode } from '@gregor/protocol'
import { ListOffsetsApi } from '@gregor/protocol/messages/list-offsets'
import type { BrokerRequests } from '../broker-requests.ts'

export interface OffsetsQuery {
  readonly version: number
  readonly timestamp: number
  readonly isolationLevel: number
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[]
}

const DEADLINE_MS = 5_000

/** Queries a leader for one offset per partition. If a partition returns an error, its offset is undefined. */
export async function offsetsOf(
  brokers: BrokerRequests,
  broker: number,
  { version, timestamp, isolationLevel, partitions }: OffsetsQuery
): Promise<(number | undefined)[]> {
  // A request may list each partition only once, but several groups may consume the same partition.
  const wanted = new Map<string, Set<number>>()
  for (const { topic, partition } of partitions) {
    wanted.set(topic, (wanted.get(topic) ?? new Set()).add(partition))
  }
  const request = {
    replicaId: -1,
    isolationLevel,
    timeoutMs: DEADLINE_MS,
    topics: Array.from(wanted, ([name, indexes]) => ({
      name,
      partitions: Array.from(indexes, (partitionIndex) => ({ partitionIndex, timestamp }))
    }))
  }
  const { topics } = await brokers.ask(broker, ListOffsetsApi, {
    version,
    request,
    deadlineMs: DEADLINE_MS
  })
  const offsets = new Map<string, number>()
  for (const { name, partitions: responses } of topics) {
    for (const { partitionIndex, errorCode, offset } of responses) {
      if (errorCode === ErrorCode.NONE) offsets.set(`${name} ${partitionIndex}`, offset)
    }
  }
  return partitions.map(({ topic, partition }) => offsets.get(`${topic} ${partition}`))
}
