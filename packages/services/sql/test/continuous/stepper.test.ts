import type { ChildContext } from '@gregor/runtime/child'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import type { Producer } from '@gregor/client'
import { batchesOf, buildRecordBatch, type NewRecord } from '@gregor/protocol'
import { inserting } from '../../src/continuous/plan/lookups.ts'
import { planQuery } from '../../src/continuous/plan/plan-query.ts'
import type { QueryConfig } from '../../src/continuous/query-config.ts'
import { layoutOf } from '../../src/continuous/run/checkpoint.ts'
import { InputPartition } from '../../src/continuous/run/input-partition.ts'
import { recordsSelect } from '../../src/continuous/run/output-rows.ts'
import { OutputWriter } from '../../src/continuous/run/output-writer.ts'
import { decodedRows, keyText, valueText } from '../../src/continuous/run/state-format.ts'
import { Stepper } from '../../src/continuous/run/stepper.ts'
import { emptyState } from '../../src/continuous/run/tables.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { table, tables } from '../plan/tables.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

const context = { clock: { wallMs: () => 0 } } as ChildContext
const config = { kind: 'stream', options: {}, output: { partitions: 1 } } as QueryConfig

/** Runs a stream over records of the topic `a`, and collects the keys that it writes. */
async function start(select: string, topics = tables) {
  const plan = await planQuery(db, { kind: 'stream', select }, topics)
  const stepper = new Stepper(context, db, { plan, select: recordsSelect(plan, 'stream'), rowBytesMax: Infinity })
  await stepper.createTables()
  const written: (Buffer | null)[] = []
  const append = (_topic: string, _partition: number, { key }: NewRecord) => written.push(key && Buffer.from(key))
  const writer = new OutputWriter(context, { append } as unknown as Producer, 'out', config)
  const feed = async (
    keys: readonly (Buffer | null)[],
    row: object = { k: 1, t: '1970-01-01T00:00:00Z' },
    topic = 'a'
  ) => {
    const value = Buffer.from(JSON.stringify(row))
    const bytes = buildRecordBatch({ records: keys.map((key) => ({ key, value, headers: [], timestamp: 0 })) })
    const input = plan.inputs.find(({ table }) => table.topic === topic)!
    const partition = new InputPartition(input, { partition: 0, topicId: '', offset: 0 })
    const fetch = { records: { bytes, batches: [...batchesOf(bytes)] }, nextOffset: keys.length, highWatermark: 0 }
    partition.accept({ ...fetch, startedAtMs: 0, isCutShort: false })
    writer.write((await stepper.run([partition.peek(Infinity)], -Infinity, () => -Infinity)).rows)
  }
  const closeWindows = async () => writer.write((await stepper.run([], -Infinity, () => 1e9)).rows)
  /**
   * Saves and restores each state table. Leaving out the optional columns simulates rows that an earlier release saved.
   */
  const restart = async ({ hasOptional }: { hasOptional: boolean }) => {
    for (const table of plan.state) {
      const saved = hasOptional ? table : { ...table, columns: table.columns.slice(0, layoutOf(table).types.length) }
      const records = `(SELECT ${keyText(saved, 's')} AS _key, ${valueText(saved, 's')} AS _value FROM ${table.name} s)`
      await db.run(`CREATE OR REPLACE TEMP TABLE restored AS ${decodedRows(table, records)};
        ${emptyState(table)}; ${inserting(table, 'restored')}`)
    }
  }
  return { written, feed, closeWindows, restart }
}

test('a lookup sees each change to its table, however many steps without one came before', async () => {
  const { written, feed } = await start('SELECT a.k FROM a JOIN c ON a.g = c._key WHERE c.v > 0')
  for (const v of [1, 0, 2]) {
    await feed([Buffer.from('x')], { v }, 'c')
    for (const step of [1, 2, 3]) await feed([Buffer.from(`${v}.${step}`)], { g: 'x' })
  }
  expect(written.map(String)).toEqual(['1.1', '1.2', '1.3', '2.1', '2.2', '2.3'])
})

describe('the record key of a stream', () => {
  const texts = [String.raw`\xFF`, String.raw`\xDEADBEEF`, String.raw`é\x5C\\`, ''].map((text) => Buffer.from(text))
  const keys = [Buffer.of(0xff), ...texts, Buffer.of(0x5c, 0xff), null]
  const leftJoin = 'SELECT a._key FROM a LEFT JOIN b ON b.t BETWEEN a.t AND a.t + INTERVAL 1 SECOND'

  test.each([
    'SELECT k FROM a',
    'SELECT k FROM b UNION ALL SELECT k FROM a',
    'SELECT a.k FROM c RIGHT JOIN a USING (k)',
    leftJoin,
    'SELECT a.k FROM a ASOF LEFT JOIN b USING (t)',
    'SELECT k FROM session(a, t, INTERVAL 1 SECOND)',
    'SELECT rank() OVER (PARTITION BY window_end ORDER BY k) AS place FROM tumble(a, t, INTERVAL 1 SECOND)'
  ])('has the bytes of the source record in %s', async (select) => {
    const { written, feed, closeWindows, restart } = await start(select)
    await feed(keys)
    await restart({ hasOptional: true })
    await closeWindows()
    expect(written).toEqual(keys)
  })

  test('is the text of _key if the row was saved by an earlier version', async () => {
    const { written, feed, closeWindows, restart } = await start(leftJoin)
    await feed(texts)
    await restart({ hasOptional: false })
    await closeWindows()
    expect(written).toEqual(texts)
  })
})

test.each(['IO Error: disk full', 'Out of Memory Error: heap'])(
  'a record is blamed for a failed expression even if its value is "%s"',
  async (g) => {
    const { feed } = await start('SELECT g::INTEGER AS n FROM a')
    await expect(feed([null], { g })).rejects.toMatchObject({ blame: 'expression' })
  }
)

test.each(['watermark', 'previous_watermark', 'time', 'cause'])('the event time may be a column %s', async (name) => {
  const select = `SELECT count(*) AS n FROM tumble(a, "${name}", INTERVAL 1 SECOND) GROUP BY window_end`
  const { written, feed, closeWindows } = await start(select, new Map([table('a', { [name]: 'TIMESTAMP' })]))
  await feed([null], { [name]: '1970-01-01T00:00:00Z' })
  await feed([null], { [name]: null })
  await closeWindows()
  expect(written).toHaveLength(1)
})
