import { describe, expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { CompressionCodec } from '../../src/compression/codec.ts'
import { compress } from '../../src/compression/compression.ts'
import { prepareZstd } from '../../src/compression/zstd.ts'
import { ErrorCode } from '../../src/errors.ts'
import { computeCrc, hasValidCrc, readBatchHeader } from '../../src/records/batch.ts'
import { buildRecordBatch, type NewBatch } from '../../src/records/build.ts'
import { BATCH, BATCH_HEADER_BYTES, BATCH_OVERHEAD_BYTES } from '../../src/records/layout.ts'
import { type BatchRules, prepareBatch } from '../../src/records/prepare-batch.ts'
import { recordsOf } from '../../src/records/read.ts'
import type { NewRecord } from '../../src/records/record.ts'
import { putVarint } from '../../src/records/varint.ts'

await prepareZstd()

const nowMs = 1_700_000_000_000
const any: BatchRules = { needsKeys: false, timestamps: undefined, compression: undefined }
const codecs = Object.entries(CompressionCodec)
const unpackedBytesMax = 1_000_000

const record = (key: string | null, timestamp = nowMs, more: Partial<NewRecord> = {}): NewRecord => ({
  key: key === null ? null : Buffer.from(key),
  value: Buffer.from('value '.repeat(20)),
  timestamp,
  ...more
})
const three = [record('a'), record('b', nowMs - 5, { headers: [{ key: 'h', value: null }] }), record(null, nowMs + 7)]

function prepared(batch: Buffer, rules: Partial<BatchRules>): Buffer {
  const result = prepareBatch(Buffer.from(batch), { ...any, ...rules }, unpackedBytesMax)
  if (!result.ok) throw new Error(result.error.message)
  return result.value
}

function refused(batch: Buffer, rules: Partial<BatchRules>) {
  const result = prepareBatch(Buffer.from(batch), { ...any, ...rules }, unpackedBytesMax)
  if (result.ok) throw new Error('the batch was taken')
  const { code, message, recordErrors = [] } = result.error
  return { code, message, records: recordErrors.map(({ batchIndex }) => batchIndex) }
}

const recordsIn = (batch: Buffer) => [...recordsOf(batch, { decompressedBytesMax: unpackedBytesMax })]

/** Wraps raw record bytes in a batch, even if they are invalid. */
function around(records: Buffer, batch: { readonly count: number; readonly compression: CompressionCodec }): Buffer {
  const header = build({ records: [record('a')], compression: batch.compression }).subarray(0, BATCH_HEADER_BYTES)
  const whole = Buffer.concat([header, compress(batch.compression, records)])
  whole.writeInt32BE(whole.length - BATCH_OVERHEAD_BYTES, BATCH.LENGTH)
  whole.writeInt32BE(batch.count, BATCH.COUNT)
  whole.writeInt32BE(batch.count - 1, BATCH.LAST_OFFSET_DELTA)
  return withCrc(whole)
}

function withCrc(batch: Buffer): Buffer {
  batch.writeUInt32BE(computeCrc(batch), BATCH.CRC)
  return batch
}

const build = (batch: Partial<NewBatch>): Buffer => buildRecordBatch({ records: three, ...batch })

describe('recompression', () => {
  const pairs = codecs.flatMap(([from, source]) => codecs.map(([to, target]) => [from, to, source, target] as const))

  test.each(pairs)('converts %s to %s and preserves everything else', (_from, _to, source, target) => {
    const producer = { producerId: 77, producerEpoch: 3, baseSequence: 12, transactional: true }
    const batch = build({ ...producer, compression: source })
    const stored = prepared(batch, { compression: { codec: target, level: undefined } })
    expect(hasValidCrc(stored)).toBe(true)
    const { attributes, sizeBytes } = readBatchHeader(stored)
    expect(readBatchHeader(stored)).toEqual({ ...readBatchHeader(batch), attributes, sizeBytes })
    expect(attributes).toBe((readBatchHeader(batch).attributes & ~7) | target)
    expect(sizeBytes).toBe(stored.length)
    expect(recordsIn(stored)).toEqual(recordsIn(batch))
  })

  test('leaves a batch unchanged if it already uses the codec, even at a different level', () => {
    const batch = build({ compression: CompressionCodec.GZIP })
    expect(prepared(batch, { compression: { codec: CompressionCodec.GZIP, level: 9 } }).equals(batch)).toBe(true)
  })
})

describe('records', () => {
  test.each(codecs)('records without a key are reported (%s)', (_name, compression) => {
    const batch = build({ records: [record('a'), record(null), record('b'), record(null)], compression })
    expect(refused(batch, { needsKeys: true })).toEqual({
      code: ErrorCode.INVALID_RECORD,
      message: expect.stringMatching(/no key.*1 more/),
      records: [1, 3]
    })
    expect(prepared(batch, {}).equals(batch)).toBe(true)
  })

  test('tombstones and records with an empty key count as having a key', () => {
    const batch = build({ records: [record(''), record('a', nowMs, { value: null })] })
    expect(prepared(batch, { needsKeys: true }).equals(batch)).toBe(true)
  })

  test('if there is both an out-of-range timestamp and a missing key, the error reports the timestamp', () => {
    const timestamps = { nowMs, beforeMaxMs: 1000, afterMaxMs: 2000 }
    const times = [0, -1000, -1001, 2000, 2001].map((ms) => record('a', nowMs + ms))
    const batch = build({ records: [...times, record('none', -1), record(null)] })
    expect(refused(batch, { timestamps })).toMatchObject({ code: ErrorCode.INVALID_TIMESTAMP, records: [2, 4] })
    expect(refused(batch, { timestamps, needsKeys: true })).toEqual({
      code: ErrorCode.INVALID_TIMESTAMP,
      message: expect.stringContaining('message.timestamp.before.max.ms is 1000'),
      records: [2, 4, 6]
    })
    expect(prepared(batch, {}).equals(batch)).toBe(true)
  })

  test('all errors in a large batch are counted, but only a limited number are listed', () => {
    const batch = build({ records: Array.from({ length: 3000 }, () => record(null)) })
    const { records, message } = refused(batch, { needsKeys: true })
    expect(records).toHaveLength(1000)
    expect(message).toContain('2999 more')
  })

  test('records are renumbered if the client numbered them incorrectly', () => {
    const batch = build({ records: three.map((each, index) => ({ ...each, offsetDelta: index * 300 })) })
    batch.writeInt32BE(2, BATCH.LAST_OFFSET_DELTA)
    const stored = prepared(withCrc(batch), {})
    expect(hasValidCrc(stored)).toBe(true)
    expect(recordsIn(stored)).toEqual(recordsIn(build({})))
  })

  test('the maximum timestamp is taken from the records', () => {
    const batch = build({})
    batch.writeInt32BE(0, BATCH.MAX_TIMESTAMP + 4)
    const stored = prepared(withCrc(batch), {})
    expect(stored.equals(build({}))).toBe(true)
  })
})

describe.each([CompressionCodec.NONE, CompressionCodec.GZIP])('untrusted input (codec %i)', (compression) => {
  const sound = Buffer.from([0x10, 0, 0, 0, 2, 65, 2, 66, 0])
  const cases: readonly (readonly [string, number, Buffer])[] = [
    ['no record', 1, Buffer.alloc(0)],
    ['fewer records than the header says', 2, sound],
    ['more records than the header says', 1, Buffer.concat([sound, sound])],
    ['a record that is longer than the batch', 1, Buffer.from([0x7e, ...sound.subarray(1)])],
    ['a record that is shorter than its fields', 1, Buffer.from([0x0e, ...sound.subarray(1)])],
    ['a negative length', 1, Buffer.from([0x01, ...sound.subarray(1)])],
    ['a key of a negative length', 1, Buffer.from([0x0e, 0, 0, 0, 3, 2, 66, 0])],
    ['a header without a name', 1, Buffer.from([0x14, 0, 0, 0, 2, 65, 2, 66, 2, 1, 1])],
    ['a negative count of headers', 1, Buffer.from([...sound.subarray(0, 8), 1])]
  ]

  test.each(cases)('%s is rejected as an invalid record', (_what, count, records) => {
    expect(refused(around(records, { count, compression }), {}).code).toBe(ErrorCode.INVALID_RECORD)
  })

  test('arbitrary bytes are either accepted in full or rejected', () => {
    const property = fc.property(fc.uint8Array({ maxLength: 60 }), fc.nat(5), (bytes, count) => {
      const batch = around(Buffer.from(bytes), { count: count + 1, compression })
      const result = prepareBatch(batch, any, unpackedBytesMax)
      if (result.ok) expect(recordsIn(result.value)).toHaveLength(count + 1)
      else expect(result.error.code).toBe(ErrorCode.INVALID_RECORD)
    })
    fc.assert(property, { numRuns: 500 })
  })
})

test('arbitrary records are unchanged by any recompression and renumbering', () => {
  const bytes = fc.uint8Array({ maxLength: 20 }).map((value) => Buffer.from(value))
  const headers = fc.array(fc.record({ key: fc.string(), value: fc.option(bytes) }), { maxLength: 2 })
  const timestamp = fc.integer({ min: 0, max: 2 * nowMs })
  const records = fc.array(fc.record({ key: fc.option(bytes), value: fc.option(bytes), headers, timestamp }), {
    minLength: 1,
    maxLength: 20
  })
  const codec = fc.constantFrom(...Object.values(CompressionCodec))
  const property = fc.property(records, codec, codec, fc.nat(3), (given, source, target, gap) => {
    const numbered = given.map((each, index) => ({ ...each, offsetDelta: index * (gap + 1) }))
    const batch = buildRecordBatch({ records: numbered, compression: source })
    batch.writeInt32BE(given.length - 1, BATCH.LAST_OFFSET_DELTA)
    const stored = prepared(withCrc(batch), { compression: { codec: target, level: undefined } })
    expect(recordsIn(stored)).toEqual(recordsIn(buildRecordBatch({ records: given })))
  })
  fc.assert(property, { numRuns: 200 })
})

test.each(codecs.filter(([, codec]) => codec !== CompressionCodec.NONE))(
  'a %s decompression bomb is rejected once the output reaches the limit',
  (_name, compression) => {
    const bomb = build({ records: [record('a', nowMs, { value: Buffer.alloc(20_000_000) })], compression })
    expect(refused(bomb, { needsKeys: true })).toMatchObject({
      code: ErrorCode.MESSAGE_TOO_LARGE,
      message: expect.stringMatching(/1000000 bytes.*gregor\.memory\.max\.bytes.*smaller batches/)
    })
  }
)

test('an attempt to decompress invalid data fails with a non-retriable error', () => {
  const batch = build({})
  batch.writeInt16BE(CompressionCodec.LZ4, BATCH.ATTRIBUTES)
  expect(refused(withCrc(batch), {}).code).toBe(ErrorCode.INVALID_RECORD)
})

test('renumbering adjusts the record length when an offset varint changes size', () => {
  const records = Array.from({ length: 200 }, (_value, index) => record('k', nowMs, { offsetDelta: 200 - index }))
  const batch = buildRecordBatch({ records })
  batch.writeInt32BE(199, BATCH.LAST_OFFSET_DELTA)
  expect(putVarint(Buffer.alloc(5), 0, 100)).toBe(2)
  expect(recordsIn(prepared(withCrc(batch), {})).map(({ offset }) => offset)).toEqual(
    Array.from({ length: 200 }, (_value, index) => index)
  )
})
