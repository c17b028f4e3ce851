import { appendFileSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from '@jest/globals'
import { RecordError, type Value } from '@gregor/data'
import { fileStreamSink } from '../../packages/services/connect/src/connectors/file-stream/io/sink.ts'
import { fileStreamSource } from '../../packages/services/connect/src/connectors/file-stream/io/source.ts'
import { fileStreamPlugins } from '../../packages/services/connect/src/connectors/file-stream/plugins.ts'
import { DataLossError, type SourceBatch } from '../../packages/services/connect/src/kit/index.ts'
import { testContext } from './support/context.ts'

const parent = mkdtempSync(join(tmpdir(), 'gregor-file-stream-'))
const root = mkdtempSync(join(parent, 'root-'))
afterAll(() => rmSync(parent, { recursive: true }))

const contextFor = (file: string, given = {}, tolerates = false) =>
  testContext(fileStreamPlugins[0]!, { file, topic: 'lines', ...given }, { roots: [root], tolerates })

function follow(
  filename: string,
  content: string | Buffer | undefined,
  { position = 0, given = {}, tolerates = false } = {}
) {
  if (content !== undefined) writeFileSync(join(root, filename), content)
  const context = contextFor(filename, given, tolerates)
  const source = fileStreamSource.read(context, [{ partition: { filename }, offset: { position } }])
  const batches = source[Symbol.asyncIterator]()
  const next = async () => {
    const { records, offsets } = (await batches.next()).value as SourceBatch
    return [records.map(({ value }) => value), offsets[0]!.offset!['position']]
  }
  return { context, next }
}

test('splits lines at LF, CRLF and CR, counts bytes, and waits for the end of a line', async () => {
  const { next } = follow('mixed.txt', 'é\n\nb\r\nc\rd\r', { given: { 'batch.size': '3' } })
  expect([await next(), await next()]).toEqual([
    [['é', '', 'b'], 7],
    [['c'], 9]
  ])
  appendFileSync(join(root, 'mixed.txt'), '\ne\nf')
  expect(await next()).toEqual([['d', 'e'], 14])
})

test('continues at the saved position, and reads a line that is longer than a chunk', async () => {
  const long = 'x'.repeat(600_000)
  expect(await follow('long.txt', `é\n${long}\n`, { position: 3 }).next()).toEqual([[long], 600_004])
})

test("accepts the count of characters that Kafka's connector stores, but no other position inside a line", async () => {
  const content = 'é😀\nnext\n'
  expect(await follow('moved.txt', content, { position: 4 }).next()).toEqual([['next'], 12])
  await expect(follow('replaced.txt', content, { position: 8 }).next()).rejects.toThrow('in the middle of a line')
})

test('notices a file that was replaced while it was stopped, even if a line begins at its position', async () => {
  const first = async (batch?: SourceBatch) => {
    const source = fileStreamSource.read(contextFor('swapped.txt'), batch?.offsets ?? [], batch?.state)
    return (await source[Symbol.asyncIterator]().next()).value as SourceBatch
  }
  writeFileSync(join(root, 'swapped.txt'), 'a\nb\n')
  const stopped = await first()
  appendFileSync(join(root, 'swapped.txt'), 'c\n')
  expect((await first(stopped)).records.map(({ value }) => value)).toEqual(['c'])
  writeFileSync(join(root, 'swapped.txt'), 'x\ny\nz\n')
  await expect(first(stopped)).rejects.toThrow('truncated or replaced')
})

test('starts at the beginning if the stored offset has no position', async () => {
  writeFileSync(join(root, 'unplaced.txt'), 'a\n')
  const source = fileStreamSource.read(contextFor('unplaced.txt'), [
    { partition: { filename: 'unplaced.txt' }, offset: {} }
  ])
  expect((await source[Symbol.asyncIterator]().next()).value).toMatchObject({ records: [{ value: 'a' }] })
})

test('waits for a file that does not exist yet', async () => {
  const { context, next } = follow('late.txt', undefined)
  expect(await fileStreamSource.validate(context)).toMatchObject([{ isWarning: true }])
  const first = next()
  writeFileSync(join(root, 'late.tmp'), 'a\n')
  renameSync(join(root, 'late.tmp'), join(root, 'late.txt'))
  expect(await first).toEqual([['a'], 2])
})

test.each(['', 'other, longer content\n'])('stops if the file is replaced with %j', async (content) => {
  const { next } = follow('rotated.txt', 'first\n')
  await next()
  writeFileSync(join(root, 'rotated.txt'), content)
  await expect(next()).rejects.toBeInstanceOf(DataLossError)
})

test('delivers the preceding lines before it rejects a line that is not UTF-8', async () => {
  const content = Buffer.from('a\nZoë\nb\n', 'latin1')
  const strict = follow('latin1.txt', content)
  expect(await strict.next()).toEqual([['a'], 2])
  await expect(strict.next()).rejects.toBeInstanceOf(RecordError)
  const { context, next } = follow('latin1.txt', content, { position: 2, tolerates: true })
  expect(await next()).toEqual([['b'], 8])
  expect(context.rejected).toMatchObject([{ record: { place: 'latin1.txt, byte 2' } }])
})

test.each(['../outside.txt', 'link.txt'])('neither reads nor writes %s, which is outside the roots', async (file) => {
  writeFileSync(join(parent, 'outside.txt'), 'private\n')
  if (file === 'link.txt') symlinkSync(join(parent, 'outside.txt'), join(root, file))
  await expect(follow(file, undefined).next()).rejects.toThrow('connect.file.roots')
  await expect(fileStreamSink.open(contextFor(file))).rejects.toThrow('connect.file.roots')
  expect(await fileStreamSink.validate(contextFor(file))).toMatchObject([{ key: 'file' }])
})

test('appends nothing from a batch that contains a bad record', async () => {
  const writer = await fileStreamSink.open(contextFor('out.txt'))
  const origin = { topic: 'lines', partition: 0, offset: 0 }
  const write = (...values: Value[]) =>
    writer.write({
      records: values.map((value) => ({
        topic: 'lines',
        origin,
        keySchema: null,
        key: null,
        valueSchema: null,
        value
      })),
      ends: []
    })
  await write('a', null)
  await expect(write('b', Buffer.from('c'))).rejects.toBeInstanceOf(RecordError)
  expect(readFileSync(join(root, 'out.txt'), 'utf8')).toBe('a\nnull\n')
})
