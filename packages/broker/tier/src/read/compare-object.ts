import { Offset } from '@gregor/base'
import type { PartitionLog } from '@gregor/log'
import { BATCH_HEADER_BYTES } from '@gregor/protocol'
import { DamagedObjectError } from '../core/footer.ts'
import type { TierObject } from '../core/object-keys.ts'
import type { TierServices } from '../services.ts'
import { readObject } from './object-reader.ts'

/**
 * Whether the object and the log have the same last batch before `endOffset`. Comparing the batch headers is enough,
 * because they contain the checksum, timestamp and producer.
 */
export async function endsLikeLog(
  { footers, ranges }: Pick<TierServices, 'footers' | 'ranges'>,
  { object, endOffset }: { readonly object: TierObject; readonly endOffset: number },
  log: PartitionLog
): Promise<boolean> {
  const fromOffset = Offset(endOffset - 1)
  const wanted = { fromOffset, upTo: Offset(endOffset), maxBytes: 1, minOneBatch: true }
  const read = (position: number, length: number): Promise<Buffer> =>
    ranges.get(object.key, { position, length: Math.min(length, object.recordBytes - position) })
  try {
    const remote = await readObject({ object, footer: await footers.load(object), read }, wanted)
    const local = await log.read(fromOffset, wanted)
    return remote.records.subarray(0, BATCH_HEADER_BYTES).equals(local.records.subarray(0, BATCH_HEADER_BYTES))
  } catch (error) {
    if (error instanceof DamagedObjectError) return false
    throw error
  }
}
