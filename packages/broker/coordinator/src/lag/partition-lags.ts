import type { CommittedPosition, GroupPosition, LagPorts } from './ports.ts'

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
  let logStarts = starts.length > 0 ? starts : undefined
  /** The lag of a position with no committed record after it. Offsets that were deleted unread still count. */
  async function leftOver(
    position: CommittedPosition & GroupPosition,
    index: number,
    records: number
  ): Promise<number> {
    // A share group may receive aborted records.
    const isShare = position.doneCount !== undefined
    if (isShare && (await ports.timestampAt(leader, position, { withAborted: true })) !== Infinity) return records
    logStarts ??= await ports.starts(leader, positions)
    return Math.min(records, Math.max(0, (logStarts[index] ?? Infinity) - position.offset))
  }
  const lagAt = async (position: GroupPosition, index: number): Promise<PartitionLag> => {
    const [{ offset, doneCount = 0 }, end] = [position, stableEnds[index]]
    if (end === undefined) return {}
    if (offset === undefined || offset > (ends[index] ?? end))
      return starts[index] === end ? { records: 0, seconds: 0 } : {}
    const records = Math.max(0, end - offset - doneCount)
    if (records === 0) return { records, seconds: 0 }
    const timestamp = await ports.timestampAt(leader, { ...position, offset })
    if (timestamp === Infinity) return { records: await leftOver({ ...position, offset }, index, records), seconds: 0 }
    return { records, seconds: timestamp === undefined ? undefined : Math.max(0, (nowMs() - timestamp) / 1000) }
  }
  const lags: PartitionLag[] = []
  for (const [index, position] of positions.entries()) lags.push(await lagAt(position, index))
  return lags
}
