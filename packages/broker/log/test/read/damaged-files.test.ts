// A reader must never get stuck at damage in an open log. The log must fail, so that another replica takes over.
import { describe, expect, test } from '@jest/globals'
import type { FileHandle } from '@gregor/base'
import { batchesOf } from '@gregor/protocol'
import { CorruptLogError, memoryFileSystem, type PartitionLog, type ReadOptions } from '../../src/index.ts'
import { append, at, batchOf, flushed, openLogs, orders, smallLog } from '../support/logs.ts'

const directory = '/data/orders-0'
const config = { ...smallLog, 'segment.bytes': 700, 'index.interval.bytes': 200 }
const BATCHES = 20

type Reader = Pick<ReadOptions, 'maxBytes' | 'checkCrc'> & { readonly minOneBatch?: boolean }

/** Opens a log with three segments and nothing in its cache. */
async function openLog(segment: number) {
  const disk = memoryFileSystem()
  const writer = await openLogs(disk)
  const written = await writer.open(orders, config)
  for (let index = 0; index < BATCHES; index++) append(written, [`a value of some length, ${index}`])
  await flushed(written)
  await writer.close()
  const logs = await openLogs(disk)
  const log = await logs.open(orders, config)
  const path = `${directory}/${(await disk.list(directory)).filter((name) => name.endsWith('.log')).at(segment)}`
  return { logs, log, file: await disk.open(path, 'write'), bytes: await disk.readFile(path) }
}

async function readToEnd(log: PartitionLog, reader: Reader, from = 0): Promise<string> {
  for (let next = at(from); next < log.logEndOffset;) {
    const options = { upTo: log.logEndOffset, minOneBatch: true, ...reader }
    const read = await log.read(next, options).catch(() => undefined)
    if (log.failure instanceof CorruptLogError) return 'detected'
    if (read === undefined || read.nextOffset === next) return `stuck at offset ${next}`
    next = read.nextOffset
  }
  return 'reached the end'
}

describe.each<[string, number, Reader]>([
  ['a follower that reads a closed segment', 0, { maxBytes: 1 << 20, checkCrc: true }],
  ['a consumer that reads a closed segment', 1, { maxBytes: 1 << 20, minOneBatch: false }],
  ['a consumer that reads the active segment one batch at a time', -1, { maxBytes: 1 }]
])('%s', (_, segment, reader) => {
  /** Damages one log for each batch and each position within the batch. Returns the cases that were not detected. */
  async function undetected(
    within: readonly number[],
    damage: (file: FileHandle, position: number) => Promise<void>
  ): Promise<string[]> {
    const intact = await openLog(segment)
    expect(await readToEnd(intact.log, reader)).toBe('reached the end')
    await intact.logs.close()
    const positions = [...batchesOf(intact.bytes)].flatMap(({ position }) => within.map((byte) => position + byte))
    const missed: string[] = []
    for (const position of positions) {
      const { logs, log, file } = await openLog(segment)
      await damage(file, position)
      const outcome = await readToEnd(log, reader)
      if (outcome !== 'detected') missed.push(`position ${position}: ${outcome}`)
      await logs.close()
    }
    return missed
  }

  test('detects that the file has become shorter', async () => {
    expect(await undetected([0, 1, 60, 61, 80], (file, position) => file.truncate(position))).toEqual([])
  })

  test('detects a wrong byte in a timestamp or a value', async () => {
    expect(await undetected([30, 75], (file, position) => file.write([Buffer.of(255)], position))).toEqual([])
  })

  test('detects a base offset beyond the end of the log', async () => {
    expect(await undetected([0, 3, 7], (file, position) => file.write([Buffer.of(64)], position))).toEqual([])
  })

  test('detects an invalid batch length, magic byte or last offset delta', async () => {
    expect(await undetected([8, 10, 16, 23], (file, position) => file.write([Buffer.of(64)], position))).toEqual([])
  })
})

test.each([1, 1 << 20])(
  'a consumer that reads %i bytes at a time detects a base offset that is too low',
  async (maxBytes) => {
    for (const { position, baseOffset } of batchesOf((await openLog(-1)).bytes)) {
      for (const from of [0, baseOffset]) {
        const { logs, log, file } = await openLog(-1)
        await file.write([Buffer.of(baseOffset - 1)], position + 7)
        const outcome = await readToEnd(log, { maxBytes }, from)
        expect({ baseOffset, from, outcome }).toEqual({ baseOffset, from, outcome: 'detected' })
        await logs.close()
      }
    }
  }
)

test('a read that starts in an offset gap at the end of a segment detects damage in the next segment', async () => {
  const disk = memoryFileSystem()
  const compacted = { ...config, 'cleanup.policy': ['compact'] } as const
  const writer = await openLogs(disk)
  const written = await writer.open(orders, compacted)
  for (const baseOffset of [0, 10, 20])
    written.appendAsFollower(batchOf(['x'.repeat(500)], { baseOffset, leaderEpoch: 0 }))
  await flushed(written)
  await writer.close()
  const logs = await openLogs(disk)
  const log = await logs.open(orders, compacted)
  const file = await disk.open(`${directory}/00000000000000000010.log`, 'write')
  await file.truncate(100)
  expect(await readToEnd(log, { maxBytes: 1 << 20 })).toBe('detected')
  await logs.close()
})
