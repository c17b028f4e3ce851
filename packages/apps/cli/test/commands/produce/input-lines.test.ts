import { expect, test } from '@jest/globals'
import { type LineForm, LineParser } from '../../../src/commands/produce/record-lines.ts'
import { blocksOf } from '../../support/input.ts'

/** Returns the values decoded as Latin-1, so that each byte appears as one character. */
async function read(input: string | Buffer, options: Partial<LineForm> = {}, size?: number) {
  const form = { lines: 'text', ...options } as const
  const remarks: string[] = []
  const parser = new LineParser(form, (line) => void remarks.push(line))
  const values: string[] = []
  for await (const lines of blocksOf(input, form, remarks, size))
    for (const { value } of parser.recordsOf(lines, 0)) values.push(Buffer.from(value!).toString('latin1'))
  return { values, remarks: remarks.join('\n') }
}

const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1')

test.each([1, 3, 65_536])('splits text at carriage returns if it has no line feeds, in chunks of %d', async (size) => {
  expect(await read('a\rb\r', {}, size)).toEqual({
    values: ['a', 'b'],
    remarks: expect.stringContaining('carriage return')
  })
  expect((await read('abc\r'.repeat(400), {}, size)).values).toEqual(Array.from({ length: 400 }, () => 'abc'))
})

test.each([
  ['a\rb\nc\r\n', ['a\rb', 'c']],
  ['\b\r\u0001', ['\b\r\u0001']],
  ['  a\t \n', ['  a\t ']]
])('keeps the bytes of %j', async (input, values) => {
  expect(await read(input)).toEqual({ values, remarks: '' })
})

test('keeps empty lines and invalid UTF-8, and reports the first occurrence of each', async () => {
  const { values, remarks } = await read(latin1('a\nb\nZürich\n\nGenève\n\n'))
  expect(values).toEqual(['a', 'b', 'Zürich', '', 'Genève', ''])
  expect(remarks).toMatch(/^line 3 is not UTF-8.*"Zürich".*--encoding windows-1252.*\nline 4 is empty.*lines$/)
})

test('converts the encoding and skips empty lines on request', async () => {
  const options = { encoding: 'windows-1252', skipEmptyLines: true }
  expect(await read(latin1('5 \u0080\n \n\n'), options)).toEqual({
    values: [Buffer.from('5 €').toString('latin1')],
    remarks: ''
  })
})

test('recognizes UTF-16 without a byte-order mark', async () => {
  const input = Buffer.from('{"value":"a"}\r\n', 'utf16le')
  expect((await read(input)).remarks).toContain('--encoding utf-16le')
  await expect(read(input, { lines: 'json' })).rejects.toThrow('--encoding utf-16le')
  expect((await read(input, { lines: 'json', encoding: 'utf-16le' })).values).toEqual(['a'])
})

test.each(['{"value":"a"}\r{"value":"b"}\r', '{"value":"a"}\n \t\n\ufeff{"value":"b"}'])(
  'reads the JSON lines %j',
  async (input) => {
    expect(await read(input, { lines: 'json' })).toEqual({ values: ['a', 'b'], remarks: '' })
  }
)

test.each([
  ['[\n{"value":1}\n]', /^line 1 .*JSON array/],
  ['[{"value":1}]', /^line 1 .*JSON array/],
  ['{\n "value":1\n}', /^line 1 .*continues on the next line/],
  ['{"value":0}\n{"value":1},', /^line 2 .*comma/],
  ['```json\n{}', /^line 1 .*code fence/],
  ['// export\n{}', /^line 1 .*comment/]
])('explains why %j is not valid JSON Lines', async (input, message) => {
  await expect(read(input, { lines: 'json' })).rejects.toThrow(message)
})
