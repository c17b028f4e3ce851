import type { QueryStatus, UpstreamProgress } from './calls.ts'
import type { QueryConfig } from './query-config.ts'

/** A query that is up to date can still appear this far behind, because fetches and reports are periodic. */
const SECONDS_BEHIND_MAX = 2

/**
 * Returns the progress of the query that writes `topic`. If that query has no event time, the watermarks of its inputs
 * are used.
 */
export function upstreamProgress(
  topic: string,
  queries: readonly QueryStatus[],
  seen: readonly string[] = []
): UpstreamProgress | null {
  const query = queries.find(({ name }) => name === topic)
  if (query === undefined || seen.includes(topic)) return null
  const { watermark, secondsBehind, catchingUp } = query.details
  const earlier = query.config.starts.flatMap(({ topic: input, role }) =>
    role === 'stream' ? (upstreamProgress(input, queries, [...seen, topic]) ?? []) : []
  )
  const isCurrent = query.state === 'running' && catchingUp === undefined && Number(secondsBehind) <= SECONDS_BEHIND_MAX
  const watermarks =
    typeof watermark === 'string' ? [Date.parse(watermark)] : earlier.flatMap(({ watermarkMs }) => watermarkMs ?? [])
  return {
    isCurrent: isCurrent && earlier.every((progress) => progress.isCurrent),
    watermarkMs: watermarks.length === 0 ? null : Math.min(...watermarks),
    mergesPartitions: mergesPartitions(query.config) || earlier.some((progress) => progress.mergesPartitions)
  }
}

function mergesPartitions({ starts, options, output }: QueryConfig): boolean {
  const streams = starts.filter(({ role }) => role === 'stream')
  const partitions = streams[0]?.offsets.length ?? 0
  const choosesPartitions = 'partitions' in options || 'key' in options || output.partitions < partitions
  return streams.length > 1 || (partitions > 1 && choosesPartitions)
}
