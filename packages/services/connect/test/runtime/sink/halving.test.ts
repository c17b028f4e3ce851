import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { RecordError } from '@gregor/data'
import type { SinkRecord } from '../../../src/kit/index.ts'
import { endsOf, writeHalving } from '../../../src/runtime/sink/halving.ts'

const recordAt = (partition: number, offset: number, isBad: boolean): SinkRecord => ({
  topic: 'orders',
  keySchema: null,
  key: null,
  valueSchema: null,
  value: isBad,
  origin: { topic: 'orders', partition, offset }
})

describe('writeHalving', () => {
  test('writes or rejects each record once and in order, before its offset advances', async () => {
    const shapes = fc.array(fc.tuple(fc.nat(2), fc.nat(9)), { maxLength: 60 })
    const property = fc.asyncProperty(shapes, async (shape) => {
      const records = shape.map(([partition, kind], offset) => recordAt(partition, offset, kind === 0))
      const handled: SinkRecord[] = []
      const passed = new Map<number, number>()
      await writeHalving(
        { records, ends: endsOf(records) },
        {
          write: async (batch) => {
            if (batch.records.some(({ value }) => value)) throw new RecordError('bad')
            handled.push(...batch.records)
            for (const { partition, offset } of batch.ends) passed.set(partition, offset)
            const skipped = records
              .slice(handled.length)
              .filter(({ origin }) => origin.offset < (passed.get(origin.partition) ?? 0))
            expect(skipped).toEqual([])
          },
          reject: async (record) => {
            expect(record.value).toBe(true)
            handled.push(record)
          }
        }
      )
      expect(handled).toEqual(records)
      expect(passed).toEqual(new Map(endsOf(records).map(({ partition, offset }) => [partition, offset])))
    })
    await fc.assert(property, { seed: 1, numRuns: 50 })
  })

  test('rejects no record if the target fails', async () => {
    const ports = {
      write: () => Promise.reject(new Error('disk full')),
      reject: () => Promise.reject(new Error('rejected'))
    }
    await expect(writeHalving({ records: [recordAt(0, 0, false)], ends: [] }, ports)).rejects.toThrow('disk full')
  })
})
