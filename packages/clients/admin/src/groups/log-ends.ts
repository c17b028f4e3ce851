import {
  atLeaders,
  type Cluster,
  listOffsets,
  logPlace,
  type OffsetResponse,
  partitionText,
  type TopicPartition
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'

/** An offset is null if the leader did not report it. */
interface LogEnd {
  readonly logStartOffset: number | null
  readonly stableOffset: number | null
  readonly endOffset: number | null
  readonly errorCode: number
}

/** The start and end of each partition, keyed by `partitionText`. */
export type LogEnds = ReadonlyMap<string, LogEnd>

/**
 * Sends three requests to each leader (two without `withStart`), even if `partitions` contains duplicates. Skips leaders
 * that do not respond.
 */
export async function logEnds(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  { withStart = true } = {}
): Promise<LogEnds> {
  const ends = new Map<string, LogEnd>()
  const distinct = new Map(partitions.map((partition) => [partitionText(partition), partition]))
  await atLeaders(cluster, [...distinct.values()], async (_, led) => {
    const earliest = withStart ? await listOffsets(cluster, led, logPlace.earliest) : undefined
    // The order of these two requests matters. If a record arrives between them, it must not be mistaken for an open
    // transaction.
    const latest = await listOffsets(cluster, led, logPlace.latest)
    const stable = await listOffsets(cluster, led, logPlace.latest, { readCommitted: true })
    for (const [name, response] of latest) {
      const [end, stableOffset] = [offsetIn(response), offsetIn(stable.get(name))]
      ends.set(name, {
        logStartOffset: offsetIn(earliest?.get(name)),
        stableOffset,
        endOffset: end === null ? null : Math.max(end, stableOffset ?? 0),
        errorCode: stable.get(name)?.errorCode ?? ErrorCode.LEADER_NOT_AVAILABLE
      })
    }
  })
  return ends
}

const offsetIn = (response: OffsetResponse | undefined): number | null =>
  response?.errorCode === ErrorCode.NONE ? response.offset : null
