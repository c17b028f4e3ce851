import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { openLevelKeyStore } from '../../src/io/level-key-store.ts'
import { entryOf, type KeyedRecord, keyRange, newest, recordOf, tableRange } from '../../src/tables/entries.ts'
import type { KeyStore } from '../../src/tables/key-store.ts'
import { Sweep } from '../../src/tables/sweep.ts'

const directory = mkdtempSync(join(tmpdir(), 'gregor-tables-'))
let store: KeyStore
let nextTable = 0

beforeAll(async () => {
  store = await openLevelKeyStore(join(directory, 'tables'))
})
afterAll(async () => {
  await store.destroy()
  rmSync(directory, { recursive: true })
})

const bytes = fc.array(fc.constantFrom(0, 1, 255), { maxLength: 2 }).map((items) => Buffer.from(items))
const records = fc.array(
  fc.record({
    partition: fc.nat(2),
    offset: fc.nat(20),
    timestamp: fc.integer({ min: -1, max: 5 }),
    key: bytes,
    value: fc.option(bytes, { freq: 2 }),
    headers: fc.array(fc.record({ key: fc.string({ unit: 'grapheme' }), value: fc.option(bytes) }), { maxLength: 2 })
  }),
  { size: 'medium' }
)
const isDeleted = ({ offset }: KeyedRecord): boolean => offset < 4

async function stored(all: readonly KeyedRecord[]): Promise<number> {
  const table = nextTable++
  await store.put(all.map((record) => entryOf(table, record)))
  return table
}

async function currentValue(table: number, key: Buffer): Promise<Buffer | null> {
  const entries = await store.readAll(keyRange(table, key))
  return newest(entries.map(recordOf).filter((record) => !isDeleted(record)))?.value ?? null
}

async function sweep(table: number): Promise<void> {
  const steps = new Sweep(store, table, isDeleted)
  while (await steps.step());
}

test('the store returns the last record of a key in each partition, even if one key is a prefix of another', () =>
  fc.assert(
    fc.asyncProperty(records, async (all) => {
      const table = await stored(all)
      for (const { key } of all) {
        const last = [0, 1, 2].flatMap(
          (partition) => all.findLast((record) => record.partition === partition && record.key.equals(key)) ?? []
        )
        expect((await store.readAll(keyRange(table, key))).map(recordOf)).toEqual(last)
      }
    }),
    { seed: 1 }
  ))

test('a sweep does not change the value of any key', () =>
  fc.assert(
    fc.asyncProperty(records, async (all) => {
      const table = await stored(all)
      const values = () => Promise.all(all.map(({ key }) => currentValue(table, key)))
      const before = await values()
      await sweep(table)
      expect(await values()).toEqual(before)
    }),
    { seed: 2 }
  ))

test('a sweep removes tombstones and deleted records, and leaves other tables alone', async () => {
  const all = Array.from({ length: 1000 }, (_, offset) => {
    const key = Buffer.from(`key ${offset}`)
    return { partition: 0, offset, timestamp: 0, key, value: offset % 2 === 0 ? key : null, headers: [] }
  })
  const [table, next] = [await stored(all), await stored(all)]
  await sweep(table)
  expect(await store.readAll(tableRange(table))).toHaveLength(498)
  await store.clear(tableRange(table))
  expect(await store.readAll(tableRange(table))).toEqual([])
  expect(await store.readAll(tableRange(next))).toHaveLength(1000)
})
