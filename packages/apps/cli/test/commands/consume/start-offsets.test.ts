import { expect, test } from '@jest/globals'
import { logPlace } from '@gregor/client'
import { startOffsets } from '../../../src/commands/consume/start-offsets.ts'
import type { Session } from '@gregor/admin'

/** The offset that the leader returns for every timestamp lookup. */
const atTime = 7

/** Resolves `from` in a partition with the offset range `start` to `end`. */
async function startIn(start: number, end: number, from: string): Promise<number> {
  const offsets = new Map<number, number>([
    [logPlace.earliest, start],
    [logPlace.latest, end]
  ])
  const request = async (_api: unknown, { topics }: { topics: { partitions: { timestamp: number }[] }[] }) => {
    const offset = offsets.get(topics[0]!.partitions[0]!.timestamp) ?? atTime
    return { topics: [{ name: 't', partitions: [{ partitionIndex: 0, errorCode: 0, offset }] }] }
  }
  const topic = { name: 't', errorCode: 0, partitions: [{ partitionIndex: 0, leaderId: 1 }] }
  const cluster = { broker: async () => ({ request }), metadata: async () => ({ topics: [topic] }) }
  const [position] = await startOffsets(
    { cluster, clock: { wallMs: () => 0 } } as unknown as Session,
    [{ topic: 't', partition: 0 }],
    from
  )
  return position!.offset
}

test.each([1e9, 5e9, 5e10, 5e11, 5e12, 5e13, 5e14, 5e15])(
  'treats numbers near %d as offsets if the log has offsets that high',
  async (start) => {
    for (const offset of [start - 5, start, start + 90, start + 500])
      expect(await startIn(start, start + 100, String(offset))).toBe(offset)
  }
)

test.each([0, 5e9, 5e13])(
  'treats an epoch timestamp in milliseconds as a time if the log starts at offset %d',
  async (start) => {
    for (const time of ['1795262400000', '946684800000', '2026-11-21'])
      expect(await startIn(start, start + 100, time)).toBe(atTime)
  }
)

test('treats the name of a segment file as an offset', async () => {
  expect(await startIn(0, 100, '00000000000000000042')).toBe(42)
})

test('rejects a number that could be an offset or a time, and explains how to disambiguate it', async () => {
  const start = 1_795_262_400_000
  await expect(startIn(start, start + 100, String(start))).rejects.toThrow(
    'write offset:1795262400000 for an offset, or 2026-11-21T12:00:00.000Z for a time'
  )
  expect(await startIn(start, start + 100, `offset:${start + 1}`)).toBe(start + 1)
})

test('rejects epoch timestamps in seconds and numbers that are too large to represent exactly', async () => {
  await expect(startIn(0, 100, '1795262400')).rejects.toThrow('2026-11-21T12:00:00.000Z if you meant seconds')
  await expect(startIn(0, 100, '9007199254740993')).rejects.toThrow('too large')
})
