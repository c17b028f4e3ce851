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

/** Returns the command's records or its error, and what the source makes of the same file. */
const byBoth = async (content: string): Promise<[string[], string[]]> => [
  (await byCommand(Buffer.from(content), 7)).texts,
  (await readBytes(content, { format: 'csv' })).texts
]

test.each([
  '12%|15%|7%',
  '12%',
  '$5.00|-$1,200.00|n/a|€3',
  '31-Jan-26|1-Feb-26|15-Mar-26',
  'January 31, 2026|May 2, 2026',
  '2 kg|500 g|1.5 kg',
  'A-17|B-4|C-220',
  'user17|user4',
  '9:30 AM|12:05 PM',
  '12 Main St|5 Old Oak Road',
  'https://a.example/x|http://b.example',
  '550e8400-e29b-41d4-a716-446655440000|f47ac10b-58cc-4372-a567-0e02b2c3d479'
])('the header is missing if a column has the cells %s from its first row on', async (column) => {
  const content = column.split('|').map((cell, at) => `${['Ann', 'Bob', 'Cy', 'Di'][at]},"${cell}"\n`)
  for (const texts of await byBoth(content.join('')))
    expect(texts).toEqual([expect.stringMatching(/line 1 does not look like a header.*columns/)])
})

test.each([
  'Q1,Q2\n12%,15%\n7%,9%',
  'Q1,Q2\nA1,B2\nC3,A1',
  'shop,Jan-26,Feb-26\nBern,$5,$6\nGraz,$7,$8',
  'product,2024,2025\nnails,5%,6%\nbolts,7%,8%',
  'who,Address 2\nAnn,Suite 5\nBob,Flat 7',
  'who,ICD10\nAnn,M54\nBob,J45',
  'name,1st choice\nAnn,2nd floor\nBob,3rd floor',
  'part,25%,50%\nbolt,1.5,2\nnut,3,4',
  'name,city,n\nAnn,Bern,1\nCy,,',
  'name,city,n\nAnn,Bern,1\nMary Ann Lee',
  'name,city,n\nAnn,Bern,1\nBank of New York Inc,,',
  'name,city,n\n\nAnn,Bern,1\n\nMary Ann,,',
  'id,city,n\n1,Bern,1\n2a,,',
  'film,year\nAlien: Covenant,2017\nDune: Part Three,',
  'name,city,n\nSource: annual report,,\nAnn,Bern,1'
])('%j is a header and two records', async (content) => {
  const [names, ...rows] = content.split(/\n+/).map((line) => line.split(','))
  const expected = rows.map((row) => Object.fromEntries(names!.map((name, at) => [name, row[at] ?? ''])))
  for (const texts of await byBoth(`${content}\n`)) expect(texts.map((json) => JSON.parse(json))).toEqual(expected)
})

const twelveRows = Array.from({ length: 12 }, (_, at) => `shop ${'abcdefghijkl'[at]},${at}`).join('\n')

test.each([
  'name,city\nAnn,Bern\nBob,Graz',
  'name,city',
  'person,town\nAnn,Bern',
  'name,score\nAnn,1\nBob,absent',
  'Ann,1\nBob,2',
  'file,pages\nReport 1,5\nReport 2,6',
  'role,who\nUser,Ann\nUser,Bob\nUser,Cy',
  'fruit\napple\npear\nplum',
  `place,sales\n${twelveRows}`,
  `place,sales\n${twelveRows}`.replaceAll(/$/gm, ',')
])('the table %j is not skipped as a title', async (first) => {
  const line = first.split('\n').length + 2
  for (const second of ['Cy,Wien,AT\nDi,Rom,IT\nEd,Oslo,NO\nFy,Riga,LV', 'sku,qty,price\nA,1,2'])
    for (const texts of await byBoth(`${first}\n\n${second}\n`))
      expect(texts).toEqual([expect.stringMatching(`line 1\\b.* or line ${line}; .*header.line`)])
})

test('a table is not skipped above a header that has the given names or types', async () => {
  for (const given of [{ 'csv.columns': 'sku,qty,price' }, { 'csv.column.types': 'qty:integer,price:integer' }])
    expect(
      (await readBytes(`place,sales\n${twelveRows}\n\nsku,qty,price\nA,1,2\n`, { format: 'csv', ...given })).texts
    ).toEqual([expect.stringContaining('line 1, which seems to start another table, or line 15')])
})

test.each([
  'Account,123\nPeriod,January',
  'Account,Main\nFrom,2026-01-01\nTo,2026-01-31',
  'Customer,Acme\nRegion,North',
  'Konto,123\nZeitraum,Januar',
  'Bank,Sparkasse\nInhaber,Ann\nSaldo,12.50',
  'Laden:,Nord\nLeitung:,Ann',
  'Acme Ltd\nSales report\nJanuary 2026\nAll shops'
])('the details %j are skipped', async (details) => {
  for (const texts of await byBoth(`${details}\n\nday,shop,n\nMon,Bern,1\n`))
    expect(texts).toEqual(['{"day":"Mon","shop":"Bern","n":"1"}'])
})

test.each([
  'Source: annual report,,',
  'Source: annual report',
  'Source: annual report, page 3',
  '* provisional,,',
  'Generated on 2026-01-31,,',
  'All figures are rounded to thousands.,,',
  ',,\nMade with care,,',
  'Source: annual report,,\nConfidential,,'
])('the footer %j is no record', async (footer) => {
  const [command, source] = await byBoth(`name,city,n\nAnn,Bern,1\n${footer}\n`)
  expect(command.at(-1)).toMatch(/looks like a note below the table.*--header-line 1/)
  expect(source.filter((json) => json.startsWith('{'))).toEqual(['{"name":"Ann","city":"Bern","n":"1"}'])
  expect(source.at(-1)).toMatch(/looks like a note below the table.*csv.header.line=1/)
})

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
