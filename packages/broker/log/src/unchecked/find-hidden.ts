import { type Offset, TimestampMs } from '@gregor/base'
import { maxTimestampOf } from '@gregor/protocol'
import { localStartOf, type LogServices, type LogState } from '../log-state.ts'
import { findMaxTimestamp, findTimestamp, firstRecord } from '../read/find-timestamp.ts'
import type { TimestampedOffset } from '../types.ts'
import { checkPending } from './check-pending.ts'
import { checkStored } from './stored-batches.ts'
import { type Suspect, suspectsWithin } from './suspects.ts'

/** Like `findTimestamp`, but also finds a record that is newer than the header of its batch says. */
export async function findRealTimestamp(
  state: LogState,
  services: LogServices,
  wanted: { readonly timestampMs: TimestampMs; readonly upTo: Offset }
): Promise<TimestampedOffset | undefined> {
  const declared = await findTimestamp(state, services, wanted)
  const upTo = declared?.offset ?? wanted.upTo
  for (const range of await understatedBelow(state, services, upTo)) {
    if (range.largestMs < wanted.timestampMs) continue
    const isMatch = (ms: number, offset: number): boolean => ms >= wanted.timestampMs && offset >= state.logStartOffset
    for await (const batch of correctedBatches(state, services, range)) {
      const found = maxTimestampOf(batch) < wanted.timestampMs ? undefined : firstRecord(batch, 0, isMatch)
      if (found !== undefined) return found.offset < upTo ? found : declared
    }
  }
  return declared
}

/** Like `findMaxTimestamp`, but also considers the records that are newer than the headers of their batches say. */
export async function findRealMaxTimestamp(
  state: LogState,
  services: LogServices,
  upTo: Offset
): Promise<TimestampedOffset | undefined> {
  const ranges = await understatedBelow(state, services, upTo)
  const declared = await findMaxTimestamp(state, services, upTo)
  if (ranges.length === 0) return declared
  let largest: number = declared?.timestampMs ?? -1
  const note = (ms: number, offset: number): boolean => {
    if (offset >= state.logStartOffset && offset < upTo) largest = Math.max(largest, ms)
    return false
  }
  for (const range of ranges.toSorted((left, right) => right.largestMs - left.largestMs)) {
    if (range.largestMs <= largest) break
    for await (const batch of correctedBatches(state, services, range))
      if (maxTimestampOf(batch) > largest) firstRecord(batch, 0, note)
  }
  return largest < 0 ? undefined : findRealTimestamp(state, services, { timestampMs: TimestampMs(largest), upTo })
}

async function understatedBelow(state: LogState, services: LogServices, upTo: Offset): Promise<Suspect[]> {
  await checkPending(state, services, upTo)
  return suspectsWithin(state.suspects, localStartOf(state), upTo).filter(({ kind }) => kind === 'understated')
}

/** Yields the valid batches of a range, each with its real largest timestamp in the header. */
async function* correctedBatches(state: LogState, services: LogServices, range: Suspect): AsyncGenerator<Buffer> {
  for (let offset = range.from; offset < range.to;) {
    const read = await checkStored(state, services, { from: offset, to: range.to })
    if (read === undefined) return
    for (const { corrected } of read.batches) if (corrected.ok) yield corrected.value
    offset = read.nextOffset
  }
}
