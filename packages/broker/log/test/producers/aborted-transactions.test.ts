import { describe, expect, jest, test } from '@jest/globals'
import { ProducerEpoch, ProducerId } from '@gregor/base'
import { buildEndTransactionBatch, ControlRecordType, ErrorCode } from '@gregor/protocol'
import {
  type LogConfig,
  type LogManager,
  type MemoryFileSystem,
  memoryFileSystem,
  type PartitionLog
} from '../../src/index.ts'
import { ProducerStateManager } from '../../src/producers/producer-state-manager.ts'
import { append, at, batchOf, epoch, flushed, openLogs, orders, smallLog } from '../support/logs.ts'

const directory = '/data/orders-0'
const config: LogConfig = { ...smallLog, 'segment.bytes': 900, 'index.interval.bytes': 100 }
const { ABORT, COMMIT } = ControlRecordType

/** The next sequence number, by log and producer. */
const sequences = new WeakMap<PartitionLog, Map<number, number>>()
function write(log: PartitionLog, producerId: number, value = 'x'): number {
  const counted = sequences.get(log) ?? new Map<number, number>()
  sequences.set(log, counted)
  const baseSequence = counted.get(producerId) ?? 0
  counted.set(producerId, baseSequence + 1)
  return append(log, [value], { producerId, producerEpoch: 0, baseSequence, transactional: true })
}

function end(log: PartitionLog, producerId: number, type: ControlRecordType): number {
  const marker = { type, producerId, producerEpoch: 0, coordinatorEpoch: 0, timestamp: 1_700_000_000_000 }
  const appended = log.appendAsLeader(buildEndTransactionBatch(marker), {
    leaderEpoch: epoch(0),
    origin: 'coordinator'
  })
  if (!appended.ok) throw new Error(appended.error.message)
  return appended.value.baseOffset
}

/** The aborted transactions that a read returns. Each has a producer, a first offset and a last offset. */
async function abortedFrom(
  log: PartitionLog,
  from: number,
  { to = log.logEndOffset, maxBytes = 1 << 20 }: { to?: number; maxBytes?: number } = {}
): Promise<string[]> {
  const read = await log.read(at(from), { maxBytes, upTo: at(to), minOneBatch: true, withAborted: true })
  return read.aborted!.map(({ producerId, firstOffset, lastOffset }) => `${producerId}: ${firstOffset}-${lastOffset}`)
}

/** Creates segments of a few batches each, with committed, aborted and open transactions. */
async function filledLog(disk: MemoryFileSystem): Promise<{ logs: LogManager; log: PartitionLog }> {
  const logs = await openLogs(disk)
  const log = await logs.open(orders, config)
  for (let round = 0; round < 12; round++) {
    write(log, 1)
    write(log, 2)
    end(log, 1, ABORT)
    write(log, 3, 'y'.repeat(100))
    end(log, 2, COMMIT)
    if (round % 4 === 3) end(log, 3, ABORT)
    await flushed(log)
  }
  write(log, 4)
  await flushed(log)
  log.setHighWatermark(log.logEndOffset)
  return { logs, log }
}

const indexesOf = async (disk: MemoryFileSystem): Promise<string[]> =>
  (await disk.list(directory)).filter((name) => name.endsWith('.txnindex'))

/** Reads each batch separately, and returns the aborted transactions from each read. */
async function everyResponse(log: PartitionLog): Promise<string[][]> {
  const responses: string[][] = []
  for (let from = log.logStartOffset; from < log.logEndOffset; from++) {
    responses.push(await abortedFrom(log, from, { maxBytes: 1 }))
  }
  return responses
}

describe('a log with transactions', () => {
  test('lists exactly the aborted transactions that overlap the read', async () => {
    const log = await (await openLogs(memoryFileSystem())).open(orders, smallLog)
    write(log, 1) // 0
    write(log, 2) // 1
    end(log, 1, ABORT) // 2
    write(log, 3) // 3
    end(log, 2, COMMIT) // 4
    write(log, 1) // 5
    end(log, 3, ABORT) // 6
    end(log, 1, ABORT) // 7
    expect(await abortedFrom(log, 0, { to: 1 })).toEqual(['1: 0-2'])
    expect(await abortedFrom(log, 0)).toEqual(['1: 0-2', '3: 3-6', '1: 5-7'])
    expect(await abortedFrom(log, 3, { to: 5 })).toEqual(['3: 3-6'])
    expect(await abortedFrom(log, 7)).toEqual(['1: 5-7'])
    const plain = await log.read(at(0), { maxBytes: 1, upTo: at(1), minOneBatch: true })
    expect(plain.aborted).toBeUndefined()
  })

  test('keeps the last stable offset at the start of the oldest open transaction, and never above the high watermark', async () => {
    const log = await (await openLogs(memoryFileSystem())).open(orders, smallLog)
    append(log, ['a'])
    const first = write(log, 1)
    write(log, 2)
    expect(log.lastStableOffset).toBe(0)
    log.setHighWatermark(log.logEndOffset)
    expect(log.lastStableOffset).toBe(first)
    const marker = end(log, 1, COMMIT)
    expect(log.lastStableOffset).toBe(first)
    log.setHighWatermark(at(marker + 1))
    expect(log.lastStableOffset).toBe(2)
    end(log, 2, ABORT)
    log.setHighWatermark(log.logEndOffset)
    expect(log.lastStableOffset).toBe(log.logEndOffset)
  })

  test('keeps the last stable offset within the log when records of an open transaction are deleted', async () => {
    const log = await (await openLogs(memoryFileSystem())).open(orders, smallLog)
    for (const _ of [1, 2, 3]) write(log, 1)
    log.setHighWatermark(log.logEndOffset)
    await log.setLogStartOffset(at(2))
    expect(log.lastStableOffset).toBe(2)
    end(log, 1, COMMIT)
    log.setHighWatermark(log.logEndOffset)
    expect(log.lastStableOffset).toBe(log.logEndOffset)
  })

  test("stores aborted transactions in Kafka's format, in one file for each segment that has any", async () => {
    const disk = memoryFileSystem()
    const logs = await openLogs(disk)
    const log = await logs.open(orders, smallLog)
    append(log, ['a'])
    write(log, 70_000_000_001)
    write(log, 9)
    end(log, 70_000_000_001, ABORT)
    await logs.close()
    const bytes = await disk.readFile(`${directory}/${'0'.repeat(20)}.txnindex`)
    // Version, producer id, first offset, last offset, last stable offset.
    const fields = ['0000', '000000104c533c01', '0000000000000001', '0000000000000003', '0000000000000002']
    expect(bytes.toString('hex')).toBe(fields.join(''))
  })

  test.each(['clean', 'killed'] as const)(
    'lists the same aborted transactions after a restart (%s)',
    async (stopped) => {
      const disk = memoryFileSystem()
      const { logs, log } = await filledLog(disk)
      const before = await everyResponse(log)
      expect(new Set(before.flat()).size).toBe(15)
      expect((await indexesOf(disk)).length).toBeGreaterThan(2)
      if (stopped === 'clean') await logs.close()
      const reopened = await (await openLogs(stopped === 'clean' ? disk : disk.crash())).open(orders, config)
      expect(await everyResponse(reopened)).toEqual(before)
      reopened.setHighWatermark(reopened.logEndOffset)
      expect(reopened.lastStableOffset).toBe(log.lastStableOffset)
    }
  )

  test('lists the same aborted transactions even if only one index fits in memory', async () => {
    const disk = memoryFileSystem()
    const { logs, log } = await filledLog(disk)
    const before = await everyResponse(log)
    await logs.close()
    const small = await (await openLogs(disk, { indexBytesMax: 1, cacheBytesMaxPerLog: 0 })).open(orders, config)
    expect(await everyResponse(small)).toEqual(before)
    const all = await Promise.all(before.map((_, from) => abortedFrom(small, from, { maxBytes: 1 })))
    expect(all).toEqual(before)
  })

  test.each(['clean', 'killed'] as const)('rebuilds torn or damaged indexes (%s)', async (stopped) => {
    const edits: ((bytes: Buffer) => Buffer)[] = [
      (bytes) => bytes.subarray(0, -5),
      (bytes) => Buffer.alloc(bytes.length),
      (bytes) => Buffer.concat([bytes, Buffer.alloc(34)]),
      (bytes) => Buffer.concat([bytes, bytes])
    ]
    for (const edit of edits) {
      const disk = memoryFileSystem()
      const { logs, log } = await filledLog(disk)
      const before = await everyResponse(log)
      if (stopped === 'clean') await logs.close()
      for (const name of await indexesOf(disk)) {
        await disk.replaceFile(`${directory}/${name}`, edit(Buffer.from(await disk.readFile(`${directory}/${name}`))))
      }
      const reopened = await (await openLogs(stopped === 'clean' ? disk : disk.kill())).open(orders, config)
      expect(await everyResponse(reopened)).toEqual(before)
    }
  })

  test("rebuilds the transaction index too if all of a segment's indexes are missing", async () => {
    const disk = memoryFileSystem()
    const { logs, log } = await filledLog(disk)
    const before = await everyResponse(log)
    await logs.close()
    for (const name of await disk.list(directory)) {
      if (name.endsWith('index')) await disk.remove(`${directory}/${name}`)
    }
    const next = await openLogs(disk)
    expect(await everyResponse(await next.open(orders, config))).toEqual(before)
    await next.close()
    expect(await everyResponse(await (await openLogs(disk)).open(orders, config))).toEqual(before)
  })

  // The consistency suite found this bug with seed 2222. After its second restart, a leader served aborted records as
  // committed.
  test('keeps existing index entries when crash recovery appends to the index', async () => {
    const oneSegment = { ...smallLog, 'index.interval.bytes': 100 }
    const disk = memoryFileSystem()
    const logs = await openLogs(disk)
    const stopped = await logs.open(orders, oneSegment)
    for (let round = 0; round < 4; round++) {
      write(stopped, 1)
      end(stopped, 1, ABORT)
    }
    // Closing the log writes a producer snapshot. The existence of that snapshot implies that the index contains all of
    // these entries.
    await logs.close()
    const killed = await (await openLogs(disk)).open(orders, oneSegment)
    write(killed, 2)
    end(killed, 2, ABORT)
    await flushed(killed)
    const wanted = await everyResponse(killed)
    expect(wanted[0]).toEqual(['1: 0-1'])
    const recovered = disk.kill()
    expect(await everyResponse(await (await openLogs(recovered)).open(orders, oneSegment))).toEqual(wanted)
    const again = await (await openLogs(recovered.kill())).open(orders, oneSegment)
    expect(await everyResponse(again)).toEqual(wanted)
  })

  test("lists the same aborted transactions after an interrupted rebuild of a segment's indexes", async () => {
    const oneSegment = { ...smallLog, 'index.interval.bytes': 100 }
    const disk = memoryFileSystem()
    const logs = await openLogs(disk)
    const log = await logs.open(orders, oneSegment)
    for (let round = 0; round < 4; round++) {
      write(log, 1)
      end(log, 1, ABORT)
    }
    const wanted = await everyResponse(log)
    await logs.close()
    // Kill the process while one index is missing. The snapshot then wrongly implies that all indexes are complete.
    await (await openLogs(disk)).open(orders, oneSegment)
    const killed = disk.kill()
    await killed.remove(`${directory}/00000000000000000000.timeindex`)
    const replaceFile = killed.replaceFile.bind(killed)
    killed.replaceFile = async (path, bytes) => {
      if (path.endsWith('.txnindex')) throw new Error('the process ends here')
      await replaceFile(path, bytes)
    }
    await expect((await openLogs(killed)).open(orders, oneSegment)).rejects.toThrow('the process ends here')
    expect(await everyResponse(await (await openLogs(killed.kill())).open(orders, oneSegment))).toEqual(wanted)
  })

  test('drops aborted transactions that lie beyond the truncation offset', async () => {
    const disk = memoryFileSystem()
    const { log } = await filledLog(disk)
    const before = (await everyResponse(log)).slice(0, 30)
    const kept = before.map((entries) => entries.filter((entry) => Number(entry.split('-')[1]) < 30))
    expect(kept).not.toEqual(before)
    await log.truncateTo(at(30))
    expect(await everyResponse(log)).toEqual(kept)
    const reopened = await (await openLogs(disk.crash())).open(orders, config)
    expect(await everyResponse(reopened)).toEqual(kept)
  })

  test('removes an index when its segment is removed', async () => {
    const disk = memoryFileSystem()
    const { log } = await filledLog(disk)
    const before = await indexesOf(disk)
    log.setConfig({ ...config, 'retention.bytes': 1000 })
    await log.applyRetention()
    const after = await indexesOf(disk)
    expect(after.length).toBeLessThan(before.length)
    expect(after.every((name) => Number(name.slice(0, 20)) >= log.logStartOffset)).toBe(true)
  })
})

describe('a batch that opens a transaction', () => {
  const producer = { producerId: ProducerId(1), producerEpoch: ProducerEpoch(0) }
  const batch = (baseSequence: number): Buffer => batchOf(['x'], { ...producer, baseSequence, transactional: true })

  test("is rejected if one of the producer's transactions ended after the batch was verified", async () => {
    const log = await (await openLogs(memoryFileSystem())).open(orders, smallLog)
    const options = { leaderEpoch: epoch(0), origin: 'client' } as const
    const { guard } = log.transactionOf(producer)
    expect(log.appendAsLeader(batch(0), { ...options, transactionGuard: guard }).ok).toBe(true)
    // A batch does not need a valid guard if its transaction is already open.
    expect(log.appendAsLeader(batch(1), { ...options, transactionGuard: at(77) }).ok).toBe(true)
    end(log, 1, ABORT)
    const late = log.appendAsLeader(batch(2), { ...options, transactionGuard: guard })
    expect(late.ok ? undefined : late.error.code).toBe(ErrorCode.INVALID_TXN_STATE)
    const { guard: now } = log.transactionOf(producer)
    expect(now).not.toBe(guard)
    expect(log.appendAsLeader(batch(2), { ...options, transactionGuard: now }).ok).toBe(true)
  })

  test('is rejected if the log was truncated after the batch was verified, regardless of the producer state', async () => {
    const log = await (await openLogs(memoryFileSystem())).open(orders, smallLog)
    append(log, ['a'])
    append(log, ['b'])
    const { guard } = log.transactionOf(producer)
    await log.truncateTo(at(1))
    const options = { leaderEpoch: epoch(0), origin: 'client', transactionGuard: guard } as const
    const late = log.appendAsLeader(batch(0), options)
    expect(late.ok ? undefined : late.error.code).toBe(ErrorCode.INVALID_TXN_STATE)
  })
})

test('a log that nobody reads keeps only the completed transactions that are not replicated yet', async () => {
  const appendMarker = jest.spyOn(ProducerStateManager.prototype, 'appendMarker')
  const log = await (await openLogs(memoryFileSystem())).open(orders, smallLog)
  for (let transaction = 0; transaction < 500; transaction++) {
    write(log, 1)
    end(log, 1, transaction % 2 === 0 ? COMMIT : ABORT)
  }
  const producers = appendMarker.mock.contexts[0] as ProducerStateManager
  appendMarker.mockRestore()
  log.setHighWatermark(at(997))
  // For a high watermark of 0, the result is the start of the oldest transaction that is still in memory.
  expect(producers.firstUnstableOffset(at(0))).toBe(996)
})
