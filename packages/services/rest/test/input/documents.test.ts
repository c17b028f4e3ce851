import { Readable } from 'node:stream'
import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { documentsOf } from '../../src/input/documents.ts'

/** Returns the documents, followed by the error message if there is one. */
async function split(text: string, { chunkBytes = 1 << 20, bytesMax = Infinity } = {}): Promise<string[]> {
  const bytes = Buffer.from(text)
  const chunks = []
  for (let at = 0; at < bytes.length; at += chunkBytes) chunks.push(bytes.subarray(at, at + chunkBytes))
  const found: string[] = []
  try {
    for await (const documents of documentsOf(Readable.from(chunks), bytesMax)) found.push(...documents.map(String))
  } catch (error) {
    found.push((error as Error).message)
  }
  return found
}

test('finds the documents regardless of chunk boundaries', async () => {
  const tricky = fc.string({ unit: fc.constantFrom('"', '\\', '{', '}', ']', 'ä') })
  const document = fc
    .dictionary(tricky, fc.oneof(tricky, fc.jsonValue({ maxDepth: 2 })))
    .map((object) => JSON.stringify(object))
  await fc.assert(
    fc.asyncProperty(
      fc.array(document, { minLength: 1 }),
      fc.constantFrom('', ' \r\n'),
      fc.integer({ min: 1, max: 50 }),
      async (documents, gap, chunkBytes) => {
        expect(await split(documents.join(gap) + gap, { chunkBytes })).toEqual(documents)
      }
    ),
    { numRuns: 30 }
  )
  expect(await split('{}'.repeat(1200))).toHaveLength(1200)
})

test.each([
  ['{},{}', 'only whitespace between'],
  ['{}{"a":', 'in the middle'],
  ['{}{"a":"without end', 'more than 10 bytes']
])('yields the documents that precede the error in %s', async (text, words) => {
  expect(await split(text, { bytesMax: 10 })).toEqual(['{}', expect.stringContaining(words)])
})

test('rejects a body without documents', async () => {
  expect(await split(' \n')).toEqual([expect.stringContaining('empty')])
})
