import {
  BATCH,
  BATCH_HEADER_BYTES,
  computeCrc,
  crcOf,
  hasValidCrc,
  hasWholeBatch,
  MAGIC_V2,
  magicOf
} from '@gregor/protocol'

/** The CRC32C polynomial in reversed bit order, as used by a right-shifting register. */
const POLYNOMIAL = 0x82f63b78
const LENGTH_BITS = 31

/**
 * Whether `bytes` starts with a complete record batch that has a single flipped bit. More bytes may follow the batch. A
 * crash almost never flips a single bit, because crashes lose entire sectors.
 *
 * The checksum does not cover the base offset, so the base offset is compared with `expectedOffset` if that is given.
 * Old batches in a reused file differ from valid ones only in their offsets.
 */
export function hasFlippedBit(bytes: Buffer, expectedOffset?: number): boolean {
  if (bytes.length < BATCH_HEADER_BYTES) return false
  // The checksum covers neither the magic byte nor the length.
  const magic = magicOf(bytes)
  if (magic !== MAGIC_V2) return isOneBit((magic ^ MAGIC_V2) & 0xff) && hasWholeBatch(bytes, 0) && hasValidCrc(bytes)
  if (!hasWholeBatch(bytes, 0)) return hasFlippedLengthBit(bytes)
  if (hasValidCrc(bytes)) return expectedOffset !== undefined && hasFlippedOffsetBit(bytes, expectedOffset)
  return hasFlippedBitUnderCrc(bytes) || hasFlippedLengthBit(bytes)
}

/**
 * CRCs are linear: a flipped bit changes the checksum by a value that depends only on the number of bits after it.
 * Every bit can therefore be tested in a single pass from the last bit to the first.
 */
function hasFlippedBitUnderCrc(bytes: Buffer): boolean {
  const change = (computeCrc(bytes) ^ crcOf(bytes)) | 0
  if (isOneBit(change)) return true
  const coveredBits = (bytes.readInt32BE(BATCH.LENGTH) + BATCH.LENGTH + 4 - BATCH.ATTRIBUTES) * 8
  let made = POLYNOMIAL | 0
  for (let followers = 0; followers < coveredBits; followers++) {
    if (made === change) return true
    made = (made >>> 1) ^ ((made & 1) === 0 ? 0 : POLYNOMIAL)
  }
  return false
}

/** Whether the base offset differs from `expectedOffset` in exactly one bit. The checksum does not cover this field. */
export function hasFlippedOffsetBit(bytes: Buffer, expectedOffset: number, at = 0): boolean {
  // Use BigInt, because a number would lose precision if a high bit of the offset is flipped.
  const flipped = BigInt.asUintN(64, bytes.readBigInt64BE(at + BATCH.BASE_OFFSET) ^ BigInt(expectedOffset))
  return flipped !== 0n && (flipped & (flipped - 1n)) === 0n
}

function hasFlippedLengthBit(bytes: Buffer): boolean {
  const length = bytes.readInt32BE(BATCH.LENGTH)
  const copy = Buffer.from(bytes)
  for (let bit = 0; bit < LENGTH_BITS; bit++) {
    copy.writeInt32BE(length ^ (1 << bit), BATCH.LENGTH)
    if (hasWholeBatch(copy, 0) && hasValidCrc(copy)) return true
  }
  // Handles a flipped sign bit.
  copy.writeInt32BE(length & 0x7fff_ffff, BATCH.LENGTH)
  return length < 0 && hasWholeBatch(copy, 0) && hasValidCrc(copy)
}

function isOneBit(value: number): boolean {
  return value !== 0 && (value & (value - 1)) === 0
}
