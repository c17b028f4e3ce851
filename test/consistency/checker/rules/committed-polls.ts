import type { Anomaly } from '../anomaly.ts'
import type { CommittedPoll } from '../history.ts'
import type { PartitionIndex } from '../partition-index.ts'

/**
 * Checks that a `read_committed` reader gets every committed record once, in order, and only below the last stable
 * offset. Markers and aborted records leave gaps, so each poll includes the offset range that it covered.
 */
export function checkCommittedPolls(
  { partition, final }: PartitionIndex,
  polls: readonly CommittedPoll[],
  finals: readonly CommittedPoll[]
): Anomaly[] {
  const found: Anomaly[] = []
  const committed = [...final.keys()].sort((left, right) => left - right)
  const positions = new Map<string, number>()
  for (const poll of [...polls, ...finals]) {
    if (poll.partition !== partition) continue
    const where = `partition ${partition}: ${poll.reader}`
    const expected = positions.get(poll.reader) ?? poll.from
    if (poll.from !== expected) {
      const kind = poll.from > expected ? 'poll-skip' : 'nonmonotonic-poll'
      found.push({ kind, message: `${where} continues at offset ${poll.from}, but was at ${expected}` })
    }
    found.push(...checkStable(where, poll), ...checkAscending(where, poll), ...checkComplete(where, poll, committed))
    positions.set(poll.reader, poll.next)
  }
  return found
}

function checkStable(where: string, { records, lastStableOffset, highWatermark }: CommittedPoll): Anomaly[] {
  const found: Anomaly[] = []
  const last = records.at(-1)
  if (last !== undefined && last.offset >= lastStableOffset) {
    const message = `${where} gets offset ${last.offset} with a last stable offset of ${lastStableOffset}`
    found.push({ kind: 'uncommitted-read', message })
  }
  if (lastStableOffset > highWatermark) {
    const message = `${where} receives the last stable offset ${lastStableOffset}, beyond the high watermark ${highWatermark}`
    found.push({ kind: 'uncommitted-read', message })
  }
  return found
}

function checkAscending(where: string, { from, records }: CommittedPoll): Anomaly[] {
  const found: Anomaly[] = []
  let before = from - 1
  for (const { offset } of records) {
    if (offset <= before)
      found.push({ kind: 'nonmonotonic-poll', message: `${where} gets offset ${offset} after ${before}` })
    before = offset
  }
  return found
}

/** Checks that a poll returned every committed record in the offset range that it covered. */
function checkComplete(where: string, { from, next, records }: CommittedPoll, committed: readonly number[]): Anomaly[] {
  const got = new Set(records.map(({ offset }) => offset))
  const missed: number[] = []
  for (let at = firstFrom(committed, from); at < committed.length && committed[at]! < next; at++) {
    if (!got.has(committed[at]!)) missed.push(committed[at]!)
  }
  if (missed.length === 0) return []
  const message = `${where} went from offset ${from} to ${next} without the committed offsets ${missed.join(', ')}`
  return [{ kind: 'poll-skip', message }]
}

/** Returns the index of the first offset that is at least `from`. */
function firstFrom(offsets: readonly number[], from: number): number {
  let low = 0
  let high = offsets.length
  while (low < high) {
    const middle = (low + high) >> 1
    if (offsets[middle]! < from) low = middle + 1
    else high = middle
  }
  return low
}
