import { describe, expect, test } from '@jest/globals'
import type { SchemaType } from '@gregor/data'
import { compileCodec } from '@gregor/schemas/engine'
import fc from 'fast-check'
import { csvRecords } from '../../../src/commands/produce/csv-records.ts'
import { chunksOf } from '../../support/input.ts'

type Options = Partial<Parameters<typeof csvRecords>[2]>

const context = (remarks: string[]) => ({
  clock: { wallMs: () => 0, monotonicMs: () => 0 },
  pause: () => new Promise<void>(() => {}),
  remark: (line: string) => void remarks.push(line)
})

const defaults = { lines: 'csv', lineBytesMax: 1000, schemas: {} } as const

async function recordsOf(input: string | Buffer, options: Options = {}, size?: number, remarks: string[] = []) {
  const records = []
  for await (const block of csvRecords(context(remarks), chunksOf(input, size), { ...defaults, ...options }))
    records.push(...block)
  return records.map(({ key, value }) => [key, value].map((bytes) => bytes && Buffer.from(bytes).toString()))
}

const valuesOf = async (...args: Parameters<typeof recordsOf>) => (await recordsOf(...args)).map(([, value]) => value)

describe('CSV without a schema', () => {
  const clean = 'id,name,note\n01,Müller,"5 €, ""paid"""\n2,Ben,"two\nlines"\n3,Chloé,\n'
  const expected = [
    '{"id":"01","name":"Müller","note":"5 €, \\"paid\\""}',
    '{"id":"2","name":"Ben","note":"two\\nlines"}',
    '{"id":"3","name":"Chloé","note":""}'
  ]
  const separated = (separator: string): string => clean.replaceAll(/,(?! )/g, separator)

  test.each<[string, string | Buffer, Options?]>([
    ['a clean file', clean],
    ['semicolons', separated(';')],
    ['tabs', separated('\t')],
    ['bars', separated('|')],
    ['spaces after separators', separated(', ')],
    ['a sep= line', `sep=:\r\n${separated(':')}`],
    ['CRLF', clean.replaceAll('\n', '\r\n')],
    ['CR CR LF', clean.replaceAll(/(?<!two)\n/g, '\r\r\n')],
    ['CR', clean.replaceAll('\n', '\r')],
    ['a byte-order mark', `\ufeff${clean}`],
    ['UTF-16', Buffer.from(`\ufeff${separated('\t')}`, 'utf16le')],
    ['Windows-1252', Buffer.from(clean.replace('€', '\u0080'), 'latin1'), { encoding: 'windows-1252' }],
    ['Windows-1252 that is unambiguous', Buffer.from(clean.replace('€', '\u0080'), 'latin1')],
    ['UTF-16 without a mark', Buffer.from(clean, 'utf16le')],
    ['a short row', clean.replace('Chloé,', 'Chloé')],
    ['a title', `Orders\n${clean}`],
    ['a padded title', `Orders,,\n,,\n${clean}`],
    ['a title with another separator', `Orders, all of them\n${separated(';')}`],
    ['a title with two cells', `Orders,May\n\n${clean}`],
    ['a padded title with two cells', `Orders,2026-05,\n,,\n${clean}`],
    ['a title that is wider than the table', `Orders, May, north, all\n\n${clean}`],
    ['titles of several widths', `Orders,May\nAll shops\n,,\n${clean}`],
    ['a comment that has the shape of the header', `# a,b,c\n${clean}`],
    ['a comment above padded export details', `# Shop,May,north\nExported,2026-01-02,\n,,\n${clean}`],
    ['export details', `Exported,2026-01-02\nBy,Ann\n\n${clean}`],
    ['comments', `# one, two, three\n# four\n${clean}`],
    ['empty rows', `\n${clean.replace('2,Ben', ',,\n  \n2,Ben')},,\n\n`],
    ['an empty last column', clean.replaceAll(/(?<!two)\n/g, ',\n')],
    ['a stated header line', `5" disks,b,c\n${clean}`, { headerLine: 2 }],
    ['no header', clean.slice(13), { columns: ['id', 'name', 'note'] }],
    ['a header that is replaced', clean.replace('id,name', 'a,a'), { columns: ['id', 'name', 'note'], headerLine: 1 }],
    ['a title above a header that the options name', `Orders\n\n${clean}`, { columns: ['id', 'name', 'note'] }],
    ['a header that the options also name', clean.replace('id', 'ID'), { columns: ['id', 'name', 'note'] }]
  ])('reads the same records from a file with %s', async (_, input, options = {}) => {
    for (const size of [1, 7, 65_536]) expect(await valuesOf(input, options, size)).toEqual(expected)
  })

  test.each<[string | Buffer, RegExp, Options?]>([
    [Buffer.from('a,b\n1,Michèle\n', 'latin1'), /^line 2 is not UTF-8; if "Michèle" .*--encoding windows-1252/],
    ['PK\u0003\u0004abc', /workbook/],
    ['{"a":"b","c":1}\n', /^line 1 looks like JSON/],
    ['a,b\n1,"x\ny"\n2,x,y\n', /^line 4 has 3 cells, but the header in line 1 has 2/],
    ['{"a":1}\n{"a":2}\n', /^line 1 looks like JSON/],
    ['a,b,c\n1,x,\n2,x,y,\n', /^line 3 has 4 cells, but the header in line 1 has 3/],
    ['a,b,c\n1,x,y\n2,x', /^line 3 has 2 cells.*may be cut off/],
    ['a,b\n1,"x\n2,y\n3,"z"\n', /^line 2 has a quote that is not closed properly in line 4/],
    ['"a,b\n1,x\n', /^line 1 has a quote that is never closed/],
    ['a,b\n1,2\n3,"x\n4,y\n', /^line 3 has a quote/],
    ['a,b\n1,2\n3,"x"y\n', /^line 3 has a quote/],
    ['a,a\n1,2\n', /column "a" twice/],
    ['a,b,\n0,x,\n1,x,y\n', /^line 3 has a value in column 3, which has no name/],
    ['Ann,1990\nBen,1985\n', /^line 1 does not look like a header/],
    ['Ann,2020,2021\nBen,2018,2022\n', /^line 1 does not look like a header/],
    ['nails,2000\nbolts,15\n', /^line 1 does not look like a header/],
    ['a,b\n1,x\n# checked\n2,y\n', /^line 3 looks like a comment/],
    ['a,b,c\nx,y,z\nu;v;w\nx,y,z\n', /^line 3 seems to have another separator/],
    ['a,b\nx,y\n\nMade with care\nPage1\n', /^line 4 looks like a note below the table/],
    ['```csv\na,b\nx,1\n```\n', /^line 4 looks like a note below the table/],
    ['a,b\n1,y\n(1 row)\n', /^line 3 looks like a note below the table/],
    ['Orders\n1,x\n', /^line 1 looks like a title/, { columns: ['a', 'b'] }],
    ['1,Ann\n2,Ben\n', /^line 1 does not look like a header/],
    ['name\nSmith, John\nDoe, Jane\n', /could be line 1 \(a single column\) or line 2/],
    ['By:,Ann\n\na,b\nx,y\n', /could be line 1 or line 3/],
    ['a\nx\ny,z,w\n', /could be line 1 \(a single column\) or line 3/],
    ['# name,city\nAnn,Graz\nBen,Linz\n', /could be line 1, which begins like a comment, or line 2/],
    ['# by Ann, Graz, May\n1,Ann,x\n2,Ben,y\n', /^line 2 does not look like a header/],
    ['Contacts,May\n\nname,email\nAnn,a@b.at\nBen,\n', /could be line 1 or line 3/],
    ['a,b\nx,y,z\nu,v,w\n', /^line 2 has 3 cells, but the header in line 1 has 2/],
    ['a,b\n1,y,z\n2,v,w\n', /^line 2 has 3 cells, but the header in line 1 has 2/],
    ['a,b\nx,y,z\nu,3\n', /^line 2 has 3 cells/],
    ['name,city\nAnn,Graz,n/a\nBen,Linz,7\nCy,Wien,8\n', /^line 2 has 3 cells/],
    ['```csv\nname\nAnn\n```\n', /^line 1 does not look like a header/],
    ['a,b;c\nx,y;z\n', /"," or by ";"/],
    ['a,b\n,kg\nx,1\ny,2\n', /^line 2 looks like a row of units/],
    ['a,b\nx,1\nTotal,1\n\n', /^line 3 looks like a row of totals/],
    ['a,b\nx,y\n\ufeffa,b\nx,z\n', /^line 3 repeats the header/],
    ['a,b\n1,2\n', /has no column "id"; it has "a", "b"/, { keyColumn: 'id' }],
    ['a,b\n1,2\n', /^line 9 has no column names/, { headerLine: 9 }]
  ])('rejects %j', async (input, message, options = {}) => {
    await expect(valuesOf(input, options)).rejects.toThrow(message)
  })

  test.each([
    ['# of items,name\n3,Ann\n', '{"# of items":"3","name":"Ann"}'],
    ['# Source: shop\n# x;y\n1,5;2\n', '{"# x":"1,5","y":"2"}'],
    ['# one, two\nname,age\nAnn,7\n', '{"name":"Ann","age":"7"}'],
    ['People,May,north\n\nname,city\nAnn,Graz\n', '{"name":"Ann","city":"Graz"}'],
    ['# a,b,c\na,b,c\nx,y,z\n', '{"a":"x","b":"y","c":"z"}'],
    ['name,city\n\nAnn,Graz\n', '{"name":"Ann","city":"Graz"}'],
    ['Orders\nshop,total\nBern,7\n', '{"shop":"Bern","total":"7"}'],
    ['product,2024,2025\nnails,1,2\n', '{"product":"nails","2024":"1","2025":"2"}'],
    ['country,2024\nPeru,7\n', '{"country":"Peru","2024":"7"}'],
    ['Laden;01.01.2026;01.02.2026\nBern;1,5;2\n', '{"Laden":"Bern","01.01.2026":"1,5","01.02.2026":"2"}'],
    [',a,b\n0,1,x\n', '{"column1":"0","a":"1","b":"x"}'],
    [',a\n0,x\n', '{"column1":"0","a":"x"}'],
    [',0,1\n0,7,8\n', '{"column1":"0","0":"7","1":"8"}'],
    [',Title,\n,a,b\n,1,2\n', '{"a":"1","b":"2"}'],
    ['"a\nb",c\n1,2\n', '{"a\\nb":"1","c":"2"}']
  ])('finds the header of %j', async (input, value) => {
    expect(await valuesOf(input)).toEqual([value])
  })

  test.each([
    ['Account;Main\nDate;2026-01-02\n;\nname;amount\nAnn;1,50\n', 'add --header-line 4 if it is the header'],
    ['Account,Main\nBy,Ann\n\nShop,North\nRows,2\n\nname,n\nAnn,1\nBen,-\n', 'add --header-line 7 if'],
    ['Account,Main\nRows,1\n\n# of items,price\n1,2\n', 'add --header-line 4 if'],
    ['key,value\nhost,a\n\nuser,ann\nport,5432\n', 'or --header-line 1 if it is data'],
    ['Exported by,Sales\n\nname,city\nAda,Bern\nBo,Graz\n', 'add --header-line 3 if'],
    ['Laden,Nord\n\nVorname,Ort\nAda,Bern\nBo,Graz\n', 'add --header-line 3 if'],
    ['Report,Staff\nTeam,Sales\n\nperson,town\nAda,Bern\nBo,Graz\n', 'add --header-line 4 if'],
    ['Shop,North\nTeam,Sales\n\nname,city\nAda,Bern\nBo,Graz\n', 'add --header-line 4 if'],
    ['Exported by,Sales\nperson,town\nAda,Bern\n', 'add --header-line 2 if'],
    ['Region,North\nname,city\nAda,7\n', 'add --header-line 2 if'],
    ['Details,Values\npart,weight_kg\nbolt,1.5\n', 'add --header-line 2 if'],
    ['part,weight\ntext,kg\nbolt,1.5\n', 'add --header-line 2 if'],
    ['Shop,North\nname,n\nAda,1\nBo,2\n', 'add --header-line 2 if'],
    ['Staff, May, north\nperson,town\nAda,Bern\n', 'add --header-line 2 if'],
    ['Person,,Place\nfirst,last,town\nAda,Lee,Bern\n', 'add --header-line 2 if'],
    ['time,temp\ns,K\n0,290\n1,291\n', 'add --header-line 2 if'],
    ['# name\nAnn\nBen\n', 'line 1 looks like a comment; specify the line number of the header with --header-line'],
    ['# Exported: today\n# Source: shop\nname\nAnn\n', 'line 1 looks like a comment']
  ])('rejects %j before the first record, unless the header line is specified', async (input, message) => {
    await expect(csvRecords(context([]), chunksOf(input), defaults).next()).rejects.toThrow(message)
    expect(await valuesOf(input, { headerLine: 1 })).not.toEqual([])
  })

  test.each([
    '# of items\n3\n4\n',
    'pupil,mark\nAnn,absent\nBen,3\nCy,4\n',
    'sku,name,\nA1,Bolt,tbd\nA2,Nut,7\nA3,Pin,8\n',
    'name,city\n\nAda,Bern\nBo,Graz\n',
    'sku,size\nA,XL\nB,38\nC,40\nD,42\n',
    'name,email,notes\nAnn,none\nBen,b@c.at\nCy,c@c.at\n',
    'name,city\nAnn\nBen,Linz\nCy\nDi,Wien\n',
    'a,b,c\nx,y\nu,v',
    'name,score\nAnn,1\n\nBen,2\n\nCy,n/a\nDi,3\n',
    'name,score\n\nAnn,1\n\nBen,absent\n\nCy,3\n',
    'name,city\nAnn,Graz\n\nBen,Linz\nCy,Wien\n'
  ])('accepts line 1 of %j as the header', async (input) => {
    const remarks: string[] = []
    expect(await valuesOf(input, {}, undefined, remarks)).toEqual(await valuesOf(input, { headerLine: 1 }))
    expect(remarks).toEqual([])
  })

  test('reports that it skipped a first row that repeats the given column names', async () => {
    const remarks: string[] = []
    expect(await valuesOf('Word\nfoo\n', { columns: ['word'] }, undefined, remarks)).toEqual(['{"word":"foo"}'])
    expect(remarks).toEqual(['line 1 repeats the column names and is skipped'])
  })

  test('keeps inch marks, and joins no lines because of them', async () => {
    expect(await valuesOf('5" disk,10\ncable,3\n3 " fan,"7"\n', { columns: ['a', 'b'] })).toEqual([
      '{"a":"5\\" disk","b":"10"}',
      '{"a":"cable","b":"3"}',
      '{"a":"3 \\" fan","b":"7"}'
    ])
  })

  test.each(['Orders\n\nday,qty,shop\n', 'Account,123\nBy,Ann\n\nday,qty,shop\n'])(
    'finds no rows in %j',
    async (input) => {
      expect(await valuesOf(input)).toEqual([])
    }
  )

  test('reads a file with one column in which a cell contains a semicolon', async () => {
    expect((await valuesOf('a\nb\nc;d\ne\nf\n'))[1]).toBe('{"a":"c;d"}')
  })

  test('treats a row labelled Total as data if other rows follow, or if the header line is specified', async () => {
    expect(await valuesOf('a,b\nTotal,1\nShell,2\n')).toHaveLength(2)
    expect(await valuesOf('a,b\nShell,2\nTotal,1\n', { headerLine: 1 })).toHaveLength(2)
  })

  test('takes the key from a column, omits ignored columns, and writes tombstones', async () => {
    expect(
      await recordsOf('ID,a,b\nk,1,x\n,2,x\nm,,x\n', { keyColumn: 'id', ignoreColumn: ['b'], nullValue: true })
    ).toEqual([
      ['k', '{"ID":"k","a":"1"}'],
      [null, '{"ID":"","a":"2"}'],
      ['m', null]
    ])
  })

  test('reads back any table that was written in RFC 4180 format', async () => {
    const cell = fc.string({ unit: fc.constantFrom(...'a1é,;\t|"\n '.split('')), minLength: 1, maxLength: 6 })
    const table = fc.array(fc.tuple(cell, cell, cell), { maxLength: 8 })
    const written = (text: string, separator: string): string =>
      /^\s|\s$|["\n]/.test(text) || text.includes(separator) ? `"${text.replaceAll('"', '""')}"` : text
    await fc.assert(
      fc.asyncProperty(
        table,
        fc.constantFrom(',', ';', '\t'),
        fc.integer({ min: 1, max: 50 }),
        async (rows, separator, size) => {
          const lines = [['a', 'b', 'c'], ...rows].map((row) =>
            row.map((text) => written(text, separator)).join(separator)
          )
          const values = await valuesOf(lines.join('\r\n'), { headerLine: 1 }, size)
          expect(values).toEqual(rows.map(([a, b, c]) => JSON.stringify({ a, b, c })))
        }
      ),
      { seed: 1, numRuns: 100 }
    )
  })

  test('delivers records before the input ends', async () => {
    async function* endless() {
      yield Buffer.from('a,b\n')
      for (;;) yield Buffer.from('1,2\n')
    }
    const first = await csvRecords(context([]), endless(), defaults).next()
    expect(first.value).toHaveLength(99)
  })

  test('delivers the first rows if the input is idle', async () => {
    async function* idle() {
      yield Buffer.from('a,b\n1,2\n')
      await new Promise(() => {})
    }
    const first = await csvRecords({ ...context([]), pause: async () => {} }, idle(), defaults).next()
    expect(first.value).toHaveLength(1)
  })
})

describe('CSV with a schema', () => {
  function withSchema(type: SchemaType, schema: object | string): Options {
    const codec = compileCodec({
      type,
      text: typeof schema === 'string' ? schema : JSON.stringify(schema),
      references: []
    })
    const value = codec.ok ? codec.value.schemaOf() : codec
    if (!value.ok) throw new Error(value.error.message)
    return { schemas: { value: value.value } }
  }
  const avro = (...fields: object[]) => withSchema('AVRO', { type: 'record', name: 'R', fields })
  const logical = (type: string, logicalType: string) => ({ type, logicalType, precision: 30, scale: 2 })
  const converted = async (type: unknown, cell: string, options: Options = {}) =>
    valuesOf(`k;v\nx;${cell}\n`, { ...avro({ name: 'k', type: 'string' }, { name: 'v', type }), ...options })

  test.each<[unknown, string, string, Options?]>([
    ['string', '007', '"007"'],
    ['long', '9007199254740993', '9007199254740993'],
    ['int', '+007', '7'],
    ['int', '12,0', '12'],
    ['double', '−1.234,5', '-1234.5'],
    ['double', '1\u00a0234,5', '1234.5'],
    ['double', '1,234.5', '1234.5'],
    ['double', '0,125', '0.125'],
    ['double', '1.5E+03', '1.5E+03'],
    ['double', '1.234', '1234', { decimalMark: 'comma' }],
    [logical('bytes', 'decimal'), '12345678901234567890,10', '12345678901234567890.10'],
    ['boolean', 'TRUE', 'true'],
    [['null', 'int'], '', 'null'],
    [['int', 'string'], '007', '"007"'],
    [['int', 'string'], '7', '7'],
    [{ type: 'array', items: 'int' }, '[1,2]', '[1,2]'],
    [logical('int', 'date'), '2024/1/2', '19724'],
    [logical('int', 'date'), '02.01.2024', '19724'],
    [logical('int', 'date'), '1/2/2024', '19724', { dateOrder: 'mdy' }],
    [logical('int', 'time-millis'), '9:30', '34200000'],
    [logical('long', 'timestamp-millis'), '2024-01-02 01:00+01:00', '1704153600000'],
    [logical('long', 'timestamp-millis'), '1704153600000', '1704153600000'],
    [logical('long', 'timestamp-micros'), '1969-12-31T23:59:59.000001Z', '-999999']
  ])('for the Avro type %j, converts %j to %s', async (type, cell, json, options = {}) => {
    expect(await converted(type, cell, options)).toEqual([`{"k":"x","v":${json}}`])
  })

  test.each<[unknown, string, string]>([
    ['double', '1.234', 'could be 1.234 or 1234'],
    ['int', '1,234', 'could be 1234 or 1.234'],
    ['double', '(7.5)', 'is not a number'],
    ['double', '1,2,3', 'is not a number'],
    ['int', '1.5', 'is not a whole number'],
    ['long', '1.23457E+15', 'has an exponent'],
    ['int', '', 'is empty'],
    ['boolean', 'maybe', 'is not true or false'],
    [logical('int', 'date'), '01/02/2024', 'is not a date.*--date-order dmy'],
    [logical('int', 'date'), '2024-02-30', 'is not a date'],
    [logical('int', 'date'), '45293', 'is not a date'],
    [logical('long', 'timestamp-millis'), '1704153600', 'is not a time'],
    [logical('long', 'timestamp-millis'), '2024-01-02 00:00:00.0001', 'is more precise'],
    [logical('long', 'local-timestamp-millis'), '2024-01-02 00:00Z', 'has a time zone']
  ])('for the Avro type %j, rejects %j', async (type, cell, problem) => {
    await expect(converted(type, cell)).rejects.toThrow(new RegExp(`^line 2, column "v": .*${problem}`))
  })

  test('infers the decimal separator from the other numbers in the file, and rejects mixed separators', async () => {
    const schema = avro({ name: 'a', type: 'double' }, { name: 'b', type: 'double' })
    expect(await valuesOf('a;b\n1.234;1\n2;2,5\n', schema)).toEqual(['{"a":1234,"b":1}', '{"a":2,"b":2.5}'])
    expect(await valuesOf('a,b\n1.234,1\n', schema)).toEqual(['{"a":1.234,"b":1}'])
    await expect(valuesOf('a;b\n1,5;1\n2.5;2\n', schema)).rejects.toThrow(
      'line 3, column "a": "2.5" is not a number in a file that uses a decimal comma'
    )
  })

  test('matches columns to fields loosely, and drops only the key column and ignored columns', async () => {
    const schema = avro({ name: 'order_id', type: 'int' }, { name: 'n', type: 'int', default: 0 })
    const input = 'Group,,Other\nOrder ID,N,who\n1,,ann\n'
    expect(await recordsOf(input, { ...schema, keyColumn: 'who' })).toEqual([['ann', '{"order_id":1}']])
    await expect(valuesOf(input, schema)).rejects.toThrow(
      'has the column "who", but the schema has only "order_id", "n"'
    )
    await expect(valuesOf('n\n1\n', schema)).rejects.toThrow('has no column for "order_id"')
  })

  test('takes the types from a JSON Schema, resolving references and unions', async () => {
    const properties = {
      id: { $ref: '#/$defs/id' },
      ok: { anyOf: [{ type: 'boolean' }, { type: 'null' }] },
      size: { enum: [1, 2] },
      any: {}
    }
    const schema = { type: 'object', properties, $defs: { id: { type: 'integer' } } }
    const input = 'id,ok,size,any,other\n1,,2,3,4\n'
    expect(await valuesOf(input, withSchema('JSON', schema))).toEqual([
      '{"id":1,"ok":null,"size":2,"any":"3","other":"4"}'
    ])
    await expect(valuesOf(input, withSchema('JSON', { ...schema, additionalProperties: false }))).rejects.toThrow(
      'column "other"'
    )
  })

  test('takes the types from a Protobuf message', async () => {
    const schema = `syntax = "proto3"; import "google/protobuf/timestamp.proto"; import "google/protobuf/wrappers.proto"; import "google/protobuf/duration.proto";
      message M { int64 order_id = 1; bool ok = 2; google.protobuf.Timestamp at = 3; google.protobuf.DoubleValue sum = 4; repeated string tags = 5; string zip = 6; google.protobuf.Duration took = 7; }`
    const input = 'orderId;ok;at;sum;tags;zip;took\n1;FALSE;2024-01-02 03:04;1,5;"[""a""]";01;1.5s\n2;;;;;\n'
    expect(await valuesOf(input, withSchema('PROTOBUF', schema))).toEqual([
      '{"order_id":1,"ok":false,"at":"2024-01-02T03:04:00Z","sum":1.5,"tags":["a"],"zip":"01","took":"1.5s"}',
      '{"order_id":2}'
    ])
  })
})
