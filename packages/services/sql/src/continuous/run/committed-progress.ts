import {
  checked,
  type ClientContext,
  fetchCommitted,
  type FetchPosition,
  retry,
  selectPartitions,
  unlessCode
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import type { QueryConfig } from '../query-config.ts'

export interface CommittedProgress {
  /** The next offset to read. A partition is missing if the query has never committed, or if its offset has expired. */
  readonly offsets: readonly FetchPosition[]
  /** Null if the query has no event time or has not seen a record yet. */
  readonly watermarkMs: number | null
}

/** Reads a query's committed progress. For a paused query, this matches exactly what its output topic contains. */
export async function committedProgress(
  context: ClientContext,
  { groupId, config }: { readonly groupId: string; readonly config: Pick<QueryConfig, 'starts'> }
): Promise<CommittedProgress> {
  const { cluster, pause } = context
  const offsets = await retry(context, async () => {
    const lists = [...new Set(config.starts.map(({ topic }) => topic))].map(async (topic) => {
      const metadata = await unlessCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, cluster.topic(topic))
      return metadata === undefined ? [] : selectPartitions(topic, metadata)
    })
    const partitions = (await Promise.all(lists)).flat()
    const found = await fetchCommitted(await cluster.coordinator(groupId, pause), groupId, { partitions })
    checked(found.errorCode, `cannot read the offsets of group ${groupId}`)
    return found.offsets
  })
  const metadata = offsets.find((offset) => offset.metadata?.startsWith('{"watermarkMs"'))?.metadata
  return {
    offsets: offsets.map(({ topic, partition, offset }) => ({ topic, partition, offset })),
    watermarkMs: metadata === undefined ? null : (JSON.parse(metadata) as CommittedProgress).watermarkMs
  }
}
