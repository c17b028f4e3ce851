import { firstRecord, type TimestampedOffset } from '@gregor/log'
import { batchesOf } from '@gregor/protocol'
import type { Link } from '../core/chain.ts'
import { type OpenObject, readObject } from './object-reader.ts'

const READ_BYTES = 256 * 1024

export type OpenLink = (link: Link) => Promise<OpenObject>

export async function findTimestamp(
  chain: readonly Link[],
  open: OpenLink,
  timestampMs: number
): Promise<TimestampedOffset | undefined> {
  for (const link of chain) {
    if (link.object.maxTimestampMs < timestampMs) continue
    const opened = await open(link)
    const index = link.isUnderstated === true ? [] : opened.footer.index
    const entry = index.findLast(({ timestampBeforeMs }) => timestampBeforeMs < timestampMs)
    for await (const { records, batch } of batchesIn(opened, link, entry?.baseOffset ?? 0)) {
      // A header may understate its batch, so all are decoded. The index normally leaves only a few.
      const matches = (timestamp: number, offset: number) => timestamp >= timestampMs && offset >= link.fromOffset
      const found = firstRecord(records, batch.position, matches)
      if (found !== undefined && found.timestampMs >= timestampMs) return found
    }
  }
  return undefined
}

/** Finds the first record with the largest timestamp (KIP-734). */
export async function findMaxTimestamp(chain: readonly Link[], open: OpenLink): Promise<TimestampedOffset | undefined> {
  const byTime = chain.toSorted((left, right) => right.object.maxTimestampMs - left.object.maxTimestampMs)
  let best: TimestampedOffset | undefined
  for (const link of byTime) {
    if (best !== undefined && link.object.maxTimestampMs <= best.timestampMs) break
    // The record that has the largest timestamp in the object may be below the log start offset.
    const found = (await findTimestamp([link], open, link.object.maxTimestampMs)) ?? (await findMaxWithin(link, open))
    if (found !== undefined && found.timestampMs > (best?.timestampMs ?? -1)) best = found
  }
  return best
}

async function findMaxWithin(link: Link, open: OpenLink): Promise<TimestampedOffset | undefined> {
  let largest = -1
  for await (const { records, batch } of batchesIn(await open(link), link, 0)) {
    if (batch.baseOffset >= link.fromOffset) largest = Math.max(largest, batch.maxTimestamp)
    else {
      firstRecord(records, batch.position, (timestamp, offset) => {
        if (offset >= link.fromOffset) largest = Math.max(largest, timestamp)
        return false
      })
    }
  }
  return largest < 0 ? undefined : findTimestamp([link], open, largest)
}

export async function* batchesIn(opened: OpenObject, link: Link, offset: number, maxBytes = READ_BYTES) {
  for (let fromOffset = Math.max(offset, link.fromOffset); fromOffset < link.endOffset;) {
    const wanted = { fromOffset, upTo: link.endOffset, maxBytes, minOneBatch: true }
    const { records, nextOffset } = await readObject(opened, wanted)
    for (const batch of batchesOf(records)) yield { records, batch }
    fromOffset = Math.max(nextOffset, fromOffset + 1)
  }
}
