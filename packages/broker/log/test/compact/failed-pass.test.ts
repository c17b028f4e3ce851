import { expect, test } from '@jest/globals'
import { memoryFileSystem } from '../../src/index.ts'
import { entriesOf, maintain, openCompacted, put, seal } from '../support/compacted-log.ts'
import { flushed } from '../support/logs.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'

const RETRY_MS = 300_000

test.each([
  { code: 'ENOSPC', kind: 'write' },
  { code: 'EDQUOT', kind: 'write' },
  { code: 'ENOSPC', kind: 'sync' }
])('if a $kind of the compacted copy fails with $code, the copy is removed at once', async ({ code, kind }) => {
  const disk = memoryFileSystem()
  const time = new ManualTime()
  const log = await openCompacted(disk, time)
  for (let count = 0; count < 20; count++) put(log, [`key${count % 2}=${count}`])
  await seal(log)
  const before = await entriesOf(log)
  let failures = 0
  disk.intercept((operation) => {
    if (operation.kind !== kind || !operation.path.endsWith('.cleaned')) return
    failures++
    throw Object.assign(new Error(code), { code })
  })
  await maintain(disk, time)
  expect(failures).toBe(1)
  expect((await disk.list('/data/orders-0')).filter((name) => name.endsWith('.cleaned'))).toEqual([])
  expect(log.room).toBe('enough')
  expect(await entriesOf(log)).toEqual(before)

  put(log, ['later=1'])
  await flushed(log)
  disk.intercept(undefined)
  time.advance(RETRY_MS)
  await maintain(disk, time)
  expect((await entriesOf(log)).filter((entry) => entry.includes('key'))).toEqual(['18:key0=18', '19:key1=19'])
})
