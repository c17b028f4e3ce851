import { cp, mkdtemp, readdir, rm, truncate } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { nodeFileSystem } from '../../src/index.ts'
import { append, flushed, openLogs, orders, smallLog, valuesOf } from '../support/logs.ts'

test('log.journal.file.bytes: a file of more than 2 GiB is replayed after a crash', async () => {
  const root = await mkdtemp(join(tmpdir(), 'gregor-journal-'))
  const [directory, copy] = [join(root, 'data'), join(root, 'copy')]
  try {
    const logs = await openLogs(nodeFileSystem, { directories: [directory], 'log.journal.partitions.min': 1 })
    const log = await logs.open(orders, smallLog)
    for (const value of ['first', 'second', 'third']) {
      append(log, [value])
      await flushed(log)
    }
    // Simulate a crash: the last flushed data exists only in the journal.
    await cp(directory, copy, { recursive: true })
    await logs.close()
    const journal = (await readdir(copy)).find((name) => name.endsWith('.journal'))!
    // Pad the file with sparse zeros, which take no disk space.
    await truncate(join(copy, journal), 2 ** 31 + 1000)
    const again = await openLogs(nodeFileSystem, { directories: [copy], 'log.journal.partitions.min': 1 })
    expect(await valuesOf(await again.open(orders, smallLog))).toEqual(['0:first', '1:second', '2:third'])
    await again.close()
  } finally {
    await rm(root, { recursive: true })
  }
}, 60_000)
