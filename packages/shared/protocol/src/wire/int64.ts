import { readInt32BE, readUInt32BE } from './big-endian.ts'

/** Clients send 2^63 - 1 to mean "none" or "all". The codec represents this value as the nearest double, 2^63. */
export const INT64_MAX = 2 ** 63

/** The codec represents -2^63 exactly. */
export const INT64_MIN = -(2 ** 63)

/** The multiplier for the upper 32 bits of an int64. */
export const TWO_TO_32 = 2 ** 32

/** A double can represent an int64 exactly if its upper half is between -2^21 and 2^21 - 1. */
export const UPPER_HALF_LIMIT = 2 ** 21

/** Reads a big-endian int64 as a number. It is exact within ±2^53 and rounded beyond that. */
export function readInt64(bytes: Buffer, at: number): number {
  return readInt32BE(bytes, at) * TWO_TO_32 + readUInt32BE(bytes, at + 4)
}

export function writeInt64(bytes: Buffer, at: number, value: number): void {
  const upper = Math.floor(value / TWO_TO_32)
  bytes.writeInt32BE(upper, at)
  bytes.writeUInt32BE(value - upper * TWO_TO_32, at + 4)
}
