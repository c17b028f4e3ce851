import { expect, test } from '@jest/globals'
import {
  BATCH,
  batchesOf,
  buildRecordBatch,
  computeCrc,
  isTransactional,
  lastOffsetOf,
  type NewBatch
} from '@gregor/protocol'
import type { Log, Side } from '../../src/verify/batch-cursor.ts'
import { compareLogs, type LogPair } from '../../src/verify/compare-logs.ts'

/** Takes records like `3:key=value`, where 3 is the offset. A record without a value is a tombstone. */
function batch(text: string, options: Omit<NewBatch, 'records'> = {}): Buffer {
  const parsed = text.split(' ').map((record) => record.split(/[:=]/))
  const baseOffset = Number(parsed[0]![0])
  const records = parsed.map(([offset, key, value]) => ({
    key: Buffer.from(key!),
    value: value === undefined ? null : Buffer.from(value),
    timestamp: 1000,
    offsetDelta: Number(offset) - baseOffset
  }))
  return buildRecordBatch({ baseOffset, records, ...options })
}

/** Returns one batch for each read. All transactions count as aborted. */
class TestLog implements Log {
  readonly side: Side
  readonly unpackedBytesMax = 1 << 20
  batches: Buffer[]
  start = 0
  reads = 0
  onRead = (): void => {}

  /** In a text, `|` separates the batches. */
  constructor(side: Side, batches: string | Buffer[]) {
    this.side = side
    this.batches = typeof batches === 'string' ? batches.split(' | ').map((text) => batch(text)) : batches
  }

  async read(offset: number) {
    this.reads++
    this.onRead()
    const bytes = this.batches.find((one) => lastOffsetOf(one) >= offset)
    if (offset < this.start || bytes === undefined)
      return { bytes: Buffer.alloc(0), batches: [], nextOffset: offset < this.start ? this.start : Infinity }
    const batches = [...batchesOf(bytes)].filter(({ attributes }) => !isTransactional(attributes))
    return { bytes, batches, nextOffset: lastOffsetOf(bytes) + 1 }
  }

  startOffset = async () => this.start
  stableOffset = async () => 1000
  rest = () => undefined
}

function pairOf(source: string | Buffer[], mirror: string | Buffer[], fields: Partial<LogPair> = {}) {
  const settings = { from: 0, end: 100, isCompacted: false, keepsRecords: false, keysMax: 100, ...fields }
  return { ...settings, source: new TestLog('source', source), mirror: new TestLog('mirror', mirror) }
}

test('equal logs are read once', async () => {
  const pair = pairOf('0:a=1 1:b=1 | 2:a=2', '0:a=1 1:b=1 | 2:a=2', { end: 3 })
  expect([await compareLogs(pair), pair.source.reads, pair.mirror.reads]).toEqual([undefined, 2, 2])
})

test.each([
  ['0:a=1 1:b=9 | 2:a=2', 1, 'the record differs'],
  ['0:a=1 1:x=1 | 2:a=2', 1, 'the record differs'],
  ['1:b=1 | 2:a=2', 0, 'only the source has the record'],
  ['0:a=1 1:b=1', 2, 'only the source has the record'],
  ['0:a=1 1:b=1 | 2:a=2 | 3:c=1', 3, 'only the mirror has the record']
])('the mirror %s differs at offset %i', async (mirror, offset, what) => {
  expect(await compareLogs(pairOf('0:a=1 1:b=1 | 2:a=2', mirror))).toEqual({ offset, what })
})

test('finds a flipped bit behind an unchanged CRC', async () => {
  const pair = pairOf('0:a=1 | 1:b=1', '0:a=1 | 1:b=1')
  pair.mirror.batches[1]![BATCH.COUNT + 10]! ^= 1
  expect(await compareLogs(pair)).toEqual({ offset: 1, what: "the mirror's batch is damaged" })
})

test('a raised largest timestamp, other batch boundaries and records beyond the end are no difference', async () => {
  const pair = pairOf('0:a=1 | 1:b=1 2:c=1 | 3:d=1', '0:a=1 | 1:b=1 | 2:c=1', { end: 3 })
  const first = pair.source.batches[0]!
  first.writeBigInt64BE(-1n, BATCH.MAX_TIMESTAMP)
  first.writeUInt32BE(computeCrc(first), BATCH.CRC)
  expect(await compareLogs(pair)).toBeUndefined()
})

test('retention may delete records during the comparison, but in the mirror alone only if it has its own', async () => {
  const log = '0:a=1 | 1:b=1 | 2:c=1 | 3:d=1'
  const compareWith = (side: Side, keepsRecords: boolean) => {
    const pair = pairOf(log, log, { keepsRecords })
    pair[side].onRead = () => void (pair[side].start = pair[side].reads > 1 ? 3 : 0)
    return compareLogs(pair)
  }
  expect([await compareWith('source', false), await compareWith('mirror', true)]).toEqual([undefined, undefined])
  expect(await compareWith('mirror', false)).toEqual({ offset: 1, what: 'only the source has the record' })
})

test.each<[string, string, string, number | undefined]>([
  ['an older value', '0:a=1 1:b=1 | 2:a=2', '1:b=1 | 2:a=2', undefined],
  ['a value and its tombstone', '0:a=1 | 1:a | 2:b=1', '2:b=1', undefined],
  ['a tombstone', '1:a | 2:b=1', '2:b=1', undefined],
  ['a value that is replaced beyond the end', '0:a=1 | 1:b=1', '1:b=1 | 200:a=2', undefined],
  ['a tombstone of a key that is written again', '0:a=1 | 1:a | 2:a=3', '0:a=1 | 2:a=3', undefined],
  ['the only value of a key', '0:a=1 | 1:b=1', '1:b=1', 0],
  ['the latest value of a key', '0:a=1 | 1:a=2 | 2:b=1', '0:a=1 | 2:b=1', 1],
  ['a tombstone, while both have the value', '0:a=1 | 1:a | 2:b=1', '0:a=1 | 2:b=1', 1],
  ['a tombstone, while the other has the value', '1:a | 2:b=1', '0:a=1 | 2:b=1', 1]
])('one side of a compacted partition has %s', async (_, one, other, offset) => {
  for (const pair of [pairOf(one, other, { isCompacted: true }), pairOf(other, one, { isCompacted: true })])
    expect((await compareLogs(pair))?.offset).toBe(offset)
})

test('an aborted record neither needs a replacement nor is one', async () => {
  const aborted = batch('1:a=2', { producerId: 7, producerEpoch: 0, baseSequence: 0, transactional: true })
  const [first, last] = [batch('0:a=1'), batch('2:b=1')]
  expect(await compareLogs(pairOf([first, aborted, last], [first, last], { isCompacted: true }))).toBeUndefined()
  const found = await compareLogs(pairOf([first, aborted, last], [aborted, last], { isCompacted: true }))
  expect(found?.offset).toBe(0)
})

test('a value that compaction removes during the comparison is no difference', async () => {
  const pair = pairOf('0:a=1 | 1:b=1 | 2:a | 3:c=1', '1:b=1 | 3:c=1', { isCompacted: true })
  pair.source.onRead = () => void (pair.source.reads === 2 && (pair.source.batches = pair.mirror.batches))
  expect(await compareLogs(pair)).toBeUndefined()
})

test.each([undefined, 0, 17, 39])('keys that do not fit into memory take more passes (lost: %s)', async (lost) => {
  const keys = Array.from({ length: 40 }, (_, key) => key)
  const old = keys.map((key) => batch(`${key}:k${key}=old`))
  const latest = keys.filter((key) => key !== lost).map((key) => batch(`${40 + key}:k${key}=new`))
  const found = await compareLogs(pairOf([...old, ...latest], latest, { isCompacted: true, keysMax: 3 }))
  expect(found?.offset).toBe(lost)
})
