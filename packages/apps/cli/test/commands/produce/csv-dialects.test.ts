import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { readBytes } from '../../../../../services/connect/test/support/read-bytes.ts'
import { csvRecords } from '../../../src/commands/produce/csv-records.ts'
import { chunksOf } from '../../support/input.ts'

// These tests write a known table in many ways, and compare what both interfaces read with that table.

const text = fc.oneof(
  fc.constantFrom('', 'Bern', 'Müller', '上海', '24" monitor', '5 " x 3"', '0,1', '1.234,50', '007', 'n/a', '# 1'),
  fc.string({ unit: fc.constantFrom(...'a1é,;\t|"\n '.split('')), maxLength: 6 })
)
const tables = fc.record({
  names: fc.constantFrom(
    ['id', 'name', 'note'],
    ['product', '2024', '2025'],
    ['', 'a', 'b'],
    ['Nr.', 'Größe in "', 'Preis, netto'],
    ['k', 'two\nlines', 'v']
  ),
  // The first column has numbers and the first row is complete, so that the table is never ambiguous.
  rows: fc
    .array(fc.tuple(text, text), { maxLength: 8 })
    .map((rows) => [['7', '8'], ...rows].map((row, at) => [`${at}`, ...row]))
})
const dialects = fc.record({
  separator: fc.constantFrom(',', ';', '\t', '|'),
  quotesAll: fc.boolean(),
  hasBareQuotes: fc.boolean(),
  padding: fc.constantFrom('', '', ' '),
  rowEnd: fc.constantFrom('exact', 'short', 'separator'),
  lineEnd: fc.constantFrom('\n', '\r\n', '\r'),
  hasLastLineEnd: fc.boolean(),
  encoding: fc.constantFrom('utf-8', 'utf-8 with mark', 'utf-16le', 'utf-16be'),
  hasSepLine: fc.boolean(),
  title: fc.constantFrom(
    [],
    [],
    ['Stock'],
    ['Stock of 5" disks', ''],
    ['# Source: shop', '# By: Ann'],
    ['By,Ann', ',,'],
    ['', '']
  ),
  emptyRowsAfter: fc.subarray([1, 2, 5, 9]),
  chunkBytes: fc.constantFrom(1, 5, 64, 65_536)
})

type Drawn<Source> = Source extends fc.Arbitrary<infer Item> ? Item : never

function written({ names, rows }: Drawn<typeof tables>, dialect: Drawn<typeof dialects>): Buffer {
  const { separator, rowEnd, lineEnd, encoding } = dialect
  const cellOf = (cell: string): string =>
    dialect.quotesAll ||
    /^[\s"]|\s$|\n/.test(cell) ||
    cell.includes(separator) ||
    (cell.includes('"') && !dialect.hasBareQuotes)
      ? `"${cell.replaceAll('"', '""')}"`
      : cell
  const lines = [names, ...rows].flatMap((row, at) => {
    const isUnended = at === rows.length && !dialect.hasLastLineEnd
    const cells = rowEnd === 'short' && !isUnended ? row.slice(0, row.findLastIndex((cell) => cell !== '') + 1) : row
    const line = cells.map(cellOf).join(separator + dialect.padding) + (rowEnd === 'separator' ? separator : '')
    return dialect.emptyRowsAfter.includes(at) ? [line, separator.repeat(at % 3)] : line
  })
  const top = [
    ...(dialect.hasSepLine ? [`sep=${separator}`] : []),
    ...dialect.title.map((line) => line.replaceAll(',', separator))
  ]
  const content = `${[...top, ...lines].join('\n')}${dialect.hasLastLineEnd ? '\n' : ''}`.replaceAll('\n', lineEnd)
  const bytes = Buffer.from(
    encoding === 'utf-8' ? content : `\ufeff${content}`,
    encoding.includes('16') ? 'utf16le' : 'utf8'
  )
  return encoding === 'utf-16be' ? bytes.swap16() : bytes
}

async function byCommand(file: Buffer, chunkBytes: number): Promise<{ texts: string[]; isComplete: boolean }> {
  const context = {
    clock: { wallMs: () => 0, monotonicMs: () => 0 },
    pause: () => new Promise<void>(() => {}),
    remark() {}
  }
  const texts: string[] = []
  try {
    for await (const records of csvRecords(context, chunksOf(file, chunkBytes), {
      lines: 'csv',
      lineBytesMax: 1000,
      schemas: {}
    }))
      texts.push(...records.map(({ value }) => Buffer.from(value!).toString()))
    return { texts, isComplete: true }
  } catch (error) {
    expect(error).toMatchObject({ name: 'CommandError', message: expect.stringMatching(/line \d|--separator/) })
    return { texts: [...texts, String(error)], isComplete: false }
  }
}

const numRuns = Number(process.env['CSV_ROUNDS'] ?? 400)

test('the command and the file source read the table that was written, in any dialect', async () => {
  await fc.assert(
    fc.asyncProperty(tables, dialects, fc.nat(), async (table, dialect, stop) => {
      const file = written(table, dialect)
      const expected = table.rows.map((row) =>
        Object.fromEntries(table.names.map((name, at) => [name || 'column1', row[at]]))
      )
      const { rows, texts } = await readBytes(file, { format: 'csv' }, undefined, dialect.chunkBytes)
      expect((await byCommand(file, dialect.chunkBytes)).texts).toEqual(texts)
      expect(texts.map((json) => JSON.parse(json))).toEqual(expected)
      const at = stop % rows.length
      expect((await readBytes(file, { format: 'csv' }, rows[at]!.next)).texts).toEqual(texts.slice(at + 1))
    }),
    { seed: 1, numRuns }
  )
})

test('both interfaces accept the same files, however damaged, and read the same records from them', async () => {
  const pieces = fc.constantFrom('a', 'name', '1', '2024', 'Total', '# ', ' ', '"', ',', ',', ';', '\n', '\n', '\r\n')
  await fc.assert(
    fc.asyncProperty(
      fc.string({ unit: pieces, maxLength: 40, size: 'max' }),
      fc.integer({ min: 1, max: 9 }),
      async (content, size) => {
        const source = await readBytes(content, { format: 'csv' })
        const command = await byCommand(Buffer.from(content), size)
        expect(command.isComplete).toBe(source.texts.every((json) => json.startsWith('{')))
        if (command.isComplete) expect(command.texts).toEqual(source.texts)
      }
    ),
    { seed: 1, numRuns }
  )
})
