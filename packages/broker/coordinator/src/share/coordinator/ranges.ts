import { DeliveryState, type StateBatch } from '../share-states.ts'

/** Sorted, disjoint batches as (first offset, last offset, rank) triples. Objects would triple the memory usage. */
export type Ranges = readonly number[]

const WIDTH = 3

/**
 * If the number of ranges exceeds this limit, adjacent completed ranges are merged. Their delivery states and delivery
 * counts no longer matter.
 */
const EXACT_RANGES_MAX = 1000

const STATE_BITS = 3
const COUNT_BITS = 15
const ARCHIVING = 1 << (COUNT_BITS + STATE_BITS)
const DONE = 2 * ARCHIVING

const stages: ReadonlyMap<number, number> = new Map([
  [DeliveryState.available, 0],
  [DeliveryState.archiving, ARCHIVING],
  [DeliveryState.acknowledged, DONE],
  [DeliveryState.archived, DONE]
])

/** Ranks a record by its delivery progress. Ranks only increase, so merges are idempotent and order-independent. */
const rankOf = ({ deliveryState, deliveryCount }: StateBatch): number =>
  stages.get(deliveryState)! | (deliveryCount << STATE_BITS) | deliveryState

export const countOf = (ranges: Ranges): number => ranges.length / WIDTH

export function isValidBatch({ firstOffset, lastOffset, deliveryState, deliveryCount }: StateBatch): boolean {
  return firstOffset >= 0 && firstOffset <= lastOffset && stages.has(deliveryState) && deliveryCount >= 0
}

export function isDoneAt(ranges: Ranges, offset: number): boolean {
  let [low, high] = [0, countOf(ranges)]
  while (low < high) {
    const middle = (low + high) >> 1
    if (ranges[middle * WIDTH + 1]! < offset) low = middle + 1
    else high = middle
  }
  return rankAt(ranges, low * WIDTH, offset) >= DONE
}

/** Converts batches to ranges. The batches may be in any order and may overlap. */
export function toRanges(batches: readonly StateBatch[]): Ranges {
  let run: number[] = []
  const runs = [run]
  let end = -1
  for (const batch of batches) {
    if (batch.firstOffset <= end) runs.push((run = []))
    extend(run, batch.firstOffset, batch.lastOffset, rankOf(batch))
    end = batch.lastOffset
  }
  return overlayAll(runs)
}

/** The offset after the last range, or -1 if there are no ranges. The ranges may be in any order. */
export function endOf(ranges: Ranges): number {
  let end = -1
  for (let at = 0; at < ranges.length; at += WIDTH) end = Math.max(end, ranges[at + 1]! + 1)
  return end
}

export function toBatches(ranges: Ranges): StateBatch[] {
  const batches: StateBatch[] = []
  for (let at = 0; at < ranges.length; at += WIDTH) {
    const rank = ranges[at + 2]!
    batches.push({
      firstOffset: ranges[at]!,
      lastOffset: ranges[at + 1]!,
      deliveryState: rank % (1 << STATE_BITS),
      deliveryCount: (rank % ARCHIVING) >> STATE_BITS
    })
  }
  return batches
}

/** Applies the changes to the ranges, and drops everything below the start offset. */
export function mergeRanges(ranges: Ranges, changes: readonly Ranges[], startOffset: number): Ranges {
  const merged = overlay(ranges, overlayAll(changes), startOffset)
  if (countOf(merged) > EXACT_RANGES_MAX) joinDone(merged)
  return merged
}

/** Uses divide and conquer to avoid copying each range once per layer. */
function overlayAll(layers: readonly Ranges[], from = 0, to = layers.length): Ranges {
  if (to - from <= 1) return layers[from] ?? []
  const middle = (from + to) >> 1
  return overlay(overlayAll(layers, from, middle), overlayAll(layers, middle, to), 0)
}

/** Merges two sets of ranges. Each offset at or above `startOffset` gets the higher of its two ranks. */
function overlay(left: Ranges, right: Ranges, startOffset: number): number[] {
  const merged: number[] = []
  let [atLeft, atRight, next] = [0, 0, startOffset]
  for (;;) {
    while (atLeft < left.length && left[atLeft + 1]! < next) atLeft += WIDTH
    while (atRight < right.length && right[atRight + 1]! < next) atRight += WIDTH
    const first = Math.max(next, Math.min(left[atLeft] ?? Infinity, right[atRight] ?? Infinity))
    if (first === Infinity) return merged
    const last = Math.min(sameUntil(left, atLeft, first), sameUntil(right, atRight, first))
    extend(merged, first, last, Math.max(rankAt(left, atLeft, first), rankAt(right, atRight, first)))
    next = last + 1
  }
}

/**
 * Returns the last offset of the range at index `at`. If `offset` is before that range, returns the offset just before
 * the range instead.
 */
function sameUntil(ranges: Ranges, at: number, offset: number): number {
  const first = ranges[at] ?? Infinity
  return offset < first ? first - 1 : ranges[at + 1]!
}

const rankAt = (ranges: Ranges, at: number, offset: number): number =>
  offset < (ranges[at] ?? Infinity) ? -1 : ranges[at + 2]!

function extend(ranges: number[], first: number, last: number, rank: number): void {
  const end = ranges.length
  if (end > 0 && ranges[end - 1] === rank && ranges[end - 2] === first - 1) ranges[end - 2] = last
  else ranges.push(first, last, rank)
}

function joinDone(ranges: number[]): void {
  let end = WIDTH
  for (let at = WIDTH; at < ranges.length; at += WIDTH) {
    const joins = ranges[at + 2]! >= DONE && ranges[end - 1]! >= DONE && ranges[end - 2] === ranges[at]! - 1
    if (joins) ranges[end - 2] = ranges[at + 1]!
    else for (let field = 0; field < WIDTH; field++) ranges[end++] = ranges[at + field]!
  }
  ranges.length = end
}
