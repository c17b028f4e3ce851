import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { batchesOf, buildRecordBatch } from '@gregor/protocol'
import { planQuery } from '../../src/continuous/plan/plan-query.ts'
import type { PlanInput } from '../../src/continuous/plan/plan.ts'
import { type InputFacts, lossesOf, startOf } from '../../src/continuous/rebuild/loss.ts'
import { closesAlike, stateMeaningOf } from '../../src/continuous/rebuild/meaning.ts'
import type { Checkpoint } from '../../src/continuous/run/checkpoint.ts'
import { InputPartition } from '../../src/continuous/run/input-partition.ts'
import { hasGaps } from '../../src/continuous/run/read-trail.ts'
import { resumedPartition } from '../../src/continuous/run/start-offsets.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { tables } from '../plan/tables.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

const sums = 'SELECT k, sum(v) AS n FROM a GROUP BY k'
const lookup = 'SELECT a.k, c.v FROM a JOIN c ON a.g = c._key'

test.each([
  ['view', sums, 'SELECT k, sum(v) > 50 AS large, sum(v) AS total FROM a GROUP BY k', true],
  ['view', sums, `${sums} HAVING n > 3`, true],
  ['view', sums, 'SELECT k, sum(k) AS n FROM a GROUP BY k', false],
  ['view', sums, 'SELECT k, sum(v) AS n FROM b GROUP BY k', false],
  ['view', sums, 'SELECT k, sum(v) AS n FROM a WHERE v > 0 GROUP BY k', false],
  [
    'view',
    "SELECT k, count(*) FROM a WHERE g = '__c1' GROUP BY k",
    "SELECT k, count(*) FROM a WHERE g = '__c2' GROUP BY k",
    false
  ],
  ['stream', lookup, 'SELECT a.k, a.t, c.v FROM a JOIN c ON a.g = c._key WHERE a.v > 0', true],
  ['stream', lookup, 'SELECT a.k, c.k AS v FROM a JOIN c ON a.g = c._key', false]
] as const)('the %s %s, replaced with %s, keeps its state: %s', async (kind, before, after, isSame) => {
  const meaningOf = async (select: string) => stateMeaningOf(await planQuery(db, { kind, select }, tables))
  expect((await meaningOf(before)) === (await meaningOf(after))).toBe(isSame)
})

const windows = (seconds: number, where = 'true') =>
  `SELECT window_start, count(*) FROM tumble(a, t, INTERVAL ${seconds} SECONDS) WHERE ${where} GROUP BY ALL`

test.each([
  [windows(60), windows(60, 'v > 0'), true],
  [windows(60), windows(10), false],
  [windows(60), 'SELECT k FROM a', false],
  ['SELECT k FROM a', windows(60), true]
])('the stream %s, replaced with %s, still closes its windows: %s', async (before, after, isAlike) => {
  const planOf = (select: string) => planQuery(db, { kind: 'stream', select }, tables)
  expect(closesAlike(await planOf(before), await planOf(after))).toBe(isAlike)
})

const input = { role: 'stream', table: { topic: 't' } } as PlanInput
const start = { topic: 't', role: 'stream', topicId: 'id', offsets: [10] } as const
const read = { ...start, partition: 0, first: 10, offset: 20, records: 10, last: { epoch: 3, end: 20 }, newestMs: null }

/** A query that began at offset 10, and has reached offset 20. */
const factsOf = (logStart: number, cut?: number): InputFacts => ({
  input,
  dependence: 'history',
  isCompacted: false,
  logStarts: [logStart],
  fresh: { ...start, offsets: [logStart] },
  earlier: start,
  partitions: [{ read, logStart, cut }]
})

test.each([
  ['view', true, 10, undefined, []],
  ['view', true, 15, undefined, ['10 to 14']],
  ['view', false, 20, undefined, []],
  ['view', true, 25, undefined, ['10 to 19', '20 to 24']],
  ['stream', false, 25, undefined, ['20 to 24']],
  ['view', true, 0, 15, []],
  ['stream', false, 0, 15, ['truncated at offset 15']]
] as const)(
  'a %s (replayed: %s) over a log from %i, cut at %s, loses %j',
  (kind, isReplayed, logStart, cut, losses) => {
    expect(lossesOf(factsOf(logStart, cut), { kind, isReplayed })).toEqual(
      losses.map((text) => expect.stringContaining(text))
    )
  }
)

test('a stream goes back to a truncation once, even if it later reaches the same offset again', () => {
  const accepted = startOf(factsOf(0, 15), 'stream')
  const resumed = (epoch: number) => {
    const checkpoint = { partitions: [{ ...read, last: { epoch, end: 20 } }] } as unknown as Checkpoint
    return resumedPartition(accepted, checkpoint, 0)?.offset
  }
  expect([resumed(3), resumed(4)]).toEqual([15, 20])
})

test('a topic that a stream has read from its end is read from its beginning as a table', () => {
  const fresh = { ...start, role: 'table', offsets: [0], isLatest: false } as const
  expect(startOf({ ...factsOf(0), earlier: { ...start, isLatest: true }, fresh }, 'stream')).toEqual(fresh)
})

function fetchOf(...batches: [baseOffset: number, count: number][]) {
  const record = { key: null, value: null, timestamp: 0 }
  const bytes = Buffer.concat(
    batches.map(([baseOffset, count]) =>
      buildRecordBatch({ baseOffset, records: Array.from({ length: count }, () => record) })
    )
  )
  return { bytes, batches: [...batchesOf(bytes)] }
}

test('a missing offset is a gap, but a batch that is not delivered is none', () => {
  expect(hasGaps(fetchOf([0, 2], [3, 1]), 0, 4)).toBe(true)
  const { bytes, batches } = fetchOf([0, 2], [2, 1], [3, 1])
  expect(hasGaps({ bytes, batches: batches.toSpliced(1, 1) }, 0, 4)).toBe(false)
})

test('a partition stops at its limit within a batch, and counts a batch when it has finished it', () => {
  const partition = new InputPartition(input, { partition: 0, topicId: 'id', offset: 0, limit: 5 })
  const records = fetchOf([0, 3], [3, 4], [7, 1])
  partition.accept({ records, nextOffset: 8, highWatermark: 8, startedAtMs: 0, isCutShort: false })
  expect(partition.peek(100)).toMatchObject({ count: 5, endOffset: 5 })
  partition.advanceTo(5)
  expect([partition.hasBuffered, partition.trail(0)]).toMatchObject([false, { records: 3, last: { end: 5 } }])
})
