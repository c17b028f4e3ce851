import { expect, test } from '@jest/globals'
import { linesOf } from '../../src/producer/lines.ts'

async function* chunks(...texts: (string | Buffer)[]) {
  for (const text of texts) yield Buffer.from(text)
}

/** Bytes as they are, one character each. */
async function all(source: AsyncIterable<Buffer>, bytesMax?: number): Promise<string[][]> {
  const found: string[][] = []
  for await (const lines of linesOf(source, bytesMax)) found.push(lines.map((line) => line.toString('latin1')))
  return found
}

const bytewise = (content: Buffer): Buffer[] => Array.from(content, (byte) => Buffer.from([byte]))

test('lines that came together are given at once; the last needs no line break', async () => {
  expect(await all(chunks('a\nb\r\n', 'c', 'd\n\ne'))).toEqual([['a', 'b'], ['cd', ''], ['e']])
  expect(await all(chunks())).toEqual([])
})

test('bytes that are no text stay as they are, wherever the pieces end', async () => {
  const content = Buffer.from([0x08, 0x96, 0x01, 0xff, 0x0a, 0x00, 0x80, 0x0d, 0x0a, 0xc3])
  const lines = ['\x08\x96\x01\xff', '\x00\x80', '\xc3']
  expect((await all(chunks(content))).flat()).toEqual(lines)
  expect((await all(chunks(...bytewise(content)))).flat()).toEqual(lines)
})

test.each([
  ['UTF-8 with a mark', Buffer.from('\ufeffZürich\nb\n')],
  ['UTF-16, little endian', Buffer.from('\ufeffZürich\r\nb\r\n', 'utf16le')],
  ['UTF-16, big endian', Buffer.from('\ufeffZürich\nb\n', 'utf16le').swap16()]
])('%s becomes UTF-8 without it', async (_, content) => {
  const lines = [Buffer.from('Zürich').toString('latin1'), 'b']
  expect((await all(chunks(content))).flat()).toEqual(lines)
  expect((await all(chunks(...bytewise(content)))).flat()).toEqual(lines)
})

test('what only begins like a mark is content', async () => {
  expect(await all(chunks(Buffer.from([0xef, 0xbb])))).toEqual([['\xef\xbb']])
  expect(await all(chunks(Buffer.from([0xff]), 'a\n'))).toEqual([['\xffa']])
})

test('UTF-32, and UTF-16 that ends within a letter, are refused in words', async () => {
  await expect(all(chunks(Buffer.from([0xff, 0xfe, 0, 0, 97, 0, 0, 0])))).rejects.toThrow('the input is UTF-32')
  await expect(all(chunks(Buffer.from([0xff, 0xfe, 97])))).rejects.toThrow(
    'the input begins as UTF-16LE, but is not valid'
  )
})

test('a line that is too long is refused before its end', async () => {
  let read = 0
  async function* endless() {
    for (; read < 1000; read++) yield Buffer.alloc(100, 'x')
  }
  await expect(all(endless(), 250)).rejects.toThrow('line 1 has more than 250 bytes')
  expect(read).toBe(2)
  await expect(all(chunks('a\n', `${'x'.repeat(251)}\n`), 250)).rejects.toThrow('line 2')
  expect(await all(chunks(`${'x'.repeat(250)}\r`, '\n'), 250)).toEqual([['x'.repeat(250)]])
})
