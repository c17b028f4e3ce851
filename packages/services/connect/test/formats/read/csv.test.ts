import { describe, expect, test } from '@jest/globals'
import { readBytes } from '../../support/read-bytes.ts'

const typed = { format: 'csv', 'csv.column.types': 'amount:decimal(2)' }
const textsOf = async (content: string | Buffer, given: Record<string, string> = {}) =>
  (await readBytes(content, { format: 'csv', ...given })).texts
const containing = (text: string) => expect.stringContaining(text)

const clean = 'zip,name,amount\n01234,Müller €,1234.50\n7,"two\nlines, ""quoted""",0.25\n8,上Ċ,\n'
const semicolons = 'zip;name;amount\n01234;Müller €;1234,50\n7;"two\nlines, ""quoted""";0,25\n8;上Ċ;\n'
const expected = [
  '{"zip":"01234","name":"Müller €","amount":1234.50}',
  '{"zip":"7","name":"two\\nlines, \\"quoted\\"","amount":0.25}',
  '{"zip":"8","name":"上Ċ","amount":null}'
]
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le')

describe.each<[string, string | Buffer, Record<string, string>?]>([
  ['quoted line breaks and leading zeros', clean],
  ['no line break at its end', clean.trimEnd()],
  ['semicolons and decimal commas', semicolons],
  ['tabs', semicolons.replaceAll(';', '\t')],
  ['a configured separator', semicolons.replaceAll(';', '^'), { 'csv.separator': '^' }],
  ['commas between thousands', clean.replace('1234.50', '"1,234.50"')],
  ['points between thousands', semicolons.replace('1234,50', '1.234,50')],
  ['no-break spaces between thousands', semicolons.replace('1234,50', '1\u00a0234,50')],
  ['a byte order mark', `\ufeff${clean}`, { 'file.encoding': 'windows-1252' }],
  ['UTF-16LE', utf16(`\ufeff${clean.replaceAll('\n', '\r\n')}`)],
  ['UTF-16BE', utf16(`\ufeff${clean}`).swap16()],
  ['UTF-16 without a mark', utf16(clean)],
  ['UTF-16BE without a mark', utf16(clean).swap16()],
  ['Ctrl-Z at its end', `${clean}\u001a`],
  ['a sep= line', `sep=;\n${semicolons}`],
  ['a title', `Orders of May\n\n${clean}`],
  ['a padded title', `Orders;;\n${semicolons}`],
  ['empty rows', `\n\n${clean.replace('\n7', '\n\n  \n7')}\n\n`],
  ['rows of only separators', `;;\n${semicolons.replace('\n7', '\n;;\n7')};;\n`],
  ['CRLF', clean.replaceAll('\n', '\r\n')],
  ['CR', clean.replaceAll('\n', '\r')],
  ['trailing separators', clean.replaceAll(/(?<!two)\n/g, ',\n')],
  ['no header', clean.replace(/.*\n/, ''), { 'csv.columns': 'zip,name,amount' }],
  ['a header that the config also names', clean.replace('zip', 'ZIP'), { 'csv.columns': 'zip,name,amount' }],
  [
    'a header that is replaced',
    clean.replace(/.*\n/, ',a,a\n'),
    { 'csv.columns': 'zip,name,amount', 'csv.header.line': '1' }
  ]
])('a file with %s', (_form, content, given = {}) => {
  test('gives the same records as a clean file, even when reading resumes after any row', async () => {
    const config = { ...typed, ...given }
    const { rows, texts } = await readBytes(content, config)
    expect(texts).toEqual(expected)
    expect((await readBytes(content, config, undefined, 1)).rows).toEqual(rows)
    for (const [at, { next }] of rows.entries())
      expect((await readBytes(content, config, next, 3)).rows).toEqual(rows.slice(at + 1))
  })
})

test('Windows-1252 is decoded if it is configured or unambiguous, and otherwise the error suggests it', async () => {
  const content = Buffer.from('Größe,unit\nMüller,\u0080\nMichèle,x\nÄé,x\n', 'latin1')
  expect((await textsOf(content, { 'file.encoding': 'windows-1252' }))[1]).toBe('{"Größe":"Michèle","unit":"x"}')
  expect(await textsOf(content)).toEqual([
    '{"Größe":"Müller","unit":"€"}',
    containing('if "Michèle" is spelled correctly, set file.encoding=windows-1252'),
    containing('line 4 is not UTF-8')
  ])
  expect(await textsOf(content, { 'file.encoding': 'utf-8' })).toEqual([containing('line 1 is not UTF-8')])
})

test('UTF-8 text is still decoded as UTF-8 if file.encoding names a code page', async () => {
  const content = Buffer.concat([Buffer.from('a,b\nGröße,Привет\n'), Buffer.from('Spaß\u0093,CAFÉ\u0092S\n', 'latin1')])
  expect(await textsOf(content, { 'file.encoding': 'windows-1252' })).toEqual([
    '{"a":"Größe","b":"Привет"}',
    '{"a":"Spaß“","b":"CAFÉ’S"}'
  ])
})

test.each<[string, Record<string, string>?]>([
  ['0,1|2,3|4'],
  ['1.234,50|7|-0,5'],
  ['12,50|n/a|3,25'],
  ['0,5|0,25|1.250|2.75'],
  ['1.234|007|1E5'],
  ['1,50|01,5|,5', { 'csv.decimal.mark': 'comma' }],
  ['0,5|3,4', { 'csv.column.types': 'b:string' }],
  ['0,5|3,4', { 'csv.column.types': 'a:double' }]
])('an untyped column with the cells %s stays as it was typed', async (cells, given = {}) => {
  const { rows } = await readBytes(`a;b\n1,5;${cells.replaceAll('|', '\n1,5;')}\n`, { format: 'csv', ...given })
  expect(rows).toMatchObject(cells.split('|').map((cell) => ({ value: [expect.anything(), cell] })))
})

test('a date such as 01/02/2026 needs csv.date.order, but 01.02.2026 is read with the day first', async () => {
  const given = { 'csv.column.types': 'day:date,at:timestamp' }
  const content = 'day;at\n01.02.2026;1.2.2026 9:30\n01/02/2026;\n'
  expect(await textsOf(content, given)).toEqual([
    '{"day":"2026-02-01","at":"2026-02-01T09:30:00Z"}',
    containing('set csv.date.order=dmy')
  ])
  expect((await textsOf(content, { ...given, 'csv.date.order': 'mdy' }))[1]).toBe('{"day":"2026-01-02","at":null}')
})

test.each<[string, Record<string, string>?]>([
  ['name,score\nAnn,1\n\nBen,absent\nCy,3\n', { 'csv.header.line': '1' }],
  ['name,score\nAnn,1\n\nBen,n/a\nCy,3\n'],
  ['name,score\nAnn,1\n\nBen,\nCy,3\n'],
  ['id,score\n1,1\n\n2,n/a\n3,3\n'],
  ['name,score\n\nAnn,1\n\nBen,n/a\n\nCy,3\n'],
  ['name,city\nAnn,Graz\n\nBen,Linz\nCy,Wien\n']
])('in %j, the row after the empty row is not mistaken for a header', async (content, given = {}) => {
  expect((await readBytes(content, { format: 'csv', ...given })).rows.filter((row) => 'value' in row)).toHaveLength(3)
})

test('a stray quote in the first row is not mistaken for a second header', async () => {
  expect(await textsOf('id,name\n1,"5" disk\n2,b\n')).toEqual([
    containing('line 2 has a quote'),
    '{"id":"2","name":"b"}'
  ])
})

test('an invalid UTF-8 byte causes only its own row to be rejected, even near the end of a large file', async () => {
  const texts = await textsOf(Buffer.from(`a,b\n${`x,${'y'.repeat(200)}\n`.repeat(3000)}cr\u00e8me,z\nx,y\n`, 'latin1'))
  expect(texts.slice(3000)).toEqual([containing('line 3002 is not UTF-8'), '{"a":"x","b":"y"}'])
})

test.each<[string, string | Buffer, string]>([
  ['duplicate column names', 'a,b,a\n1,2,3\n', 'has the column "a" twice'],
  ['no header', '1,2,3\n4,5,6\n', 'specify the column names with csv.columns'],
  [
    'export details that are as wide as the table',
    'Account;Main\nDate;2026-01-02\n;\nname;amount\nAnn;1,50\n',
    'set csv.header.line=4 if it is the header, or csv.header.line=1 if it is data'
  ],
  [
    'two blocks of export details',
    'Account,Main\nBy,Ann\n\nShop,North\nRows,2\n\nname,amount\nAnn,1\nBen,n/a\n',
    'set csv.header.line=7 if it is the header, or csv.header.line=1 if it is data'
  ],
  ['a line that may be a comment above its only column', '# People\nname\nAnn\n', 'line 1 looks like a comment'],
  ['comments above its only column', '# Exported: today\n# Source: shop\nname\nAnn\n', 'line 1 looks like a comment'],
  ['a header that is too long', `${'x'.repeat(1 << 21)}\na,b,c\nd,e,f\n`, 'line 1 is longer than line.max.bytes'],
  ['an ambiguous separator', 'a,b;c\nd,e;f\n', 'choose one with csv.separator'],
  ['a header that is not UTF-8', Buffer.from('Ann\u00e9e pi\u00e8ce,b\nx,y\n', 'latin1'), 'line 1 is not UTF-8'],
  ['the format of a workbook', 'PK\u0003\u0004rest', 'save the sheet as "CSV UTF-8"']
])('a file with %s is unreadable, and the message names the cause', async (_form, content, cause) => {
  const texts = await textsOf(content)
  expect(texts).toEqual([containing(cause)])
  expect(texts[0]).toMatch(/^unreadable/)
})

test.each([
  ['too many cells', 'x,1,2,3', 'line 3 has 4 cells'],
  ['a value below an empty header', 'x,1,y', 'column 3, which has no name'],
  ['a stray quote', '"5" disk,1,', 'line 3 has a quote that is misplaced'],
  ['text in a column of numbers', 'x,n/a,', 'line 3, column "amount": "n/a" is not a number'],
  ['too many decimal places', 'x,0.125,', 'has more than 2 decimal places'],
  ['the header', 'name,amount,', 'line 3 repeats the header'],
  ['too many bytes', `${'x'.repeat(500)},1,`, 'line 3 is longer than line.max.bytes (100)']
])('a row with %s is rejected, and the rows around it are read', async (_form, row, cause) => {
  const content = `name,amount,\na,1,\n${row}\r\nb,2,\n`
  for (const chunkBytes of [1, 7, 1000]) {
    const { texts, rows } = await readBytes(content, { ...typed, 'line.max.bytes': '100' }, undefined, chunkBytes)
    expect(texts).toEqual(['{"name":"a","amount":1.00}', containing(cause), '{"name":"b","amount":2.00}'])
    expect(rows[2]!.next).toMatchObject({ byte: content.length, line: 4 })
  }
})

test('an unclosed quote is reported with its line number after the preceding rows have been read', async () => {
  expect(await textsOf('a,b\nx,y\n"open,y\nx,y\n')).toEqual([
    '{"a":"x","b":"y"}',
    'unreadable: line 3 has a quote that is never closed'
  ])
})

test('a row labeled "Total" is rejected if it is the last row, and is read as data elsewhere', async () => {
  const { texts } = await readBytes('name,amount\nTotal,1\nb,2\nTotal,3\n\n', typed, undefined, 1)
  expect(texts).toEqual([
    '{"name":"Total","amount":1.00}',
    '{"name":"b","amount":2.00}',
    containing('line 4 looks like a row of totals')
  ])
})

test('an ambiguous number is rejected until the decimal mark is known', async () => {
  const content = 'name;amount\na;1.230\n'
  expect(await textsOf(content, typed)).toEqual([
    containing('could be 1.230 or 1230; set csv.decimal.mark=point or csv.decimal.mark=comma')
  ])
  expect(await textsOf(content, { ...typed, 'csv.decimal.mark': 'comma' })).toEqual(['{"name":"a","amount":1230.00}'])
})

test('reading resumes at a position that release 0.3.0 stored', async () => {
  const content = 'Orders\n\nname;amount\n"a\nb";2,5\nc;1.230\nd\n'
  const stored = { byte: 30, line: 5, checksum: 3473473053, decimalMark: 'comma' } as const
  expect((await readBytes(content, typed)).rows[0]!.next).toEqual(stored)
  expect((await readBytes(content, typed, stored)).texts).toEqual([
    '{"name":"c","amount":1230.00}',
    '{"name":"d","amount":null}'
  ])
})

test('a quote that stays open is not followed beyond line.max.bytes', async () => {
  expect(await textsOf(`a,b\n1,2\n3,"x\n${'4,y\n'.repeat(500)}`, { 'line.max.bytes': '100' })).toEqual([
    '{"a":"1","b":"2"}',
    containing('line 3 has a quote that is not closed within 100 bytes')
  ])
})

test('a position stores a decimal mark that was detected late in the file', async () => {
  const content = `name;amount\n${'a;1\n'.repeat(200)}b;2,5\nc;1.230\n`
  const { rows } = await readBytes(content, typed)
  expect((await readBytes(content, typed, rows[200]!.next)).texts).toEqual(['{"name":"c","amount":1230.00}'])
})

test('typed columns are matched loosely by name, and keep all digits', async () => {
  const given = { 'csv.column.types': 'order_id:integer,ok:boolean,rate:double,day:date,at:timestamp,time:time' }
  const header = 'Order ID,ok,rate,day,at,time\n'
  expect(
    await textsOf(
      `${header}9007199254740993,TRUE,0.5,2026-01-31,2026-01-31 14:30:00+01:00,9:05\n${'9'.repeat(19)},,,,,\n1,,,01/02/2026,,\n`,
      given
    )
  ).toEqual([
    expect.stringMatching(
      /^\{"order_id":9007199254740993,"ok":true,"rate":0.5,"day":"2026-01-31","at":"2026-01-31T13:30:00Z?","time":"09:05:00"\}$/
    ),
    containing('does not fit in 64 bits'),
    containing('set csv.date.order')
  ])
  expect(await textsOf('a,b\nx,y\n', given)).toEqual([containing('it has no column "order_id"')])
})
