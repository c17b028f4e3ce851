import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { Position } from '../../packages/services/connect/src/formats/read/reader.ts'
import { readBytes } from '../../packages/services/connect/test/support/read-bytes.ts'
import { repository } from '../support/sources.ts'

const rounds = Number(process.env['CONNECT_ROUNDS'] ?? 1)
const directory = mkdtempSync(join(tmpdir(), 'gregor-formats-'))
beforeAll(() => {
  execFileSync(join(repository, '.tmp/connect/venv/bin/python'), [
    join(repository, 'test/connect/support/write-data-files.py'),
    directory,
    String(rounds)
  ])
})
afterAll(() => rmSync(directory, { recursive: true }))

const bytesOf = (name: string): Buffer => readFileSync(join(directory, name))
const expectedOf = (name: string): string[] => bytesOf(`${name}.expected`).toString().split('\n').slice(0, -1)
const textsOf = async (name: string, bytes = bytesOf(name), given = {}, from?: Position) =>
  (await readBytes(bytes, { format: name.split('.')[1]!, ...given }, from, 1000)).texts

test.each([
  ...['null', 'deflate', 'snappy', 'zstandard', 'recursive', 'empty'].map((name) => `${name}.avro`),
  ...['none', 'snappy', 'gzip', 'zstd', 'lz4', 'brotli', 'version-2', 'spark', 'delta', 'rare-types', 'empty'].map(
    (name) => `${name}.parquet`
  )
])('reads the values that Python wrote to %s', async (name) => {
  // Ignore the time zone suffix, because the converter decides whether to print it.
  const texts = (await textsOf(name)).map((text) => text.replaceAll(/(T[\d:.]{8,})Z"/g, '$1"'))
  const expected = expectedOf(name)
  for (const [at, text] of texts.entries()) expect(text).toBe(expected[at])
  expect(texts).toHaveLength(expected.length)
})

test.each(['deflate.avro', 'snappy.parquet'])('resumes reading %s after any row', async (name) => {
  const { rows, texts } = await readBytes(bytesOf(name), { format: name.split('.')[1]! })
  for (const at of [0, 1, 298, 299, 300, 450, 698, 699])
    expect(await textsOf(name, undefined, {}, rows[at]!.next)).toEqual(texts.slice(at + 1))
})

test.each(['large-block.avro', 'large-block.parquet'])(
  'does not decompress %s beyond block.max.bytes',
  async (name) => {
    expect(await textsOf(name)).toEqual(expectedOf(name))
    expect(await textsOf(name, undefined, { 'block.max.bytes': '100000' })).toEqual([
      expect.stringContaining('block.max.bytes (100000)')
    ])
  }
)

test('reports the cause if a file has the wrong format, uses an unknown codec or is truncated', async () => {
  expect(await textsOf('bzip2.avro')).toEqual([expect.stringContaining('its codec "bzip2" is not supported')])
  expect(await textsOf('a.avro', bytesOf('none.parquet'))).toEqual([expect.stringContaining('not an Avro container')])
  expect(await textsOf('a.csv', bytesOf('none.parquet'))).toEqual([expect.stringContaining('format=parquet')])
  expect(await textsOf('a.parquet', bytesOf('none.parquet').subarray(0, -1))).toEqual([
    expect.stringContaining('truncated')
  ])
  const texts = await textsOf('a.avro', bytesOf('null.avro').subarray(0, -1))
  expect(texts.length).toBeGreaterThan(600)
  expect(texts.at(-1)).toContain('truncated')
})

// Any other error would be treated as a failure of the server, and the task would retry the file forever.
test.each(['snappy.avro', 'version-2.parquet'])(
  'reports a damaged byte in %s as an error in the file',
  async (name) => {
    const outcomes: string[] = []
    for (let round = 1; round <= 15 * rounds; round++) {
      const bytes = bytesOf(name)
      bytes[(round * 104_729) % bytes.length]! ^= 1 << (round % 8)
      outcomes.push((await textsOf(name, bytes)).at(-1) ?? '')
    }
    expect(outcomes).toContainEqual(expect.stringMatching(/^unreadable/))
  }
)
