import { expect, test } from '@jest/globals'
import { batchesOf, buildRecordBatch, CompressionCodec } from '@gregor/protocol'
import { FetchedRecords } from '../../../../../clients/client/src/fetch.ts'
import type { PrintOptions } from '../../../src/commands/consume/print-record.ts'
import { linePrinter, type PrintLimits } from '../../../src/commands/consume/printed-lines.ts'

const place = { topic: 't', partition: 0 }
const values = ['a', null, '', 'x'.repeat(70_000), 'Zürich\0', 'b', null, 'c']

/**
 * Returns batches of three or more records, starting at offset 10. Compaction has removed offset 13 and the offsets at
 * the end.
 */
function fetched(fromOffset: number): FetchedRecords {
  const recordAt = (index: number) => ({
    key: Buffer.from(`key ${index}`),
    value: values[index] === null ? null : Buffer.from(values[index]!),
    headers: index % 2 === 0 ? [] : [{ key: 'h', value: Buffer.from('header') }],
    timestamp: 1000 + index
  })
  const bytes = Buffer.concat([
    buildRecordBatch({ baseOffset: 10, records: [0, 1, 2].map(recordAt) }),
    buildRecordBatch({ baseOffset: 14, compression: CompressionCodec.GZIP, records: [3, 4].map(recordAt) }),
    buildRecordBatch({ baseOffset: 16, records: [5, 6, 7].map(recordAt) })
  ])
  return new FetchedRecords(bytes, [...batchesOf(bytes)], fromOffset)
}

function printed(options: PrintOptions, fromOffset: number, limits: Partial<PrintLimits>) {
  const all = { endOffset: Infinity, recordsMax: Infinity, ...limits }
  const lines = [...linePrinter(options)(place, fetched(fromOffset), all)]
  return {
    text: Buffer.concat(lines.map(({ bytes }) => Buffer.from(bytes))).toString('latin1'),
    records: lines.reduce((sum, { records }) => sum + records, 0),
    nextOffset: lines.at(-1)?.nextOffset
  }
}

const textOf = (from: number, to: number): string =>
  Buffer.from(
    values
      .slice(from, to)
      .map((value) => `${value ?? 'null'}\n`)
      .join('')
  ).toString('latin1')

test.each<[string, number, Partial<PrintLimits>, [number, number], number]>([
  ['everything', 10, {}, [0, 8], 19],
  ['starting inside a batch', 11, {}, [1, 8], 19],
  ['stopping at an offset', 10, { endOffset: 17 }, [0, 6], 17],
  ['stopping at a compacted offset', 10, { endOffset: 13 }, [0, 3], 14],
  ['stopping after a number of records', 12, { recordsMax: 2 }, [2, 4], 15],
  ['nothing', 10, { endOffset: 10 }, [0, 0], 10]
])('prints the same lines with and without a template when %s', (_, fromOffset, limits, [from, to], nextOffset) => {
  const expected = { text: textOf(from, to), records: to - from, nextOffset }
  expect(printed({ terminal: false }, fromOffset, limits)).toEqual(expected)
  expect(printed({ terminal: false, format: '%v' }, fromOffset, limits)).toEqual(expected)
})
