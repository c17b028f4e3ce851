import { expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { BatchBuilder, buildRecordBatch, CompressionCodec } from '../../src/index.ts'

const bytes = fc.option(fc.uint8Array({ maxLength: 2000 }).map((value) => Buffer.from(value)))
const record = fc.record({
  key: bytes,
  value: bytes,
  headers: fc.array(fc.record({ key: fc.string({ maxLength: 5 }), value: bytes }), { maxLength: 3 }),
  timestamp: fc.integer({ min: -1, max: 2 ** 45 })
})

test('a batch that is built incrementally matches the output of buildRecordBatch, even if the builder is reused', () => {
  const options = { compression: CompressionCodec.GZIP, producerId: 5, producerEpoch: 1, baseSequence: 7 }
  const property = fc.property(fc.array(record, { minLength: 1, maxLength: 8 }), (records) => {
    const builder = new BatchBuilder()
    for (const [index, each] of records.entries()) {
      builder.add(each)
      const so = buildRecordBatch({ records: records.slice(0, index + 1) })
      expect([builder.count, builder.bytes, builder.build().equals(so)]).toEqual([index + 1, so.length, true])
    }
    expect(builder.build(options)).toEqual(buildRecordBatch({ records, ...options }))
  })
  fc.assert(property, { numRuns: 50 })
})
