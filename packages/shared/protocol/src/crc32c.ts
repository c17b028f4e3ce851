import { crc32c as nativeCrc32c } from '@node-rs/crc32'

/** The polynomial. Bits are in reflected order: the highest one stands for x^0. */
const POLYNOMIAL = 0x82f6_3b78

/** Fewer bytes, such as a header or a lone small record, take less time than a call of native code. */
const NATIVE_BYTES_MIN = 192

/**
 * CRC-32C (Castagnoli), the checksum of record batches and of Kafka's other files, as an unsigned integer. `before` is that of
 * the bytes before these.
 */
export function crc32c(bytes: Uint8Array, before = 0): number {
  return nativeCrc32c(bytes, before)
}

/** The same of the bytes from `start` to `end`. */
export function crc32cOfRange(bytes: Uint8Array, start: number, end: number, before = 0): number {
  if (end - start >= NATIVE_BYTES_MIN) return nativeCrc32c(bytes.subarray(start, end), before)
  let crc = ~before
  for (let at = start; at < end; at++) crc = REMAINDERS[(crc ^ bytes[at]!) & 0xff]! ^ (crc >>> 8)
  return ~crc >>> 0
}

const ONE = 0x8000_0000
const X = 0x4000_0000

/** Each byte times x^8, modulo the polynomial. */
const REMAINDERS = Int32Array.from({ length: 256 }, (_, byte) => multiply(ONE >>> 8, byte))

/** x^(2^n) modulo the polynomial, for each n. The powers of x repeat after 2^31 - 1, so 31 of them are enough. */
const POWERS = [X]
while (POWERS.length < 31) POWERS.push(multiply(POWERS.at(-1)!, POWERS.at(-1)!))

/** For a smaller part it takes less time to go over its bytes again than to combine its checksum. */
export const COMBINED_BYTES_MIN = 4096

/**
 * The checksum of bytes whose parts have the checksums `first` and `second`, without looking at them again. `secondBytes` is
 * the length of the second part. (As crc32_combine of zlib: the first checksum is multiplied by x for each bit that follows.)
 */
export function combineCrc32c(first: number, second: number, secondBytes: number): number {
  let shift = ONE
  // 2^3 bits a byte.
  for (let rest = secondBytes, power = 3; rest > 0; rest = Math.floor(rest / 2), power++) {
    if (rest % 2 === 1) shift = multiply(POWERS[power % 31]!, shift)
  }
  return (multiply(shift, first) ^ second) >>> 0
}

/** The product of two polynomials modulo the third. */
function multiply(left: number, right: number): number {
  let product = 0
  let shifted = right | 0
  // Masks in place of branches, half of which a processor would guess wrong.
  for (let rest = left | 0; rest !== 0; rest <<= 1) {
    product ^= shifted & (rest >> 31)
    shifted = (shifted >>> 1) ^ (POLYNOMIAL & -(shifted & 1))
  }
  return product >>> 0
}
