import { memoryFileSystem } from '@gregor/log'
import type { KafkaRecord } from '@gregor/protocol'
import { expect, test } from '@jest/globals'
import { parquetMetadata, parquetReadObjects } from 'hyparquet'
import { isFileOf, PartitionFiles } from '../../../src/commands/export/partition-files.ts'

const place = { topic: 'orders', partition: 3 }
const plain = (offset: number): KafkaRecord => ({
  offset,
  timestamp: 1,
  key: null,
  value: Buffer.alloc(300, offset),
  headers: []
})

async function open(limits = { rowGroupBytes: 1000, fileBytes: 1 << 20 }) {
  const fileSystem = memoryFileSystem()
  await fileSystem.makeDirectory('/out')
  const bytesOf = async (name: string) => new Uint8Array(await fileSystem.readFile(`/out/${name}`)).buffer
  return {
    files: new PartitionFiles(place, { fileSystem, folder: '/out', limits }),
    names: () => fileSystem.list('/out'),
    bytesOf,
    rowsOf: async (name: string) => parquetReadObjects({ file: await bytesOf(name), utf8: false })
  }
}

test('round-trips null, empty and binary data, duplicate header keys and large offsets', async () => {
  const { files, rowsOf } = await open()
  const headers = [null, Buffer.from([0xff])].map((value) => ({ key: 'für', value }))
  const records = [
    { offset: 0, timestamp: -1, key: null, value: Buffer.alloc(0), headers: [] },
    { offset: 2 ** 52, timestamp: 1_700_000_000_123, key: Buffer.from([0xc3, 0]), value: null, headers }
  ]
  await files.add(records, Infinity)
  await files.finish()
  expect(await rowsOf('orders-3-00000000000000000000.parquet')).toEqual([
    { partition: 3, offset: 0n, timestamp: null, key: null, value: new Uint8Array(), headers: [] },
    {
      partition: 3,
      offset: 2n ** 52n,
      timestamp: new Date(1_700_000_000_123),
      key: new Uint8Array([0xc3, 0]),
      value: null,
      headers: [null, new Uint8Array([0xff])].map((value) => ({ key: 'für', value }))
    }
  ])
})

test('limits the size of row groups and files, and writes each record below the end offset exactly once', async () => {
  const { files, names, rowsOf, bytesOf } = await open({ rowGroupBytes: 1000, fileBytes: 1000 })
  await files.add(
    Array.from({ length: 50 }, (_, offset) => plain(offset)),
    45
  )
  await files.finish()
  const all = await names()
  expect(all.length).toBeGreaterThan(2)
  expect(files.finished.map(({ name }) => name)).toEqual(all)
  const rows = (await Promise.all(all.map(rowsOf))).flat()
  expect(rows.map(({ offset, value }) => [Number(offset), value[299]])).toEqual(
    Array.from({ length: 45 }, (_, at) => [at, at])
  )
  const groups = parquetMetadata(await bytesOf(all[0]!)).row_groups
  expect(groups.length).toBeGreaterThan(1)
  expect(groups.filter((group) => group.num_rows !== 2n)).toEqual([])
})

test('hides an incomplete file, and deletes the file if it is discarded', async () => {
  const { files, names } = await open()
  await files.add([0, 1, 2].map(plain), Infinity)
  expect(await names()).toEqual(['.orders-3-00000000000000000000.parquet.part'])
  await files.discard()
  expect(await names()).toEqual([])
})

test('does not match the files of other partitions and topics', () => {
  const names = ['orders-3', 'orders-30', 'orders-3-3'].map((name) => `${name}-${'0'.repeat(20)}.parquet`)
  expect(names.map((name) => isFileOf(place, name))).toEqual([true, false, false])
})
