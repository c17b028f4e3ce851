import { baseOffsetOf, hasValidCrc, hasWholeBatch, lastOffsetOf, MAGIC_V2, magicOf } from '@gregor/protocol'
import { DamagedObjectError } from '../core/footer.ts'
import type { TierObject } from '../core/object-keys.ts'

/** Thrown when an object's batches are unreadable from some offset onward. */
export class DamagedRecordsError extends DamagedObjectError {
  readonly offset: number

  constructor({ key, endOffset }: TierObject, offset: number) {
    super(
      `the object ${key} has a damaged record batch at offset ${offset}. ` +
        `Restore an intact version of the object, or move consumers to offset ${endOffset}`
    )
    this.offset = offset
  }
}

/** Whether a batch is complete, has a valid checksum and lies within its object's offset range. */
export function isIntact(bytes: Buffer, at: number, object: TierObject): boolean {
  return (
    hasWholeBatch(bytes, at) &&
    magicOf(bytes, at) === MAGIC_V2 &&
    hasValidCrc(bytes, at) &&
    baseOffsetOf(bytes, at) >= object.baseOffset &&
    lastOffsetOf(bytes, at) < object.endOffset
  )
}
