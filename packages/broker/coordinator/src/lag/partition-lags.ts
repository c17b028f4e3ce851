import type { GroupPosition, LagPorts } from './ports.ts'

/** A field is undefined if its value is unknown. */
export interface PartitionLag {
  readonly records?: number
  readonly seconds?: number | undefined
}

/** Returns the lag at each position, in the same order. Rejects if the leader is unreachable. */
export async function lagsAt(
  ports: LagPorts,
  leader: number,
  positions: readonly GroupPosition[],
  nowMs: () => number
): Promise<PartitionLag[]> {
  const stableEnds = await ports.stableEnds(leader, positions)
  const isInLog = ({ offset = Infinity }: GroupPosition, index: number) => offset <= (stableEnds[index] ?? Infinity)
  // The log start offsets and high watermarks are needed only if a position has no offset or is beyond the last stable
  // offset.
  const [starts, ends] = positions.every(isInLog)
    ? [[], []]
    : await Promise.all([ports.starts(leader, positions), ports.ends(leader, positions)])
  const lagAt = async (position: GroupPosition, index: number): Promise<PartitionLag> => {
    const [{ offset, doneCount = 0 }, end] = [position, stableEnds[index]]
    if (end === undefined) return {}
    if (offset === undefined || offset > (ends[index] ?? end))
      return starts[index] === end ? { records: 0, seconds: 0 } : {}
    const records = Math.max(0, end - offset - doneCount)
    const timestamp = records === 0 ? Infinity : await ports.timestampAt(leader, { ...position, offset })
    return { records, seconds: timestamp === undefined ? undefined : Math.max(0, (nowMs() - timestamp) / 1000) }
  }
  const lags: PartitionLag[] = []
  for (const [index, position] of positions.entries()) lags.push(await lagAt(position, index))
  return lags
}
