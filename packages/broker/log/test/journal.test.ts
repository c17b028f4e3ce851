import { describe, expect, test } from '@jest/globals'
import { type FileSystem, silentLogger } from '@gregor/base'
import {
  LogDirOfflineError,
  type LogManager,
  type LogManagerOptions,
  memoryFileSystem,
  type PartitionLog
} from '../src/index.ts'
import { encodeBlock, type JournalEntry, readBlock } from '../src/journal/journal-block.ts'
import { JournalReader } from '../src/journal/journal-reader.ts'
import { append, at, batchOf, flushed, openLogs, orders, runPendingWork, smallLog, valuesOf } from './support/logs.ts'
import { ManualTime } from '../../../../test/support/manual-time.ts'
import { seededRandom } from '../../../../test/support/seeded-random.ts'

const COUNT = 6

interface Crowd {
  readonly logs: LogManager
  readonly crowd: readonly PartitionLog[]
}

/** Opens logs with one batch each. The directory entries of their files are durable. */
async function openCrowd(
  fileSystem: FileSystem,
  options: Partial<LogManagerOptions> & { readonly time?: ManualTime } = {}
): Promise<Crowd> {
  const logs = await openLogs(fileSystem, { 'log.journal.partitions.min': 2, ...options })
  const identities = Array.from({ length: COUNT }, (_, index) => ({
    ...orders,
    partition: index as typeof orders.partition
  }))
  const crowd = await Promise.all(identities.map((identity) => logs.open(identity, smallLog)))
  for (const log of crowd) if (log.logEndOffset === 0) append(log, ['first'])
  await Promise.all(crowd.map(flushed))
  return { logs, crowd }
}

async function appendToAll(crowd: readonly PartitionLog[], value: string): Promise<void> {
  for (const log of crowd) append(log, [value])
  await Promise.all(crowd.map(flushed))
}

const isJournal = (path: string): boolean => path.endsWith('.journal')

describe('many logs flushed together', () => {
  test('a single journal sync makes all of the logs durable, and their own files are written later without a sync', async () => {
    const done: string[] = []
    const disk = memoryFileSystem({
      before: ({ kind, path }) => {
        if (kind !== 'write' && kind !== 'sync') return
        if (isJournal(path) || path.endsWith('.log')) done.push(`${kind} ${isJournal(path) ? 'journal' : 'log'}`)
      }
    })
    const time = new ManualTime()
    const { crowd } = await openCrowd(disk, { time })
    done.length = 0
    await appendToAll(crowd, 'second')
    expect(done.filter((what) => what.startsWith('sync'))).toEqual(['sync journal'])
    await runPendingWork()
    expect(done.filter((what) => what === 'write log')).toEqual([])
    time.advance(1000)
    await runPendingWork()
    expect(done.filter((what) => what === 'write log')).toHaveLength(COUNT)
    expect(done.filter((what) => what.startsWith('sync'))).toEqual(['sync journal'])
  })

  test.each([
    ['small', 'second'],
    ['large', 'second'.repeat(2000)]
  ])('survive a power cut (%s batches)', async (_size, value) => {
    const disk = memoryFileSystem()
    const { crowd } = await openCrowd(disk)
    await appendToAll(crowd, value)
    const survivor = disk.crash()
    const again = await openCrowd(survivor)
    for (const log of again.crowd) expect(await valuesOf(log)).toEqual(['0:first', `1:${value}`])
    expect((await survivor.list('/data')).filter(isJournal)).toEqual([])
  })

  test('log.journal.partitions.min: the journal is bypassed if fewer logs than this are flushed together', async () => {
    const syncs: string[] = []
    const disk = memoryFileSystem({ before: ({ kind, path }) => void (kind === 'sync' && syncs.push(path)) })
    const { crowd } = await openCrowd(disk)
    syncs.length = 0
    await appendToAll(crowd.slice(0, 1), 'alone')
    expect(syncs.filter((path) => path.endsWith('.log'))).toHaveLength(1)
    expect(syncs.filter(isJournal)).toEqual([])
  })

  test('large flushes bypass the journal, so that their data is not written twice', async () => {
    const writes: string[] = []
    const disk = memoryFileSystem({ before: ({ kind, path }) => void (kind === 'write' && writes.push(path)) })
    const { crowd } = await openCrowd(disk)
    for (const [size, hasJournal] of [
      [100_000, true],
      [150_000, false]
    ] as const) {
      writes.length = 0
      await appendToAll(crowd, 'x'.repeat(size))
      expect(writes.some(isJournal)).toBe(hasJournal)
      expect(writes.some((path) => path.endsWith('.log'))).toBe(!hasJournal)
    }
  })

  test('are read from memory until the journaled data reaches their files', async () => {
    let gate = Promise.resolve()
    let open = (): void => {}
    const disk = memoryFileSystem({
      before: async ({ kind, path }) => {
        if (kind === 'write' && path.endsWith('.log')) await gate
      }
    })
    const { crowd } = await openCrowd(disk, { cacheBytesMaxPerLog: 0 })
    gate = new Promise((resolve) => (open = resolve))
    await appendToAll(crowd, 'second')
    for (const log of crowd) expect(await valuesOf(log, at(1))).toEqual(['1:second'])
    open()
  })

  test('leave no journal behind when they are closed', async () => {
    const disk = memoryFileSystem()
    const { logs, crowd } = await openCrowd(disk)
    await appendToAll(crowd, 'second')
    await logs.close({ brokerEpoch: 3 })
    expect((await disk.list('/data')).filter(isJournal)).toEqual([])
    expect((await openLogs(disk)).cleanShutdown).toBe(true)
  })
})

describe('journal files', () => {
  test('log.journal.file.bytes: a full file is released once its data is durable in the logs', async () => {
    const disk = memoryFileSystem()
    const { crowd } = await openCrowd(disk, { 'log.journal.file.bytes': 2000 })
    const sizes: number[] = []
    for (let round = 0; round < 30; round++) {
      await appendToAll(crowd, `round ${round}`)
      await runPendingWork(10)
      sizes.push((await disk.list('/data')).filter(isJournal).length)
    }
    expect(Math.max(...sizes)).toBeLessThanOrEqual(2)
    const journals = (await disk.list('/data')).filter(isJournal)
    expect(Number.parseInt(journals[0]!, 10)).toBeGreaterThan(10)
    const again = await openCrowd(disk.crash())
    for (const log of again.crowd) expect(log.logEndOffset).toBe(31)
  })

  test('can be reused, and their old contents are never replayed', async () => {
    const disk = memoryFileSystem()
    const { crowd } = await openCrowd(disk, { 'log.journal.file.bytes': 2000 })
    let rounds = 0
    do {
      await appendToAll(crowd, `round ${++rounds}`)
      await runPendingWork(10)
    } while (rounds < 30 && !(await isWrittenOver(disk)))
    expect(await isWrittenOver(disk)).toBe(true)
    const survivor = disk.crash({ random: seededRandom(rounds), tear: 'sectors' })
    const again = await openCrowd(survivor)
    for (const log of again.crowd) expect((await valuesOf(log)).at(-1)).toBe(`${rounds}:round ${rounds}`)
    expect((await survivor.list('/data')).filter((name) => name.includes('journal'))).toEqual([])
  })

  /** Whether the newest journal file was reused and still contains stale blocks after its current blocks. */
  async function isWrittenOver(disk: FileSystem): Promise<boolean> {
    const content = await disk.readFile(`/data/${(await disk.list('/data')).findLast(isJournal)!}`)
    const magics = Array.from(content.toString('latin1').matchAll(/GRJ1/g), ({ index }) => index)
    const [first = 0, ...others] = magics.map((index) => readBlock(content, index)?.sequence ?? Infinity)
    return others.some((sequence) => sequence < first)
  }

  test('if one log cannot be synced, the journal files are kept and the other logs flush to their own files', async () => {
    let broken = false
    const disk = memoryFileSystem({
      before: ({ kind, path }) => {
        if (broken && kind === 'sync' && path.startsWith('/data/orders-0/')) throw new Error('EIO')
      }
    })
    const { crowd } = await openCrowd(disk, { 'log.journal.file.bytes': 1000 })
    await appendToAll(crowd, 'second')
    broken = true
    for (let round = 0; round < 20; round++) {
      await appendToAll(
        crowd.filter(({ failure }) => failure === undefined),
        `round ${round}`
      )
      await runPendingWork(10)
    }
    broken = false
    const survivor = disk.crash()
    expect((await survivor.list('/data')).filter(isJournal).length).toBeGreaterThan(0)
    const again = await openCrowd(survivor)
    for (const [index, log] of again.crowd.entries()) {
      if (index > 0) expect(log.logEndOffset).toBe(22)
      else expect(log.logEndOffset).toBeGreaterThanOrEqual(crowd[0]!.flushedOffset)
    }
  })
})

describe('when the journal fails', () => {
  test.each(['write', 'sync'] as const)(
    'a failed %s does not affect logs that had no data in the journal',
    async (failing) => {
      let broken = false
      const disk = memoryFileSystem({
        before: ({ kind, path }) => {
          if (broken && kind === failing && isJournal(path)) throw new Error('EIO')
        }
      })
      const { crowd } = await openCrowd(disk)
      await appendToAll(crowd, 'second')
      broken = true
      const [lone, ...others] = crowd
      for (const log of others) append(log, ['lost'])
      await runPendingWork()
      for (const log of others) expect(log).toMatchObject({ flushedOffset: 2, failure: expect.any(Error) })
      append(lone!, ['third'])
      await flushed(lone!)
      const again = await openCrowd(disk.crash())
      expect(again.crowd.map(({ logEndOffset }) => logEndOffset)).toEqual([3, 2, 2, 2, 2, 2])
    }
  )
})

test('a disk error in the journal takes the entire log dir offline, including logs with no journaled data', async () => {
  let broken = false
  const disk = memoryFileSystem({
    before: ({ kind, path }) => {
      if (broken && kind === 'sync' && isJournal(path)) throw Object.assign(new Error('EIO'), { code: 'EIO' })
    }
  })
  const { logs, crowd } = await openCrowd(disk)
  await appendToAll(crowd, 'second')
  broken = true
  for (const log of crowd.slice(1)) append(log, ['lost'])
  await runPendingWork()
  for (const log of crowd) expect(log).toMatchObject({ flushedOffset: 2, failure: expect.any(LogDirOfflineError) })
  expect(logs.offlineDirs).toEqual(['/data'])
})

describe('a log that is recreated or reset', () => {
  test('is not affected by the journal entries of the previous log during replay', async () => {
    const disk = memoryFileSystem()
    const { logs, crowd } = await openCrowd(disk)
    await appendToAll(crowd, 'second')
    const { identity } = crowd[0]!
    await logs.setAsideDamaged(identity.topicId, identity.partition)
    const fresh = await logs.open(identity, smallLog)
    append(fresh, ['x'])
    await flushed(fresh)
    const again = await openCrowd(disk.crash())
    expect(await valuesOf(again.crowd[0]!)).toEqual(['0:x'])
    expect(await valuesOf(again.crowd[1]!)).toEqual(['0:first', '1:second'])
  })
})

describe('a damaged journal', () => {
  /** A disk after a power cut, with three group commits in its journal. */
  async function cutOff(): Promise<{ readonly disk: ReturnType<typeof memoryFileSystem>; readonly path: string }> {
    const before = memoryFileSystem()
    const { crowd } = await openCrowd(before, { 'log.journal.file.bytes': 1 << 16 })
    for (const value of ['second', 'third', 'fourth']) await appendToAll(crowd, value)
    const disk = before.crash()
    return { disk, path: `/data/${(await disk.list('/data')).find(isJournal)!}` }
  }

  async function flip(disk: FileSystem, path: string, position: number): Promise<void> {
    const content = await disk.readFile(path)
    content[position]! ^= 4
    await disk.replaceFile(path, content)
  }

  test('is reported, and the logs that lost data are marked as damaged', async () => {
    const { disk, path } = await cutOff()
    const content = await disk.readFile(path)
    const first = readBlock(content, 0)!
    const inFirstPayload = first.end - 10
    await flip(disk, path, inFirstPayload)
    const logs = await openLogs(disk)
    const identities = Array.from({ length: COUNT }, (_, index) => ({
      ...orders,
      partition: index as typeof orders.partition
    }))
    const outcomes = await Promise.allSettled(identities.map((identity) => logs.open(identity, smallLog)))
    expect(outcomes.map(({ status }) => status)).toEqual([...Array(COUNT - 1).fill('fulfilled'), 'rejected'])
    for (const outcome of outcomes) if (outcome.status === 'fulfilled') expect(outcome.value.logEndOffset).toBe(4)
  })

  test('causes every log to be marked as damaged if an entire block is unreadable', async () => {
    const { disk, path } = await cutOff()
    await flip(disk, path, 30)
    const logs = await openLogs(disk)
    await expect(logs.open(orders, smallLog)).rejects.toThrow(/is damaged/)
  })

  test('is reported if any part of its last block is invalid', async () => {
    const { disk, path } = await cutOff()
    const content = await disk.readFile(path)
    const begins = readBlock(content, readBlock(content, 0)!.end)!.end
    const ends = readBlock(content, begins)!.end
    // The magic bytes, the sequence, the table, the payload, and the padding after the block.
    for (const position of [begins, begins + 15, begins + 30, ends - 10, ends + 100]) {
      const [flipped, warnings] = [disk.kill(), new Array<string>()]
      await flip(flipped, path, position)
      await openLogs(flipped, { logger: { ...silentLogger, warn: (_, line) => void warnings.push(line) } })
      expect(warnings).toEqual(position < ends ? [expect.stringContaining('torn write')] : [])
    }
  })

  test('loses no acknowledged data, no matter where its last block is torn', async () => {
    const { disk, path } = await cutOff()
    const content = await disk.readFile(path)
    const lastBegins = readBlock(content, readBlock(content, 0)!.end)!.end
    const lastEnds = readBlock(content, lastBegins)!.end
    expect(content.subarray(lastEnds).every((byte) => byte === 0)).toBe(true)
    for (let size = lastBegins; size < lastEnds; size += 7) {
      const torn = disk.kill()
      const behind = size % 2 === 0 ? Buffer.alloc(0) : Buffer.alloc(content.length - size)
      await torn.replaceFile(path, Buffer.concat([content.subarray(0, size), behind]))
      const { crowd } = await openCrowd(torn)
      for (const log of crowd) expect([3, 4]).toContain(log.logEndOffset)
    }
  })
})

describe('a journal block', () => {
  const batches = [batchOf(['a']), batchOf(['b'])]
  const entries: JournalEntry[] = [
    {
      kind: 'data',
      name: 'orders-0',
      topicId: orders.topicId,
      segmentBase: 2 ** 40,
      position: 2 ** 31,
      chunks: batches
    },
    { kind: 'void', name: 'orders-1', topicId: orders.topicId }
  ]
  const written = Buffer.concat(batches)

  test('is unchanged by encoding and decoding', () => {
    const block = Buffer.concat([Buffer.from('zz'), ...encodeBlock(7, entries)])
    expect(readBlock(block, 2)).toEqual({
      sequence: 7,
      end: block.length,
      entries: [{ ...entries[0], chunks: undefined, length: written.length, bytes: written }, entries[1]]
    })
  })

  test('is rejected if it has a flipped bit', () => {
    const block = Buffer.concat(encodeBlock(7, entries))
    for (let bit = 0; bit < block.length * 8; bit++) {
      const wrong = Buffer.from(block)
      wrong[bit >> 3]! ^= 1 << (bit & 7)
      const [first] = readBlock(wrong, 0)?.entries ?? []
      expect(first === undefined || (first.kind === 'data' && first.bytes === undefined)).toBe(true)
    }
  })

  const readerOf = async (...parts: readonly Buffer[]): Promise<JournalReader> => {
    const content = Buffer.concat(parts)
    const disk = memoryFileSystem({
      content: new Map<string, Buffer | 'folder'>([
        ['/', 'folder'],
        ['/file', content]
      ])
    })
    return new JournalReader(await disk.open('/file', 'read'), content.length)
  }

  test('is found even if it follows invalid blocks', async () => {
    const block = Buffer.concat(encodeBlock(7, entries))
    expect(await (await readerOf(Buffer.alloc(13), block)).hasBlockAfter(0, 7)).toBe(true)
    expect(await (await readerOf(Buffer.alloc(13), block)).hasBlockAfter(0, 8)).toBe(false)
    expect(await (await readerOf(block)).hasBlockAfter(0, 7)).toBe(false)
  })

  test('is found and read regardless of where the read chunks start', async () => {
    const block = Buffer.concat(encodeBlock(7, entries))
    const pieceBytes = 4 * 1024 * 1024
    for (let shift = -3; shift < block.length; shift += 5) {
      const before = Buffer.alloc(pieceBytes - shift)
      const reader = await readerOf(before, block, Buffer.alloc(10))
      expect(await reader.hasBlockAfter(0, 7)).toBe(true)
      expect(await reader.blockAt(before.length)).toMatchObject({
        sequence: 7,
        end: before.length + block.length,
        entries: [{ bytes: written }, { kind: 'void' }]
      })
    }
  })
})
