import { expect, test } from '@jest/globals'
import { PartitionIndex } from '@gregor/base'
import { defaultBrokerConfig, defaultTopicConfig } from '@gregor/config'
import { memoryFileSystem, type PartitionLog } from '../../src/index.ts'
import { append, flushed, openLogs, orders, runPendingWork, smallLog } from '../support/logs.ts'

const FILE_BYTES = 100_000
const config = { ...smallLog, ...defaultTopicConfig }
const settings = {
  'log.journal.partitions.min': defaultBrokerConfig['log.journal.partitions.min'],
  'log.journal.file.bytes': FILE_BYTES
}
const busyIdentity = { ...orders, partition: PartitionIndex(1) }

async function appendBatches(log: PartitionLog, count: number): Promise<void> {
  for (let index = 0; index < count; index++) {
    append(log, ['x'.repeat(FILE_BYTES / 10)])
    await flushed(log)
    await runPendingWork(10)
  }
}

/** Opens a busy log and a quiet log. Both have data in the first journal file. */
async function openPair() {
  const disk = memoryFileSystem()
  const logs = await openLogs(disk, settings)
  const [quiet, busy] = [await logs.open(orders, config), await logs.open(busyIdentity, config)]
  for (const log of [quiet, busy]) await appendBatches(log, 2)

  /** Delays one kind of operation on the quiet log until the returned function is called. */
  const block = (blockedKind: string): (() => void) => {
    let unblock!: () => void
    const unblocked = new Promise<void>((resolve) => (unblock = resolve))
    disk.intercept(({ kind, path }) => (kind === blockedKind && path.includes('orders-0') ? unblocked : undefined))
    return unblock
  }
  const failQuietLog = (): void =>
    disk.intercept(({ kind, path }) => {
      if (kind === 'sync' && path.includes('orders-0')) throw new Error('EIO')
    })
  const overfillJournal = async (): Promise<void> => {
    await appendBatches(busy, 35)
    expect((await disk.list('/data')).filter((name) => name.endsWith('.journal'))).toHaveLength(2)
  }
  const expectJournalInUse = async (): Promise<void> => {
    await runPendingWork(50)
    let blocks = 0
    disk.intercept(({ kind, path }) => void (kind === 'sync' && path.endsWith('.journal') && blocks++))
    await appendBatches(busy, 35)
    expect(blocks).toBe(35)
    const recovered = await (await openLogs(disk.crash(), settings)).open(busyIdentity, config)
    expect(recovered.logEndOffset).toBe(72)
  }
  return { disk, logs, block, failQuietLog, overfillJournal, expectJournalInUse }
}

test('the journal is used again after a slow sync has let it overfill', async () => {
  const { block, overfillJournal, expectJournalInUse } = await openPair()
  const unblock = block('sync')
  await overfillJournal()
  unblock()
  await expectJournalInUse()
})

test('the journal is used again if a file filled up while one of its logs was being deleted', async () => {
  const { logs, block, overfillJournal, expectJournalInUse } = await openPair()
  const unblock = block('rename')
  const deletion = logs.delete(orders.topicId, orders.partition)
  await overfillJournal()
  unblock()
  await deletion
  await expectJournalInUse()
})

test('the journal is used again after a failed log has been set aside', async () => {
  const { logs, failQuietLog, overfillJournal, expectJournalInUse } = await openPair()
  failQuietLog()
  await overfillJournal()
  await logs.setAsideDamaged(orders.topicId, orders.partition)
  await expectJournalInUse()
})

test('the journal keeps the records of a failed log when another log is deleted and the broker stops', async () => {
  const { disk, logs, failQuietLog, overfillJournal } = await openPair()
  failQuietLog()
  await overfillJournal()
  await logs.delete(busyIdentity.topicId, busyIdentity.partition)
  await runPendingWork(50)
  await logs.close()
  const recovered = await (await openLogs(disk.crash(), settings)).open(orders, config)
  expect(recovered.logEndOffset).toBe(2)
})
