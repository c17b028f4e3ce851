import type { Offset } from '@gregor/base'
import { mayBeDamage } from '../errors.ts'
import type { IndexFile } from '../index/index-file.ts'
import { abortedFrom, hasInvalidEntry, readAborted } from '../index/transaction-index.ts'
import { type LogServices, type LogState, segmentIndexOf } from '../log-state.ts'
import type { Segment } from '../segment/segment.ts'
import type { AbortedTransaction } from '../types.ts'
import { rebuildTransactionIndex } from './load-producers.ts'

/**
 * Returns the aborted transactions that overlap the range from `from` to `to`. A transaction's range includes its end
 * marker. Returns undefined if a required index is not in memory. `to` must not exceed the last stable offset.
 */
export function cachedAborted(state: LogState, from: Offset, to: Offset): AbortedTransaction[] | undefined {
  const found: AbortedTransaction[] = []
  for (let number = segmentIndexOf(state, from); number < state.segments.length; number++) {
    const { transactionIndex } = state.segments[number]!
    if (transactionIndex.loaded === undefined) return undefined
    if (transactionIndex.count > 0 && collect(transactionIndex, { from, to, found })) break
  }
  return found
}

/** Like `cachedAborted`, but loads missing indexes one at a time. The caller must retry if the files changed. */
export async function abortedBetween(
  state: LogState,
  services: LogServices,
  from: Offset,
  to: Offset
): Promise<AbortedTransaction[]> {
  const found: AbortedTransaction[] = []
  for (const segment of state.segments.slice(segmentIndexOf(state, from))) {
    const { transactionIndex } = segment
    // This index may have been evicted while other indexes were loaded.
    while (transactionIndex.loaded === undefined) await loadTransactionIndex(state, services, segment)
    if (transactionIndex.count > 0 && collect(transactionIndex, { from, to, found })) break
  }
  return found
}

/** Like `abortedBetween`, but faster because it returns raw index entries. Some entries may be outside the range. */
export async function abortedEntries(
  state: LogState,
  services: LogServices,
  from: Offset,
  to: Offset
): Promise<Uint8Array<ArrayBuffer>> {
  const parts: Uint8Array[] = []
  for (const segment of state.segments.slice(segmentIndexOf(state, from))) {
    const { transactionIndex } = segment
    while (transactionIndex.loaded === undefined) await loadTransactionIndex(state, services, segment)
    const { loaded, pending } = transactionIndex
    parts.push(loaded.bytes, pending.bytes)
    const last = pending.at(-1) ?? loaded.at(-1)
    if (last !== undefined && readAborted(last.buffer, last.at).lastStableOffset >= to) break
  }
  const entries = new Uint8Array(parts.reduce((bytes, part) => bytes + part.length, 0))
  let at = 0
  for (const part of parts) {
    entries.set(part, at)
    at += part.length
  }
  return entries
}

/** Returns true if the search can stop because no later index can contain a match. */
function collect(
  index: IndexFile,
  { from, to, found }: { readonly from: Offset; readonly to: Offset; readonly found: AbortedTransaction[] }
): boolean {
  for (const aborted of abortedFrom(index, from)) {
    if (aborted.firstOffset < to) found.push(aborted)
    // All transactions that started before `to` had already ended when this one was aborted.
    if (aborted.lastStableOffset >= to) return true
  }
  return false
}

/** Loads the transaction index of a segment, or rebuilds it in memory if it is missing or invalid. */
export async function loadTransactionIndex(state: LogState, services: LogServices, segment: Segment): Promise<void> {
  const { transactionIndex, baseOffset } = segment
  try {
    const isNew = await transactionIndex.load(services.files)
    if (isNew && hasInvalidEntry(transactionIndex.loaded!, baseOffset))
      await rebuildTransactionIndex(state, services, segment)
  } catch (error) {
    if (!mayBeDamage(error)) throw error
    await rebuildTransactionIndex(state, services, segment)
  }
  services.indexMemory.touch(transactionIndex)
}
