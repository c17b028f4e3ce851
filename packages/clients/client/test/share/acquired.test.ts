import { expect, test } from '@jest/globals'
import { BATCH_HEADER_BYTES, buildRecordBatch, CompressionCodec, type NewBatch, prepareZstd } from '@gregor/protocol'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { readAcquired, TakeBudget } from '../../src/share/acquired.ts'
import { Unpacker, type UnpackerLimits } from '../../src/share/unpacker.ts'

const MIB = 1 << 20
const time = new ManualTime()
const unpackerWith = (limits: Partial<UnpackerLimits> = {}): Unpacker =>
  new Unpacker(time, {
    batchBytesMax: 8 * MIB,
    recordBytesMax: 4 * MIB,
    heldBytesMax: 2 * MIB,
    headersMax: 10,
    ...limits
  })
const budgetOf = (unpacker = unpackerWith()): TakeBudget => new TakeBudget(unpacker, 500)

const batch = (baseOffset: number, deltas: readonly number[], more: Partial<NewBatch> = {}): Buffer =>
  buildRecordBatch({
    baseOffset,
    records: deltas.map((offsetDelta) => ({ key: null, value: Buffer.from('job'), timestamp: 0, offsetDelta })),
    ...more
  })

function read(batches: readonly Buffer[], ranges: readonly (readonly [number, number, number])[], budget = budgetOf()) {
  const acquired = ranges.map(([firstOffset, lastOffset, deliveryCount]) => ({
    firstOffset,
    lastOffset,
    deliveryCount
  }))
  const { records, skipped } = readAcquired(Buffer.concat(batches), acquired, budget)
  const rest: Record<string, number[]> = {}
  for (const { kind, offset } of skipped) (rest[kind] ??= []).push(offset)
  return { records: records.map(({ offset, deliveryCount }) => `${offset}#${deliveryCount}`), ...rest }
}

test('returns only the acquired records of a batch, each with its delivery count', () => {
  expect(
    read(
      [batch(10, [0, 1, 2, 3, 4])],
      [
        [11, 11, 3],
        [13, 14, 1]
      ]
    )
  ).toEqual({ records: ['11#3', '13#1', '14#1'] })
})

test('an offset is reported as a gap if its record was removed by compaction or is a transaction marker', () => {
  const batches = [batch(0, [0, 2]), batch(3, [0], { control: true, transactional: true }), batch(6, [0])]
  expect(read(batches, [[0, 6, 1]])).toEqual({ records: ['0#1', '2#1', '6#1'], gap: [1, 3, 4, 5] })
})

test('does not report the records of a corrupt batch as gaps, because gaps are discarded', () => {
  const damaged = batch(1, [0, 1, 2], { compression: CompressionCodec.GZIP }).fill(7, BATCH_HEADER_BYTES)
  expect(
    read(
      [batch(0, [0]), damaged, batch(4, [0])],
      [
        [0, 2, 1],
        [4, 4, 1]
      ]
    )
  ).toEqual({ records: ['0#1', '4#1'], corrupt: [1, 2] })
})

/** Each value is filled with its record's index. */
function sized(
  baseOffset: number,
  sizes: readonly number[],
  compression: CompressionCodec = CompressionCodec.LZ4
): Buffer {
  const records = sizes.map((bytes, index) => ({ key: null, value: Buffer.alloc(bytes, index), timestamp: 0 }))
  return buildRecordBatch({ baseOffset, records, compression })
}

test.each(['GZIP', 'SNAPPY', 'LZ4', 'ZSTD'] as const)(
  'a large %s batch is decompressed once for all takes, and not held by them',
  async (codec) => {
    await prepareZstd()
    const bytes = sized(100, Array<number>(50).fill(100_000), CompressionCodec[codec])
    const unpacker = unpackerWith()
    for (const index of [0, 1, 30, 49, 7, 7]) {
      const budget = budgetOf(unpacker)
      const { records } = readAcquired(
        bytes,
        [{ firstOffset: 100 + index, lastOffset: 100 + index, deliveryCount: 1 }],
        budget
      )
      budget.close()
      expect(records.map(({ value }) => [value![0], value!.buffer.byteLength < 101_000])).toEqual([[index, true]])
    }
    expect(Math.floor(unpacker.workBytes / 5e6)).toBe(1)
    time.advance(3000)
    unpacker.dropUnused()
    read([bytes], [[100, 100, 1]], budgetOf(unpacker))
    expect(Math.floor(unpacker.workBytes / 5e6)).toBe(2)
  }
)

test('records beyond the size of a take are deferred, but the first record may be larger', () => {
  const batches = [sized(0, [800_000, 800_000]), sized(2, [800_000, 1]), sized(4, [3 * MIB, 1])]
  expect(read(batches, [[0, 5, 1]])).toEqual({ records: ['0#1', '1#1'], deferred: [2, 3, 4, 5] })
  expect(read(batches, [[4, 5, 1]])).toEqual({ records: ['4#1'], deferred: [5] })
})

test('a record counts with the cost that the limits give it', () => {
  const unpacker = unpackerWith({ costOf: ({ length }) => 6 * length })
  expect(read([sized(0, [200_000, 200_000])], [[0, 1, 1]], budgetOf(unpacker))).toEqual({
    records: ['0#1'],
    deferred: [1]
  })
})

test('concurrent takes share one memory limit, which does not stop small ones', () => {
  const unpacker = unpackerWith()
  const batches = [sized(0, [1.5 * MIB, MIB, 10])]
  const first = budgetOf(unpacker)
  expect(read(batches, [[0, 0, 1]], first)).toEqual({ records: ['0#1'] })
  expect(read(batches, [[1, 1, 1]], budgetOf(unpacker))).toEqual({ records: [], deferred: [1] })
  expect(read(batches, [[2, 2, 1]], budgetOf(unpacker))).toEqual({ records: ['2#1'] })
  first.close()
  expect(read(batches, [[1, 1, 1]], budgetOf(unpacker))).toEqual({ records: ['1#1'] })
})

test('a batch or record that exceeds a limit is not mistaken for a corrupt one, and does not affect its neighbors', () => {
  const headers = Array.from({ length: 11 }, () => ({ key: 'a', value: null }))
  const crowded = batch(5, [], {
    records: [headers, []].map((own) => ({ key: null, value: null, timestamp: 0, headers: own }))
  })
  expect(
    read(
      [sized(0, [9 * MIB, 1]), sized(2, [1, 5 * MIB, 1]), crowded],
      [[0, 6, 1]],
      budgetOf(unpackerWith({ heldBytesMax: 64 * MIB }))
    )
  ).toEqual({
    records: ['2#1', '4#1', '6#1'],
    'too-large': [0, 1, 3, 5]
  })
})
