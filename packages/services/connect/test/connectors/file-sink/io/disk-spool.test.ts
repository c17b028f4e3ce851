import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from '@jest/globals'
import { JsonNumber, type Value } from '@gregor/data'
import { openDiskSpool } from '../../../../src/connectors/file-sink/io/disk-spool.ts'
import type { Chunk } from '../../../../src/connectors/file-sink/ports.ts'
import { plainJson } from '../../../../src/values/plain-json.ts'

const parent = mkdtempSync(join(tmpdir(), 'gregor-spool-'))
afterAll(() => rmSync(parent, { recursive: true }))

test('moves chunks of any size to the disk, and reads them back unchanged', async () => {
  const spool = await openDiskSpool(parent)
  const file = spool.create()
  const mixed = new Map<Value, Value>([['text', [new JsonNumber('1.10'), 2n ** 63n - 1n, Buffer.from('ab'), null]]])
  const chunks = [10, 200_000, 62_000, 3_000_000, 5, 1_500_000, 7].map((length): Chunk => ({
    schemas: [0, 0],
    values: ['x'.repeat(length), mixed],
    starts: [length]
  }))
  for (const chunk of chunks) {
    file.append(chunk)
    await spool.relieve()
  }
  expect(readdirSync(parent, { recursive: true })).toHaveLength(2)
  const read: string[] = []
  for await (const { values } of file.chunks()) read.push(plainJson(null, values))
  expect(read).toEqual(chunks.map(({ values }) => plainJson(null, values)))
  await file.remove()
  expect(readdirSync(parent, { recursive: true })).toHaveLength(1)
})

test("removes a predecessor's spool", async () => {
  await openDiskSpool(parent)
  const { tag } = await openDiskSpool(parent)
  expect(readdirSync(parent)).toEqual([`spool-${tag}`])
})
