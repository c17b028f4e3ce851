import { expect, test } from '@jest/globals'
import { linesOf } from '../../src/producer/lines.ts'

async function* chunks(...texts: (string | Buffer)[]) {
  for (const text of texts) yield Buffer.from(text)
}

/** Collects the lines as strings, decoding each byte as one character. */
async function all(source: AsyncIterable<Buffer>, bytesMax?: number): Promise<string[][]> {
  const found: string[][] = []
  for await (const lines of linesOf(source, bytesMax)) found.push(lines.map((line) => line.toString('latin1')))
  return found
}

const bytewise = (content: Buffer): Buffer[] => Array.from(content, (byte) => Buffer.from([byte]))

test('yields all the lines in a chunk together, and accepts a final line that has no line break', async () => {
  expect(await all(chunks('a\nb\r\n', 'c', 'd\n\ne'))).toEqual([['a', 'b'], ['cd', ''], ['e']])
  expect(await all(chunks())).toEqual([])
})

test('preserves binary data regardless of chunk boundaries', async () => {
  const content = Buffer.from([0x08, 0x96, 0x01, 0xff, 0x0a, 0x00, 0x80, 0x0d, 0x0a, 0xc3])
  const lines = ['\x08\x96\x01\xff', '\x00\x80', '\xc3']
  expect((await all(chunks(content))).flat()).toEqual(lines)
  expect((await all(chunks(...bytewise(content)))).flat()).toEqual(lines)
})

test.each([
  ['UTF-8 with a BOM', Buffer.from('\ufeffZürich\nb\n')],
  ['UTF-16, little endian', Buffer.from('\ufeffZürich\r\nb\r\n', 'utf16le')],
  ['UTF-16, big endian', Buffer.from('\ufeffZürich\nb\n', 'utf16le').swap16()]
])('converts %s to UTF-8 and strips the byte-order mark', async (_, content) => {
  const lines = [Buffer.from('Zürich').toString('latin1'), 'b']
  expect((await all(chunks(content))).flat()).toEqual(lines)
  expect((await all(chunks(...bytewise(content)))).flat()).toEqual(lines)
})

test('keeps bytes that match only the beginning of a byte-order mark', async () => {
  expect(await all(chunks(Buffer.from([0xef, 0xbb])))).toEqual([['\xef\xbb']])
  expect(await all(chunks(Buffer.from([0xff]), 'a\n'))).toEqual([['\xffa']])
})

test('rejects UTF-32 and truncated UTF-16 with a clear message', async () => {
  await expect(all(chunks(Buffer.from([0xff, 0xfe, 0, 0, 97, 0, 0, 0])))).rejects.toThrow('the input is UTF-32')
  await expect(all(chunks(Buffer.from([0xff, 0xfe, 97])))).rejects.toThrow(
    'the input has a UTF-16LE byte-order mark, but is not valid in that encoding'
  )
})

test('rejects an overlong line without waiting for its end', async () => {
  let read = 0
  async function* endless() {
    for (; read < 1000; read++) yield Buffer.alloc(100, 'x')
  }
  await expect(all(endless(), 250)).rejects.toThrow('line 1 has more than 250 bytes')
  expect(read).toBe(2)
  await expect(all(chunks('a\n', `${'x'.repeat(251)}\n`), 250)).rejects.toThrow('line 2')
  expect(await all(chunks(`${'x'.repeat(250)}\r`, '\n'), 250)).toEqual([['x'.repeat(250)]])
})
