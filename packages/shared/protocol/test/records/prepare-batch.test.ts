import { readFileSync } from 'node:fs'
import { gunzipSync, gzipSync } from 'node:zlib'
import { describe, expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { compressFrameSync, decompressFrameSync } from 'lz4-napi'
import { compressSync } from 'snappy'
import { CompressionCodec } from '../../src/compression/codec.ts'
import { compress } from '../../src/compression/compression.ts'
import { prepareZstd } from '../../src/compression/zstd.ts'
import { ErrorCode } from '../../src/errors.ts'
import { batchesOf, computeCrc, hasValidCrc, readBatchHeader } from '../../src/records/batch.ts'
import { buildEmptyBatch, buildRecordBatch, type NewBatch } from '../../src/records/build.ts'
import { BATCH, BATCH_HEADER_BYTES, BATCH_OVERHEAD_BYTES } from '../../src/records/layout.ts'
import {
  type BatchRules,
  prepareBatch,
  prepareBatchQuickly,
  storedBatchRules
} from '../../src/records/prepare-batch.ts'
import { recordsOf } from '../../src/records/read.ts'
import type { NewRecord } from '../../src/records/record.ts'
import { largestTimestampOf } from '../support/record-format.ts'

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

type Shape = { readonly count: number; readonly compression: CompressionCodec }

/** Wraps raw record bytes in a batch, even if they are invalid. */
const around = (records: Buffer, shape: Shape): Buffer => wrap(compress(shape.compression, records), shape)

function wrap(packed: Buffer, { count, compression }: Shape): Buffer {
  const header = build({ records: [record('a')], compression }).subarray(0, BATCH_HEADER_BYTES)
  const whole = Buffer.concat([header, packed])
  whole.writeInt32BE(whole.length - BATCH_OVERHEAD_BYTES, BATCH.LENGTH)
  whole.writeInt32BE(count, BATCH.COUNT)
  whole.writeInt32BE(count - 1, BATCH.LAST_OFFSET_DELTA)
  return withCrc(whole)
}

function withMaxTimestamp(batch: Buffer, timestamp: number): Buffer {
  batch.writeBigInt64BE(BigInt(timestamp), BATCH.MAX_TIMESTAMP)
  return withCrc(batch)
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

  describe.each(codecs)('%s', (_name, compression) => {
    test.each([[[0, 1, 5]], [[0, 0, 0]], [[1, 0, 2]], [[1, 2, 3]], [[-1, 1, 2]]])(
      'the offset deltas %j are rejected',
      (deltas) => {
        const records = three.map((each, index) => ({ ...each, offsetDelta: deltas[index]! }))
        const batch = build({ records, compression })
        batch.writeInt32BE(2, BATCH.LAST_OFFSET_DELTA)
        expect(refused(withCrc(batch), {})).toMatchObject({
          code: ErrorCode.INVALID_RECORD,
          message: expect.stringMatching(/record \d has a wrong offset delta/)
        })
      }
    )

    test.each([-1, nowMs + 6, nowMs + 8])('a largest timestamp of %i is corrected', (declared) => {
      const stored = prepared(withMaxTimestamp(build({ compression }), declared), {})
      expect(stored.equals(build({ compression }))).toBe(true)
    })
  })

  test('a timestamp beyond 2^53 is rejected, even if the header hides it', () => {
    const batch = build({ records: [record('a', 0), record('b', Number.MAX_SAFE_INTEGER)] })
    batch.writeBigInt64BE(1n, BATCH.BASE_TIMESTAMP)
    expect(refused(withCrc(batch), {})).toMatchObject({ code: ErrorCode.INVALID_TIMESTAMP, records: [1] })
  })
})

describe.each(['java', 'librdkafka'])('the batches of %s', (client) => {
  test.each(['none', 'gzip', 'snappy', 'lz4', 'zstd'])('are accepted unchanged (%s)', (codec) => {
    const segment = readFileSync(new URL(`../fixtures/segments/${client}-${codec}.log`, import.meta.url))
    const batches = Array.from(batchesOf(segment), ({ position: at, sizeBytes }) =>
      segment.subarray(at, at + sizeBytes)
    )
    expect(Buffer.concat(batches.map((batch) => prepared(batch, {}))).equals(segment)).toBe(true)
  })
})

describe('a stored batch', () => {
  const gaps = three.map((each, index) => ({ ...each, offsetDelta: 2 * index + 1 }))

  test.each([
    ['gaps', build({ records: gaps })],
    ['no records', buildEmptyBatch({})],
    ['a delete horizon', build({ deleteHorizon: nowMs + 1e10 })],
    ['an append time before its records', build({ logAppendTime: 5 })],
    ['a largest timestamp that is too high', withMaxTimestamp(build({}), nowMs + 8)]
  ])('may have %s', (_what, batch) => {
    expect(prepared(batch, storedBatchRules).equals(batch)).toBe(true)
  })

  test('is rejected if a record lies beyond its last offset', () => {
    const batch = build({ records: gaps })
    batch.writeInt32BE(4, BATCH.LAST_OFFSET_DELTA)
    expect(refused(withCrc(batch), storedBatchRules).message).toContain('record 2 has a wrong offset delta of 5')
  })
})

describe('compressed data', () => {
  const { GZIP, SNAPPY, LZ4, ZSTD } = CompressionCodec
  const plain = build({}).subarray(BATCH_HEADER_BYTES)
  const packedAs = (compression: CompressionCodec, ...parts: Buffer[]): Buffer =>
    wrap(Buffer.concat(parts), { count: 3, compression })
  const inTwoFrames = (codec: CompressionCodec, at: number): Buffer =>
    packedAs(codec, compress(codec, plain.subarray(0, at)), compress(codec, plain.subarray(at)))
  const checksummed = compressFrameSync(plain, { blockChecksums: true, contentChecksum: true })

  test.each([
    ['gzip', GZIP, compress(GZIP, plain)],
    ['framed snappy', SNAPPY, compress(SNAPPY, plain)],
    ['raw snappy', SNAPPY, compressSync(plain)],
    ['lz4', LZ4, compress(LZ4, plain)],
    ['lz4 with checksums', LZ4, checksummed],
    ['zstd', ZSTD, compress(ZSTD, plain)]
  ])('%s is stored unchanged, but is rejected if it is cut anywhere or followed by garbage', (_name, codec, data) => {
    const batch = withMaxTimestamp(packedAs(codec, data), nowMs + 7)
    expect(prepared(batch, {}).equals(batch)).toBe(true)
    const damaged = [
      ...Array.from(data, (_byte, at) => data.subarray(0, at)),
      Buffer.concat([data, Buffer.from('junk')])
    ]
    const codes = damaged.map((bytes) => refused(packedAs(codec, bytes), {}).code)
    expect(new Set(codes)).toEqual(new Set([ErrorCode.INVALID_RECORD]))
  })

  test.each([
    ['frame header', 6],
    ['block at byte 11', checksummed.length - 9],
    ['content', checksummed.length - 1]
  ])('lz4 is rejected if the %s does not match its checksum', (part, at) => {
    const data = Buffer.from(checksummed)
    data[at]! ^= 1
    expect(refused(packedAs(LZ4, data), {}).message).toContain(`the ${part} does not match its checksum`)
  })

  test.each([
    [GZIP, 0],
    [GZIP, 100],
    [ZSTD, 0],
    [ZSTD, 100]
  ])('two frames of codec %i, split at byte %i, are stored as one', (compression, at) => {
    expect(prepared(inTwoFrames(compression, at), {}).equals(build({ compression }))).toBe(true)
  })

  test.each([SNAPPY, LZ4])('two frames of codec %i are rejected', (codec) => {
    expect(refused(inTwoFrames(codec, 100), {}).code).toBe(ErrorCode.INVALID_RECORD)
  })

  test('a zstd frame is rejected if its window is larger than consumers allow', () => {
    const withWindow = (log: number): Buffer => {
      const header = Buffer.from([0x28, 0xb5, 0x2f, 0xfd, 0, (log - 10) << 3, 0, 0, 0])
      header.writeUIntLE((plain.length << 3) | 1, 6, 3)
      return packedAs(ZSTD, header, plain)
    }
    expect(recordsIn(prepared(withWindow(27), {}))).toHaveLength(3)
    expect(refused(withWindow(28), {}).message).toContain('window')
  })

  test('only cheap work is done on the event loop', () => {
    const sized = (bytes: number, compression: CompressionCodec): Buffer =>
      build({ records: [record('a', nowMs, { value: Buffer.alloc(bytes) })], compression })
    for (const codec of [GZIP, SNAPPY, LZ4, ZSTD]) {
      expect(prepareBatchQuickly(sized(200_000, codec), any)?.ok).toBe(true)
      expect(prepareBatchQuickly(sized(300_000, codec), any)).toBeUndefined()
    }
    expect(prepareBatchQuickly(sized(2_000_000, CompressionCodec.NONE), any)?.ok).toBe(true)
    expect(prepareBatchQuickly(inTwoFrames(GZIP, 100), any)).toBeUndefined()
    expect(prepareBatchQuickly(build({}), { ...any, compression: { codec: GZIP, level: 1 } })).toBeUndefined()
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

describe('arbitrary records', () => {
  const bytes = fc.uint8Array({ maxLength: 80, size: 'max' }).map((value) => Buffer.from(value))
  const headers = fc.array(fc.record({ key: fc.string(), value: fc.option(bytes) }), { maxLength: 2 })
  const timestamp = fc.oneof(fc.integer({ min: nowMs, max: nowMs + 9000 }), fc.integer({ min: 0, max: 2 * nowMs }))
  const records = fc.array(fc.record({ key: fc.option(bytes), value: fc.option(bytes), headers, timestamp }), {
    minLength: 1,
    maxLength: 4
  })
  const codec = fc.constantFrom(...Object.values(CompressionCodec))
  const edit = fc.record({ at: fc.nat(), removed: fc.nat(1), added: fc.uint8Array({ maxLength: 1 }) })
  const edits = fc.array(edit, { maxLength: 2 })
  const edited = (data: Buffer, changes: readonly { at: number; removed: number; added: Uint8Array }[]): Buffer =>
    changes.reduce((before, { at, removed, added }) => {
      const position = at % (before.length + 1)
      return Buffer.concat([before.subarray(0, position), added, before.subarray(position + removed)])
    }, data)
  const encoded = (given: readonly NewRecord[]): Buffer =>
    build({ records: [record(null), ...given] }).subarray(BATCH_HEADER_BYTES)

  test('are unchanged by any recompression', () => {
    const property = fc.property(records, codec, codec, (given, source, target) => {
      const batch = build({ records: given, compression: source })
      const stored = prepared(batch, { compression: { codec: target, level: undefined } })
      expect(recordsIn(stored)).toEqual(recordsIn(build({ records: given })))
    })
    fc.assert(property, { numRuns: 200 })
  })

  test('are accepted after a mutation exactly if an independent decoder can read them', () => {
    const outcomes = new Set<boolean>()
    const miscount = fc.constantFrom(0, 0, 0, 0, 1, -1)
    const property = fc.property(records, edits, codec, miscount, (given, changes, compression, excess) => {
      const data = edited(encoded(given), changes)
      const count = given.length + 1 + excess
      const result = prepareBatch(around(data, { count, compression }), any, unpackedBytesMax)
      const largest = result.ok ? readBatchHeader(result.value).maxTimestamp : undefined
      expect(largest).toBe(largestTimestampOf(data, count, nowMs))
      outcomes.add(result.ok)
    })
    fc.assert(property, { numRuns: 20_000 })
    expect(outcomes.size).toBe(2)
  })

  test.each([
    ['gzip', CompressionCodec.GZIP, (data: Buffer) => gzipSync(data), (data: Buffer) => gunzipSync(data)],
    ['lz4', CompressionCodec.LZ4, (data: Buffer) => compressFrameSync(data), decompressFrameSync],
    [
      'lz4 with checksums',
      CompressionCodec.LZ4,
      (data: Buffer) => compressFrameSync(data, { blockChecksums: true, contentChecksum: true }),
      decompressFrameSync
    ]
  ])('in mutated %s are accepted only if the library can read the stored batch', (_name, compression, pack, unpack) => {
    const property = fc.property(records, edits, (given, changes) => {
      const count = given.length + 1
      const batch = wrap(edited(pack(encoded(given)), changes), { count, compression })
      const result = prepareBatch(batch, any, unpackedBytesMax)
      if (changes.length === 0) expect(result.ok).toBe(true)
      if (!result.ok) return
      const stored = unpack(result.value.subarray(BATCH_HEADER_BYTES))
      expect(largestTimestampOf(stored, count, nowMs)).toBe(readBatchHeader(result.value).maxTimestamp)
    })
    fc.assert(property, { numRuns: 2000 })
  })
})

test.each(codecs.filter(([, codec]) => codec !== CompressionCodec.NONE))(
  'a %s decompression bomb is rejected once the output reaches the limit',
  (_name, compression) => {
    const bomb = build({ records: [record('a', nowMs, { value: Buffer.alloc(20_000_000) })], compression })
    expect(refused(bomb, {})).toMatchObject({
      code: ErrorCode.MESSAGE_TOO_LARGE,
      message: expect.stringMatching(/1000000 bytes.*smaller batches.*gregor\.memory\.max\.bytes/)
    })
  }
)

test('an attempt to decompress invalid data fails with a non-retriable error', () => {
  const batch = build({})
  batch.writeInt16BE(CompressionCodec.LZ4, BATCH.ATTRIBUTES)
  expect(refused(withCrc(batch), {}).code).toBe(ErrorCode.INVALID_RECORD)
})
