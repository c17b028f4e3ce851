import { expect, test } from '@jest/globals'
import { type BatchRules, CompressionCodec } from '@gregor/protocol'
import { QuickPreparer } from '../../src/append/quick-preparer.ts'
import { batchOf } from '../support/logs.ts'

const rules: BatchRules = { needsKeys: false, timestamps: undefined, compression: undefined }

test('a burst of compressed batches is left to the thread until the event loop has had its turn', () => {
  // The clock is read before and after each batch. The first two batches take 6 ms each.
  const readings = [0, 6, 6, 12, 12, 13, 15, 16]
  const preparer = new QuickPreparer({ monotonicMs: () => readings.shift()!, wallMs: () => 0 })
  const isPrepared = (compression: CompressionCodec) => preparer.prepare(batchOf(['a'], { compression }), rules)?.ok
  const { GZIP, NONE } = CompressionCodec
  expect([GZIP, GZIP, GZIP, NONE, GZIP, GZIP].map(isPrepared)).toEqual([true, true, undefined, true, undefined, true])
})
