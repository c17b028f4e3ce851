import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { type FlinkQuery, flinkStatements, type Need } from '../../src/flink/job.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'

const columns = Object.entries({ id: 'BIGINT', price: 'DOUBLE', dateTime: 'TIMESTAMP', note: 'VARCHAR' }).map(
  ([name, type]) => ({ name, type })
)
const tables = new Map(
  ['bids', 'asks', 'users'].map((topic) => [topic, { topic, columns, isCompacted: topic === 'users' }])
)
const progress = {
  offsets: new Map([
    ['bids', [5, 6]],
    ['asks', [7]]
  ]),
  watermarkMs: 600_000
}

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

async function translate(select: string, query: Partial<FlinkQuery> = {}): Promise<{ insert: string; needs: Need[] }> {
  const needs: Need[] = []
  const statements = await flinkStatements(
    db,
    { name: 'out', select, options: {}, key: undefined, tables, keyColumns: new Map(), progress, ...query },
    { bootstrapServers: 'broker:9092', offsetsOf: (_, need) => Promise.resolve((needs.push(need), [0])) }
  )
  return { insert: statements.at(-1)!, needs }
}

test('names are quoted with the capitalization that the topic uses, and integer division is not truncated', async () => {
  const { insert } = await translate('SELECT DATETIME AS "a`b", ID / 2 AS half FROM bids')
  expect(insert).toContain('`t1`.`__dateTime` AS `a``b`')
  expect(insert).toContain('(CAST(`t1`.`id` AS DOUBLE) / CAST(2 AS DOUBLE)) AS `half`')
})

test('a translated top-N query includes the row number column that Gregor added to the view', async () => {
  const rank = 'row_number() OVER (PARTITION BY id ORDER BY price DESC)'
  const view = { key: ['id', '_rank'], columns: [columns[0]!, { name: '_rank', type: 'BIGINT' }] }
  for (const [item, rest] of [
    [rank, `FROM bids QUALIFY ${rank} <= 3`],
    ['n', `FROM (SELECT id, ${rank} AS n FROM bids) WHERE n <= 3`]
  ])
    expect(await translate(`SELECT id ${rest}`, view)).toEqual(
      await translate(`SELECT id, ${item} AS _rank ${rest}`, view)
    )
  const hidden = `WITH top AS (SELECT id FROM bids QUALIFY ${rank} <= 3) SELECT id FROM top`
  await expect(translate(hidden, view)).rejects.toThrow('without its row number')
})

test('a TIMESTAMP_NS is read and written with nine digits, and can be the time of a window', async () => {
  const own = new Map([['bids', { topic: 'bids', isCompacted: false, columns: [{ name: 't', type: 'TIMESTAMP_NS' }] }]])
  const { insert } = await translate('SELECT t FROM bids', { tables: own })
  expect(insert).toContain('TIMESTAMP_LTZ(9)')
  const select = 'SELECT window_start, count(*) AS n FROM tumble(bids, t, INTERVAL 1 HOUR) GROUP BY ALL'
  expect((await translate(select, { tables: own })).insert).toContain('DESCRIPTOR(`__t`)')
})

test('rejects a query that reads keys with a registered schema', async () => {
  const keyed = new Map([['bids', { ...tables.get('bids')!, hasKeySchema: true }]])
  await expect(translate('SELECT _key AS k FROM bids', { tables: keyed })).rejects.toThrow('the keys of bids')
})

describe.each(['trim(note)', 'note'])('a window whose time is the text %s', (time) => {
  const select = `SELECT window_start, count(*) AS n FROM tumble(bids, ${time}, INTERVAL 1 HOUR) GROUP BY ALL`

  async function timesOf(): Promise<{ column: string; probed: unknown }> {
    let expression = ''
    const statements = await flinkStatements(
      db,
      { name: 'out', select, options: {}, key: undefined, tables, keyColumns: new Map(), progress },
      {
        bootstrapServers: '',
        offsetsOf: ({ eventTime }) => Promise.resolve(((expression = eventTime!.expression), [0]))
      }
    )
    const [row] = await db.rows(`SELECT (${expression})::VARCHAR FROM (SELECT '2026-01-01T12:30:00+02:00' AS note)`)
    return { column: /`__time` AS .*/.exec(statements.join('\n'))![0], probed: row![0] }
  }

  test('applies the UTC offset', async () => {
    expect(await timesOf()).toEqual({
      column: expect.stringContaining('TIMESTAMPADD'),
      probed: '2026-01-01 10:30:00'
    })
  })
})

describe('the hand-over of a view', () => {
  const view = { key: ['id'], replacesView: true }
  const counted = (from: string): string => `SELECT b.id, count(*) AS n FROM ${from} GROUP BY ALL`
  const windows = (topic: string): string => `tumble(${topic}, dateTime, INTERVAL 1 HOUR)`

  test.each([
    ['bids b JOIN users u ON b.note = u._key', 'a join of a stream and a table'],
    ['users u JOIN bids b ON b.note = u._key', 'a join of a stream and a table'],
    ['bids b ASOF JOIN asks a ON b.id = a.id AND b.dateTime >= a.dateTime', 'an ASOF JOIN'],
    [
      'bids b JOIN asks a ON a.dateTime BETWEEN b.dateTime AND b.dateTime + INTERVAL 1 HOUR',
      'a join with a time bound'
    ],
    [`${windows('bids')} b JOIN ${windows('asks')} a ON a.window_end = b.window_end`, 'windows']
  ])('is refused for %s', async (from, reason) => {
    await expect(translate(counted(from), view)).rejects.toThrow(`because the view has ${reason}.`)
    expect((await translate(counted(from), { key: ['id'], progress: undefined })).insert).toContain('JOIN')
  })

  test.each([
    windows('bids'),
    'hop(bids, dateTime, INTERVAL 1 MINUTE, INTERVAL 1 HOUR)',
    'session(bids, dateTime, INTERVAL 1 MINUTE, id)',
    `(SELECT id, window_start, count(*) AS n FROM ${windows('bids')} GROUP BY ALL)`
  ])('is refused for the windows %s', async (from) => {
    await expect(translate(counted(`${from} b`), view)).rejects.toThrow('a late record corrects its window')
    expect((await translate(counted(`${from} b`), { key: ['id'], progress: undefined })).insert).toContain('DESCRIPTOR')
  })

  test('works for joins that Flink keeps up to date', async () => {
    const streams = counted('bids b JOIN asks a ON a.id = b.id')
    for (const select of [streams, counted('latest(bids) b JOIN users u ON b.id = u.id')])
      expect((await translate(select, view)).insert).toContain('JOIN')
    await expect(translate(streams, { ...view, options: { retentionMs: 1000 } })).rejects.toThrow('a time bound')
  })
})

describe('where the job starts', () => {
  const windows =
    'SELECT window_start, count(*) AS n FROM hop(bids, dateTime, INTERVAL 10 SECONDS, INTERVAL 1 MINUTE) GROUP BY ALL'

  test('a stateless query resumes from its committed offsets', async () => {
    expect((await translate('SELECT id FROM bids WHERE price > 1')).needs).toEqual([{ from: 'committed' }])
  })

  test('a windowed query rereads its input from the oldest open window, and does not write closed windows again', async () => {
    const { insert, needs } = await translate(windows)
    expect(needs).toEqual([{ from: 'time', timeMs: 540_000 }])
    expect(insert).toContain("`window_end` > TIMESTAMP '1970-01-01 00:10:00.000'")
  })

  test('a running total over windows reads its input from the beginning', async () => {
    const { insert, needs } = await translate(`SELECT n, count(*) AS times FROM (${windows}) GROUP BY n`, {
      key: ['n']
    })
    expect(needs).toEqual([{ from: 'beginning' }])
    expect(insert).not.toContain('__is_new')
  })

  test('a join of streams writes a pair only if at least one of the two records has not been read yet', async () => {
    const { insert, needs } = await translate('SELECT b.id FROM bids b JOIN asks a USING (id)', {
      options: { retentionMs: 30_000 }
    })
    expect(needs).toEqual([
      { from: 'time', timeMs: 570_000 },
      { from: 'time', timeMs: 570_000 }
    ])
    expect(insert).toMatch(/WHEN 0 THEN 5 WHEN 1 THEN 6 ELSE 0 END\) OR .* WHEN 0 THEN 7 ELSE 0 END/)
  })
})

test.each([
  ['SELECT md5(note) FROM bids', 'md5(VARCHAR)'],
  ['SELECT median(price) FROM bids', 'median(DOUBLE)'],
  ['SELECT substring(note, -1) FROM bids', 'substring(VARCHAR, -1)'],
  ['SELECT price::VARCHAR FROM bids', 'a cast from DOUBLE to VARCHAR'],
  ["SELECT dateTime + INTERVAL '1 month' FROM bids", 'the interval "1 month"'],
  ['SELECT _headers FROM bids', 'the column _headers'],
  ['SELECT lag(id) OVER (ORDER BY id) FROM bids', 'lag()'],
  ['SELECT id FROM bids ANTI JOIN users USING (id)', 'ANTI JOIN'],
  ['SELECT b.id FROM bids b JOIN users u USING (note)', 'only by its record key'],
  ['SELECT DISTINCT id FROM bids', 'would repeat them']
])('%s is refused', async (select, reason) => {
  await expect(translate(select)).rejects.toThrow(reason)
})
