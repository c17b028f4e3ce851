import { crc32c as nativeCrc32c } from '@node-rs/crc32'

/** The polynomial in reflected bit order, so the highest bit represents x^0. */
const POLYNOMIAL = 0x82f6_3b78

/** Below this size, JavaScript is faster than a native call. Headers and small records are typically below it. */
const NATIVE_BYTES_MIN = 192

/**
 * Computes CRC-32C (Castagnoli), the checksum of record batches and Kafka's other files, as an unsigned integer.
 * `before` is the checksum of the preceding bytes.
 */
export function crc32c(bytes: Uint8Array, before = 0): number {
  return nativeCrc32c(bytes, before)
}

/** Like `crc32c`, for the bytes from `start` to `end`. */
export function crc32cOfRange(bytes: Uint8Array, start: number, end: number, before = 0): number {
  if (end - start >= NATIVE_BYTES_MIN) return nativeCrc32c(bytes.subarray(start, end), before)
  let crc = ~before
  for (let at = start; at < end; at++) crc = REMAINDERS[(crc ^ bytes[at]!) & 0xff]! ^ (crc >>> 8)
  return ~crc >>> 0
}

const ONE = 0x8000_0000
const X = 0x4000_0000

/** Each byte value multiplied by x^8, modulo the polynomial. */
const REMAINDERS = Int32Array.from({ length: 256 }, (_, byte) => multiply(ONE >>> 8, byte))

/**
 * x^(2^n) modulo the polynomial, for each n. The powers of x repeat with a period of 2^31 - 1, so 31 entries are
 * enough.
 */
const POWERS = [X]
while (POWERS.length < 31) POWERS.push(multiply(POWERS.at(-1)!, POWERS.at(-1)!))

/** Below this size, it is faster to rescan a part than to combine its checksum with the others. */
export const COMBINED_BYTES_MIN = 4096

/**
 * Combines the checksums `first` and `second` of two consecutive parts without reading the bytes again. `secondBytes`
 * is the length of the second part. As in zlib's crc32_combine, the first checksum is multiplied by x once for each bit
 * of the second part.
 */
export function combineCrc32c(first: number, second: number, secondBytes: number): number {
  let shift = ONE
  // Start at power 3, because the length is in bytes and a byte has 2^3 bits.
  for (let rest = secondBytes, power = 3; rest > 0; rest = Math.floor(rest / 2), power++) {
    if (rest % 2 === 1) shift = multiply(POWERS[power % 31]!, shift)
  }
  return (multiply(shift, first) ^ second) >>> 0
}

/** Multiplies two polynomials modulo the CRC polynomial. */
function multiply(left: number, right: number): number {
  let product = 0
  let shifted = right | 0
  // Use masks instead of branches, because the CPU would mispredict half of the branches.
  for (let rest = left | 0; rest !== 0; rest <<= 1) {
    product ^= shifted & (rest >> 31)
    shifted = (shifted >>> 1) ^ (POLYNOMIAL & -(shifted & 1))
  }
  return product >>> 0
}
