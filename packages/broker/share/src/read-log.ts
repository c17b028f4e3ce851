import { NO_EPOCH, Offset } from '@gregor/base'
import type { SharePartitionKey } from '@gregor/coordinator'
import type { FetchOutcome, FetchMemory } from '@gregor/replication'
import type { SharePorts } from './ports.ts'

export interface LogRead {
  readonly fetchOffset: number
  /** The first batch may exceed this limit. */
  readonly maxBytes: number
  readonly readCommitted: boolean
  readonly waitsForTier?: boolean
  readonly room?: FetchMemory | undefined
}

export function readLog(
  replicas: SharePorts['replicas'],
  { topicId, partition }: SharePartitionKey,
  { fetchOffset, maxBytes, ...more }: LogRead
): Promise<FetchOutcome> {
  const epochs = { currentLeaderEpoch: NO_EPOCH, lastFetchedEpoch: NO_EPOCH }
  const entries = [{ topicId, partition, fetchOffset: Offset(fetchOffset), maxBytes, ...epochs }]
  return new Promise((resolve) => {
    replicas.fetch({ maxWaitMs: 0, minBytes: 0, maxBytes, entries, checkCrc: true, ...more }, ([outcome]) =>
      resolve(outcome!)
    )
  })
}
