import { readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { type ClientContext, endOffsets, fetchAt } from '@gregor/client'
import { restore } from '../../packages/services/sql/src/continuous/run/restore.ts'
import { DuckDatabase } from '../../packages/services/sql/src/io/duckdb.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, openHttp, urlOf } from '../support/clients/http.ts'
import {
  admin,
  caughtUp,
  clientContext,
  eventualRows,
  sorted,
  taskProcesses,
  type TestRecord,
  untilJob,
  write
} from './support/continuous.ts'
import { eventually, patientQueries, TEST_MS, until } from './support/patience.ts'
import { sql, trySql } from './support/sql.ts'
import { fillTopic, type TopicOptions } from './support/topics.ts'

let cluster: TestCluster
let context: ClientContext

beforeAll(async () => {
  cluster = await startTestCluster({
    brokers: 1,
    settings: {
      ...patientQueries,
      'sql.state.max.bytes': '100000',
      'sql.max.followed.queries': '2',
      'sql.max.concurrent.queries': '5'
    }
  })
  context = clientContext(cluster)
})

afterAll(async () => {
  context.cluster.close()
  await cluster.dispose()
})

const compacted = { configs: { 'cleanup.policy': 'compact' } }
const values = (...all: unknown[]): TestRecord[] => all.map((value) => ({ value }))
const at = (seconds: number): string =>
  new Date(Date.UTC(2024, 0, 1) + seconds * 1000).toISOString().replace('.000', '')
const run = async (statement: string) => (await sql(cluster, statement)).end
const failureOf = async (statement: string) => (await trySql(cluster, statement)).error

async function topic(name: string, records: readonly TestRecord[], options?: TopicOptions): Promise<void> {
  await fillTopic(cluster, name, [], options)
  await write(context, name, records)
}

async function expectRows(select: string, ...rows: unknown[][]): Promise<void> {
  expect(await eventualRows(cluster, select, rows)).toEqual(sorted(rows))
}

const endOf = async (name: string): Promise<number> =>
  (await endOffsets(context.cluster, [{ topic: name, partition: 0 }]))[0]!.offset

describe('statements', () => {
  test.concurrent(
    'a stream is created, listed, replaced in place and dropped',
    async () => {
      await topic('orders', values({ n: 1 }, { n: 2 }))
      const create = "CREATE STREAM big WITH (start = 'latest') AS\nSELECT n FROM orders WHERE n > 1"
      expect((await run(create)).message).toBe('Created the stream big.')
      await write(context, 'orders', values({ n: 3 }, { n: 0, added: 'early' }))
      await expectRows('FROM big', [3])
      expect((await sql(cluster, 'SHOW CREATE big')).rows).toEqual([[create]])
      expect((await failureOf(create))?.message).toContain('use CREATE OR REPLACE')
      expect((await run('CREATE STREAM IF NOT EXISTS big AS FROM orders')).message).toContain('was not changed')
      const job = await caughtUp(cluster, 'big')
      const listed = ['big', 'stream', 'running', 0, null, 0, 0, null, null]
      await eventually(async () => expect((await sql(cluster, 'SHOW QUERIES')).rows).toContainEqual(listed))

      // Replacing the query makes it pick up a field that was added to the input.
      expect((await run('CREATE OR REPLACE STREAM big AS SELECT n, added FROM orders')).message).toContain(
        'continues where it was'
      )
      await write(context, 'orders', values({ n: 4, added: 'new' }))
      await expectRows('FROM big', [3, null], [4, 'new'])

      await caughtUp(cluster, 'big')
      const commits = await endOf(job.stateTopic)
      expect((await failureOf('DROP MATERIALIZED VIEW big'))?.message).toBe('big is a stream. Use DROP STREAM big.')
      expect(await endOf(job.stateTopic)).toBe(commits)
      expect((await run('DROP STREAM big')).message).toContain('The topics big and big.rejected are kept')
      expect((await run('DROP STREAM IF EXISTS big')).message).toContain('nothing was dropped')
      expect((await failureOf(create))?.message).toContain('Topic big already exists and has records')
    },
    TEST_MS
  )

  test.concurrent(
    'a stream keeps binary keys and infinite times',
    async () => {
      const keys = [
        Buffer.of(0, 0, 0, 200),
        Buffer.of(0x5c, 0xff),
        Buffer.of(0, 0, 0, 92),
        Buffer.from(String.raw`a\xFF`)
      ]
      await topic(
        'keyed',
        keys.map((key) => ({ key, value: { n: 1 } }))
      )
      await run(
        "CREATE STREAM same_keys AS SELECT 'infinity'::TIMESTAMP AS t, '-infinity'::DATE AS d FROM keyed WHERE n = 1"
      )
      await expectRows('SELECT count(*) FROM same_keys WHERE isinf(t) AND isinf(d) AND d < t', [4])
      const place = { topic: 'same_keys', partition: 0, offset: 0 }
      const { records } = await fetchAt(context.cluster, place, { bytesMax: 1e6, readCommitted: true })
      expect(Array.from(records, ({ key }) => key)).toEqual(keys)
    },
    TEST_MS
  )

  test.concurrent(
    'a new query gets config version 3 and raises gregor.version',
    async () => {
      const day = { field: 'day', type: 'int32', name: 'org.apache.kafka.connect.data.Date' }
      await topic('days', values({ schema: { type: 'struct', optional: false, fields: [day] }, payload: { day: 1 } }))
      expect((await run('CREATE STREAM dated AS SELECT payload.day, _offset FROM days')).warnings).toEqual([
        expect.stringContaining('see the column _offset as _offset_1')
      ])
      await expectRows('SELECT day, _offset_1 FROM dated', ['1970-01-02', 0])
      expect(await admin(cluster, 'GET /jobs/dated')).toMatchObject({ config: { version: 3 } })
      const fresh = clientContext(cluster).cluster
      const { features } = await fresh.any().finally(() => fresh.close())
      expect(features['gregor.version']).toBe(7)
      await run('DROP STREAM dated')
    },
    TEST_MS
  )

  test.concurrent(
    'a rejected statement reports the position of the error, and creates no topic',
    async () => {
      await topic('plain', values({ n: 1 }))
      await topic('taken.rejected', values('mine'))
      expect(await failureOf('CREATE STREAM x AS\n  SELECT n FROM plain WHERE WHERE')).toMatchObject({
        kind: 'syntax',
        line: 2,
        column: 29
      })
      expect(await failureOf("CREATE STREAM x WITH (lateness = '1s') AS FROM plain")).toMatchObject({
        message: expect.stringContaining('has no effect'),
        column: 23
      })
      const refusals = {
        "CREATE STREAM x WITH (retention = '1h') AS FROM plain": 'retention',
        'CREATE MATERIALIZED VIEW x WITH (tasks = 2) AS SELECT count(*) AS n FROM plain': 'only to stateless streams',
        'CREATE STREAM x WITH (tasks = 2) AS FROM plain': 'at most 1',
        'CREATE STREAM x AS FROM plane': 'Did you mean plain?',
        "CREATE STREAM x AS FROM read_text('notes.txt')": 'read_text',
        'CREATE STREAM plain AS FROM plain': 'would read its own output',
        'CREATE STREAM taken AS FROM plain': 'has other data, so it cannot store rejected records',
        'SHOW CREATE x': 'There is no continuous query x'
      }
      for (const [statement, message] of Object.entries(refusals))
        expect((await failureOf(statement))?.message).toContain(message)
      expect((await sql(cluster, 'SHOW TABLES')).rows.filter(([name]) => /^(x|taken$)/.test(name as string))).toEqual(
        []
      )
    },
    TEST_MS
  )

  test.concurrent(
    'a view deletes rows that no longer match its filter, as well as rows from its previous definition',
    async () => {
      const stock = (key: string, count: number) => ({ key, value: { item: key, count } })
      await topic('stock', [stock('a', 1), stock('b', 2), stock('c', 30)], compacted)
      await run(
        'CREATE MATERIALIZED VIEW scarce AS SELECT item, min(count) AS left_over FROM stock WHERE count < 10 GROUP BY item'
      )
      await expectRows('FROM scarce', ['a', 1], ['b', 2])
      await write(context, 'stock', [stock('a', 10)])
      await expectRows('FROM scarce', ['b', 2])
      await until(
        'the row is served by key',
        async () => (await http(`${urlOf(cluster)}/v1/tables/scarce/b`)).status === 200
      )
      await run(
        "CREATE OR REPLACE MATERIALIZED VIEW scarce WITH (format = 'json_schema') AS SELECT count(*) AS items FROM stock"
      )
      await expectRows('FROM scarce', [3])
      const { json } = await http(`${urlOf(cluster)}/subjects/scarce-value/versions/latest`)
      expect(json).toMatchObject({ schemaType: 'JSON', schema: expect.stringContaining('"items"') })
      await run('DROP MATERIALIZED VIEW scarce')
    },
    TEST_MS
  )
})

describe('a chain of queries', () => {
  test.concurrent(
    'replacing a query warns about downstream queries if a column is removed or changes type',
    async () => {
      await topic('prices', values({ item: 'a', cents: 150 }))
      const replace = async (list: string) =>
        (await run(`CREATE OR REPLACE STREAM priced AS SELECT ${list} FROM prices`)).warnings
      await replace('item, cents')
      await run('CREATE STREAM dear AS SELECT item, cents FROM priced WHERE cents > 100')
      expect(await replace('item, cents, 1 AS added')).toEqual([])
      expect(await replace('cents / 100 AS cents')).toEqual([
        expect.stringMatching(/^The query dear .* removed: item\./)
      ])
      await run('DROP STREAM dear')
      await run('DROP STREAM priced')
    },
    TEST_MS
  )
})

describe('records', () => {
  test.concurrent(
    'records that arrive one by one are committed in batches, and a query without input commits nothing',
    async () => {
      await topic('drops', values({ n: 0 }))
      await run('CREATE STREAM dripped AS FROM drops')
      const { stateTopic } = await caughtUp(cluster, 'dripped')
      const [before, startMs] = [await endOf(stateTopic), performance.now()]
      for (let n = 1; n <= 200; n++) await write(context, 'drops', values({ n }))
      await expectRows('SELECT count(*) FROM dripped', [201])
      await caughtUp(cluster, 'dripped')
      await context.pause(1500)
      const after = await endOf(stateTopic)
      // Each commit writes a checkpoint and a transaction marker.
      expect((after - before) / 2).toBeLessThanOrEqual((performance.now() - startMs) / 100 + 2)
      await context.pause(2500)
      expect(await endOf(stateTopic)).toBe(after)
      await run('DROP STREAM dripped')
    },
    TEST_MS
  )

  test.concurrent(
    'bad records are rejected, and their bytes are saved along with the reason',
    async () => {
      await topic('raw', values({ text: '1', size: 1 }))
      await run("CREATE STREAM parsed AS SELECT text::INTEGER AS n, repeat('x', size) AS padding FROM raw")
      const bad = {
        '{"text': 'unreadable',
        '{"size":"big"}': 'unreadable',
        '{"text":"one"}': 'expression',
        '{"size":2000000}': 'too-large'
      }
      const good = Array.from({ length: 500 }, () => ({ text: '1', size: 1, unused: 'anything' }))
      await write(context, 'raw', values(...Object.keys(bad).flatMap((value) => [value, ...good])))
      await expectRows('SELECT sum(n) FROM parsed', [2001])
      await untilJob(cluster, 'parsed', ({ details }) => details['rejectedRecords'] === 4)
      const { records } = await fetchAt(
        context.cluster,
        { topic: 'parsed.rejected', partition: 0, offset: 0 },
        { bytesMax: 1e6, readCommitted: true }
      )
      const copies = Array.from(records, ({ value, headers }) => [
        String(value),
        ...headers.map((header) => String(header.value))
      ])
      expect(copies.sort((a, b) => Number(a[3]) - Number(b[3]))).toEqual(
        Object.entries(bad).map(([value, cause], index) => [
          value,
          'raw',
          '0',
          String(1 + 501 * index),
          cause,
          expect.stringMatching(/^(?!.*__c\d)\w+ \w+/),
          expect.stringMatching(/^\d{13}$/)
        ])
      )
      await run('DROP STREAM parsed')
    },
    TEST_MS
  )

  test.concurrent(
    'the last window closes even if the input stops and one partition has never had a record',
    async () => {
      await topic('visits', values({ t: at(0) }, { t: at(0.5) }, { t: '2999-01-01T00:00:00Z' }), { partitions: 2 })
      await run(`CREATE STREAM per_second WITH (lateness = '0s', idle = '1s') AS
      SELECT window_start, count(*) AS n FROM tumble(visits, t, INTERVAL 1 SECOND) GROUP BY ALL`)
      await expectRows('FROM per_second', [at(0), 2])
      await admin(cluster, 'PATCH /topics/visits', { json: { partitions: 3 } })
      await until(
        'the new partition exists',
        async () => (await context.cluster.topic('visits')).partitions.length === 3
      )
      await write(context, 'visits', [
        { partition: 2, value: { t: at(0) } },
        { partition: 2, value: { t: at(3600) } }
      ])
      await expectRows('FROM per_second', [at(0), 2], [at(3600), 1])
      await expectRows('SELECT t FROM "per_second.rejected"', [at(0)])
      await run('DROP STREAM per_second')
    },
    TEST_MS
  )

  test.concurrent(
    'a join finds every row that was written before the record',
    async () => {
      const user = (id: number) => ({ key: String(id), value: { id, name: `u${id}` } })
      await topic(
        'users',
        Array.from({ length: 60_000 }, (_, index) => user(index < 59_999 ? 0 : 1)),
        compacted
      )
      await topic('logins', values({ id: 1 }))
      await run('CREATE STREAM named AS SELECT l.id, u.name FROM logins l LEFT JOIN users u ON l.id = u.id')
      await caughtUp(cluster, 'named')
      for (let id = 2; id <= 20; id++) {
        await write(context, 'users', [user(id)])
        await write(context, 'logins', values({ id }))
      }
      await expectRows('SELECT count(*), count(name) FROM named', [20, 20])
      await run('DROP STREAM named')
    },
    TEST_MS
  )

  test.concurrent(
    'a query can read the empty output of an upstream query, and waits while the upstream query is paused',
    async () => {
      await topic('ticks', values({ t: at(0) }))
      await run(`CREATE STREAM fine WITH (lateness = '0s', idle = 'never') AS
      SELECT window_start AS t, count(*) AS n, sum(0.25) AS part FROM tumble(ticks, t, INTERVAL 1 SECOND) GROUP BY ALL`)
      await run(`CREATE MATERIALIZED VIEW coarse WITH (lateness = '0s', idle = '1ms') AS
      SELECT window_start, sum(n) AS n, sum(part) AS part FROM tumble(fine, t, INTERVAL 2 SECONDS) GROUP BY ALL`)
      expect((await failureOf('CREATE OR REPLACE STREAM fine AS FROM history(coarse)'))?.message).toContain(
        'its own output, through coarse'
      )
      await write(context, 'ticks', values({ t: at(1) }))
      await expectRows('FROM coarse', [at(0), 1, 0.25])
      await admin(cluster, 'POST /jobs/fine/pause')
      // If the downstream query followed the wall clock, the first window would close after two seconds.
      await context.pause(5000)
      await write(context, 'ticks', values({ t: at(2) }))
      await admin(cluster, 'POST /jobs/fine/resume')
      await expectRows('FROM coarse', [at(0), 2, 0.5])
      expect((await run('DROP STREAM fine')).warnings).toEqual([expect.stringContaining('The query coarse reads fine')])
      await run('DROP MATERIALIZED VIEW coarse')
    },
    TEST_MS
  )
})

describe('a query that cannot continue', () => {
  test.concurrent(
    'reports which input records it lost, and continues when it is replaced',
    async () => {
      await topic('brief', values({ n: 1 }))
      const create = 'CREATE OR REPLACE STREAM kept AS FROM brief'
      await run(create)
      await caughtUp(cluster, 'kept')
      await admin(cluster, 'POST /jobs/kept/pause')
      await write(context, 'brief', values({ n: 2 }, { n: 3 }, { n: 4 }))
      await admin(cluster, 'POST /topics/brief/trim', { json: { before: 3 } })
      await admin(cluster, 'POST /jobs/kept/resume')
      const { error } = await untilJob(cluster, 'kept', (job) => job.state === 'failed')
      expect(error).toMatch(/offsets 1 to 2 of brief-0 were deleted .* CREATE OR REPLACE/)
      expect((await failureOf(create))?.message).toContain('accept_loss')
      const accepting = create.replace(' AS ', ' WITH (accept_loss = true) AS ')
      expect((await run(accepting)).warnings).toEqual([expect.stringContaining('offsets 1 to 2 of brief-0')])
      await expectRows('FROM kept', [1], [4])

      await admin(cluster, 'DELETE /topics/brief')
      await topic('brief', values(...[5, 6, 7, 8, 9].map((n) => ({ n }))))
      await untilJob(cluster, 'kept', (job) => job.error?.includes('brief was deleted or recreated') === true)
      await run(accepting)
      await expectRows('SELECT count(*) FROM kept', [7])
      await run('DROP STREAM kept')
    },
    TEST_MS
  )

  test.concurrent(
    'reports that its output topic was deleted, and refills the topic when the query is replaced',
    async () => {
      await topic('tallied', values({ n: 1 }))
      const create = 'CREATE OR REPLACE MATERIALIZED VIEW headcount AS SELECT count(*) AS records FROM tallied'
      await run(create)
      await caughtUp(cluster, 'headcount')
      await admin(cluster, 'DELETE /topics/headcount')
      await write(context, 'tallied', values({ n: 2 }))
      const { error } = await untilJob(cluster, 'headcount', (job) => job.state === 'failed')
      expect(error).toContain('cannot write to headcount, which was deleted')
      await run(create)
      await expectRows('FROM headcount', [2])
      await run('DROP MATERIALIZED VIEW headcount')
    },
    TEST_MS
  )

  test(
    'sql.state.max.bytes: a query shows the size of its state, and stops at the limit',
    async () => {
      const words = (from: number, count: number) =>
        values(...Array.from({ length: count }, (_, n) => ({ word: `word ${from + n}` })))
      await topic('words', words(0, 100))
      await run('CREATE MATERIALIZED VIEW counts AS SELECT word, count(*) AS n FROM words GROUP BY word')
      await untilJob(cluster, 'counts', ({ details }) => Number(details['stateBytes']) > 1000)
      await write(context, 'words', words(100, 10_000))
      expect((await untilJob(cluster, 'counts', ({ state }) => state === 'failed')).error).toContain(
        'sql.state.max.bytes allows 97.7 KiB'
      )
      await run('DROP MATERIALIZED VIEW counts')
    },
    TEST_MS
  )
})

test(
  'a restore starts from the local cache file, but ignores the file if it is stale or damaged',
  async () => {
    await topic('votes', values({ name: 'a' }))
    await run('CREATE MATERIALIZED VIEW tally AS SELECT name, count(*) AS n FROM votes GROUP BY name')
    const voteAfter = async (change: (file: string) => Promise<void>): Promise<void> => {
      const id = (await caughtUp(cluster, 'tally')).stateTopic.split('.').at(-1)!
      await admin(cluster, 'POST /jobs/tally/pause')
      const files = await readdir(cluster.layout.folder, { recursive: true })
      await change(
        join(
          cluster.layout.folder,
          files.find((file) => file.includes(id) && file.endsWith('cache.duckdb'))!
        )
      )
      await write(context, 'votes', values({ name: 'a' }))
      await admin(cluster, 'POST /jobs/tally/resume')
    }
    const editing = (statementFor: (table: string, count: string) => string) => async (file: string) => {
      const database = await DuckDatabase.open({ file })
      const [table, count] = (
        await database.rows<[string, string]>(
          "SELECT table_name, column_name FROM duckdb_columns() WHERE table_name LIKE 'cached%groups' AND data_type LIKE '%INT'"
        )
      )[0]!
      await database.run(statementFor(table, count))
      database.close()
    }
    // This count exists only in the cache file, so the result shows that the file was used.
    await voteAfter(editing((table, count) => `UPDATE ${table} SET ${count} = 100`))
    await expectRows('FROM tally', ['a', 101])
    // Simulate a cache file that has missed a tombstone and therefore has an extra row.
    await voteAfter(editing((table, count) => `UPDATE ${table} SET ${count} = 0; INSERT INTO ${table} FROM ${table}`))
    await expectRows('FROM tally', ['a', 102])
    await voteAfter((file) => writeFile(file, 'damaged'))
    await expectRows('FROM tally', ['a', 103])
    await run('DROP MATERIALIZED VIEW tally')
  },
  TEST_MS
)

test('a restore reports its progress up to the end of the state topic', async () => {
  const rows = Array.from({ length: 40_000 }, (_, n) => ({ key: `["other","${n}"]`, value: 'x'.repeat(500) }))
  await topic('saved', rows, compacted)
  const database = await DuckDatabase.open()
  const percents: number[] = []
  const onProgress = (percent: number) => void percents.push(percent)
  await restore({ ...context, call: async () => undefined }, database, {
    topic: 'saved',
    task: 0,
    state: [],
    onProgress
  })
  database.close()
  expect(percents[0]).toBeLessThan(100)
  expect(percents).toEqual(percents.toSorted((a, b) => a - b))
  expect(percents.at(-1)).toBe(100)
})

async function follow(select: string) {
  const response = await openHttp(`${urlOf(cluster)}/v1/sql?follow=true`, { body: select })
  const lines: Record<string, unknown>[] = []
  createInterface(response)
    .on('line', (line) => lines.push(JSON.parse(line) as never))
    .on('error', () => {})
  const results = async (count: number) => {
    const found = () => lines.filter((line) => !('progress' in line))
    await until(`${count} lines have arrived`, () => found().length >= count)
    return found()
  }
  return { lines, results, leave: () => response.destroy() }
}

test(
  'sql.max.followed.queries: followed queries stream changes, create no topics or groups, and do not use the slots of other queries',
  async () => {
    const score = (key: string, points: number) => ({ key, value: { points } })
    await topic('scores', [score('a', 1), score('a', 2), score('b', 1), { key: 'b', value: null }], compacted)
    const names = async () =>
      (await context.cluster.metadata(null)).topics
        .map(({ name }) => name!)
        .filter((name) => !name.startsWith('__job'))
        .sort()
    const [topics, groups] = [await names(), await admin(cluster, 'GET /groups')]
    const table = await follow('SELECT * FROM scores')
    const stream = await follow('SELECT points FROM history(scores) WHERE points > 1')
    expect(await table.results(2)).toEqual([{ columns: expect.anything(), key: ['_key'] }, { row: ['a', 2] }])
    await write(context, 'scores', [{ key: 'a', value: null }, { key: 'c', value: '{' }, score('d', 5)])
    expect(sorted((await table.results(4)).slice(2))).toEqual([
      expect.stringContaining('{"deleted":["a"'),
      '{"row":["d",5]}'
    ])
    expect(await stream.results(3)).toEqual([
      { columns: [{ name: 'points', type: 'BIGINT' }] },
      { row: [2] },
      { row: [5] }
    ])
    await until('the bad record is reported', () =>
      JSON.stringify(stream.lines.at(-1)).includes('"lastRejection":"offset 5 of scores-0')
    )

    expect((await trySql(cluster, 'FROM scores', { query: 'follow=true' })).error?.message).toContain(
      'sql.max.followed.queries'
    )
    expect((await sql(cluster, 'SELECT 1')).rows).toEqual([[1]])
    expect([await names(), await admin(cluster, 'GET /groups')]).toEqual([topics, groups])
    for (const { leave } of [table, stream]) leave()
    await until('the processes have ended', () => taskProcesses(cluster, 1, 'follow-process').length === 0)

    const top = await until('a slot is free again', async () => {
      const followed = await follow(`SELECT window_end FROM tumble(history(scores), _timestamp, INTERVAL 1 HOUR)
        QUALIFY row_number() OVER (PARTITION BY window_end ORDER BY points) <= 2`)
      const [first] = await followed.results(1)
      followed.leave()
      return !JSON.stringify(first).includes('sql.max.followed.queries') && first
    })
    // Following a top-N query over windows produces a stream, so its rows have no key and no row number.
    expect(top).toEqual({ columns: [{ name: 'window_end', type: 'TIMESTAMP' }] })
  },
  TEST_MS
)
