import { describe, expect, test } from '@jest/globals'
import {
  BATCH,
  buildRecordBatch,
  CompressionCodec,
  computeCrc,
  hasDeleteHorizon,
  hasValidCrc,
  keepRecords,
  type NewBatch,
  readBatchHeader,
  recordsOf,
  skimRecords
} from '../../src/index.ts'

const bytesMax = 1 << 20
const records = Array.from({ length: 6 }, (_, index) => ({
  key: index === 2 ? null : Buffer.from(`key ${index}`),
  value: index === 3 ? null : Buffer.from('x'.repeat(index * 40)),
  timestamp: 1_700_000_000_000 + [5, 90, 2, 70_000, 3, 1][index]!,
  headers: index === 4 ? [{ key: 'h', value: Buffer.from('v') }] : []
}))

/** Runs `keepRecords` on a six-record batch, keeping only the given offsets. */
function keep(offsets: readonly number[], batch: Partial<NewBatch> = {}, deleteHorizon?: number) {
  const whole = buildRecordBatch({ records, baseOffset: 100, leaderEpoch: 3, ...batch })
  const header = readBatchHeader(whole)
  const { bytes } = skimRecords(whole, header, bytesMax)
  const left = keepRecords(whole, header, { bytes, isKept: (index) => offsets.includes(index), deleteHorizon })
  const before = [...recordsOf(whole, { decompressedBytesMax: bytesMax })]
  return { header, left, expected: before.filter(({ offset }) => offsets.includes(offset - 100)) }
}

const codecs = [CompressionCodec.NONE, CompressionCodec.GZIP, CompressionCodec.LZ4, CompressionCodec.SNAPPY]

describe('the records that are kept when a batch is filtered', () => {
  test.each(codecs)('are unchanged with codec %i', (compression) => {
    for (const offsets of [[1], [0, 1, 4], [2, 3, 5]]) {
      const { header, left, expected } = keep(offsets, {
        compression,
        producerId: 7,
        producerEpoch: 1,
        baseSequence: 40
      })
      expect(hasValidCrc(left)).toBe(true)
      expect([...recordsOf(left, { decompressedBytesMax: bytesMax })]).toEqual(expected)
      const maxTimestamp = Math.max(...expected.map(({ timestamp }) => timestamp))
      const { sizeBytes, count } = { sizeBytes: left.length, count: offsets.length }
      expect(readBatchHeader(left)).toEqual({ ...header, sizeBytes, count, maxTimestamp })
    }
  })

  test('keep their timestamps when the base timestamp is replaced with a delete horizon', () => {
    const horizon = 1_900_000_000_000
    const { left, expected } = keep([0, 3, 4], {}, horizon)
    expect([...recordsOf(left, { decompressedBytesMax: bytesMax })]).toEqual(expected)
    const { attributes, baseTimestamp } = readBatchHeader(left)
    expect([hasDeleteHorizon(attributes), baseTimestamp]).toEqual([true, horizon])
  })

  test('retain their log append time', () => {
    const logAppendTime = 1_800_000_000_000
    const { left } = keep([4], { logAppendTime })
    expect([...recordsOf(left, { decompressedBytesMax: bytesMax })]).toMatchObject([{ timestamp: logAppendTime }])
  })

  test('skimming fails if the batch has trailing bytes', () => {
    const whole = Buffer.concat([buildRecordBatch({ records }), Buffer.alloc(1)])
    whole.writeInt32BE(whole.length - 12, 8)
    whole.writeUInt32BE(computeCrc(whole), BATCH.CRC)
    expect(() => skimRecords(whole, readBatchHeader(whole), bytesMax)).toThrow('1 bytes follow the last record')
  })
})
