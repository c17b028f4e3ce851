import { expect, test } from '@jest/globals'
import { memoryFileSystem } from '../../src/index.ts'
import { append, flushed, openLogs, orders, smallLog } from '../support/logs.ts'

const segment = '/data/orders-0/00000000000000000000.log'
const SECTOR_BYTES = 512

test('a lost sector counts as a torn write wherever the next batch begins', async () => {
  const boundaries: number[] = []
  for (let valueBytes = 420; valueBytes < 460; valueBytes++) {
    const disk = memoryFileSystem()
    const log = await (await openLogs(disk)).open(orders, smallLog)
    append(log, ['x'.repeat(valueBytes)])
    boundaries.push(log.sizeBytes)
    append(log, ['next'])
    await flushed(log)
    const crashed = disk.crash()
    await crashed.replaceFile(segment, Buffer.from(await crashed.readFile(segment)).fill(0, 0, SECTOR_BYTES))
    expect(await (await openLogs(crashed)).open(orders, smallLog)).toMatchObject({ logEndOffset: 0 })
  }
  expect(boundaries).toEqual(expect.arrayContaining([SECTOR_BYTES - 12, SECTOR_BYTES + 12]))
})
