/**
 * A decoder that follows https://kafka.apache.org/documentation/#record and shares no code with the broker's. Returns
 * undefined unless the data is exactly `count` records that are numbered from 0.
 */
export function largestTimestampOf(data: Uint8Array, count: number, baseTimestamp: number): number | undefined {
  const rest = [...data]
  try {
    const timestamps = Array.from({ length: count }, (_, index) => timestampDelta(take(rest, varint(rest, 32)), index))
    demand(rest.length === 0)
    demand(timestamps.every((delta) => Number.isSafeInteger(delta) && Number.isSafeInteger(baseTimestamp + delta)))
    return Math.max(-1, ...timestamps.map((delta) => baseTimestamp + delta))
  } catch (error) {
    if (error instanceof RangeError) return undefined
    throw error
  }
}

function timestampDelta(record: number[], index: number): number {
  take(record, 1)
  const delta = varint(record, 64)
  demand(varint(record, 32) === index)
  skipNullable(record)
  skipNullable(record)
  const headers = varint(record, 32)
  demand(headers >= 0)
  for (let left = headers; left > 0; left--) {
    take(record, varint(record, 32))
    skipNullable(record)
  }
  demand(record.length === 0)
  return delta
}

function skipNullable(rest: number[]): void {
  const length = varint(rest, 32)
  if (length !== -1) take(rest, length)
}

function varint(rest: number[], bits: number): number {
  const bytes = take(rest, rest.findIndex((byte) => byte < 128) + 1)
  const zigzag = bytes.reduceRight((value, byte) => value * 128n + BigInt(byte % 128), 0n)
  demand(bytes.length > 0 && bytes.length <= Math.ceil(bits / 7) && zigzag < 2n ** BigInt(bits))
  return Number(zigzag % 2n === 0n ? zigzag / 2n : -(zigzag + 1n) / 2n)
}

function take(rest: number[], length: number): number[] {
  demand(length >= 0 && length <= rest.length)
  return rest.splice(0, length)
}

function demand(isValid: boolean): void {
  if (!isValid) throw new RangeError('invalid records')
}
