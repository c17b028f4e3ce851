import { createInterface } from 'node:readline'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import type { ClientContext } from '@gregor/client'
import { framePayload } from '@gregor/data'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, openHttp, urlOf } from '../support/clients/http.ts'
import { admin, clientContext, eventualRows, sorted, untilJob, write } from './support/continuous.ts'
import { patientQueries, TEST_MS } from './support/patience.ts'
import { sql, trySql } from './support/sql.ts'
import { fillTopic, type TopicOptions } from './support/topics.ts'

let cluster: TestCluster
let context: ClientContext

beforeAll(async () => {
  cluster = await startTestCluster({ brokers: 1, settings: { ...patientQueries, 'sql.max.concurrent.queries': '5' } })
  context = clientContext(cluster)
})

afterAll(async () => {
  context.cluster.close()
  await cluster.dispose()
})

const times = (count: number, value: unknown): unknown[] => Array.from({ length: count }, () => value)
/** More records than the sample has. */
const usual = (value: unknown): unknown[] => times(1200, value)

async function topicWith(topic: string, values: readonly unknown[], options?: TopicOptions): Promise<void> {
  await fillTopic(cluster, topic, [], options)
  await write(
    context,
    topic,
    values.map((value) => ({ value }))
  )
}

/** Parsing the rows would round their numbers. */
const rowTexts = async (select: string): Promise<string[]> =>
  Array.from((await sql(cluster, select)).text.matchAll(/^\{"row":(.*)\}$/gm), ([, row]) => row!)

describe('a one-time query gets the columns of all records that it reads', () => {
  test(
    'fractions, rare fields and fields that were always null',
    async () => {
      const rare = { tip: 0.1, buyer: { name: 'x', vat: 'CH' }, code: 'A', off: 2, tags: [7], refund: 40 }
      await topicWith('tips', [
        ...times(3, rare),
        ...usual({ tip: 2, buyer: { name: 'y' }, code: null, off: null, tags: [] })
      ])
      const summed = await sql(cluster, 'SELECT sum(tip) FROM tips')
      expect([summed.rows, summed.end]).toMatchObject([[[2400.3]], { badRecords: 0, recordsRead: 1203, warnings: [] }])
      expect(await rowTexts('FROM tips LIMIT 1')).toEqual(['[0.1,{"name":"x","vat":"CH"},"A",2,[7],40]'])
      expect(await rowTexts('SELECT sum(refund), max(buyer.vat) FROM tips')).toEqual(['[120,"CH"]'])
      expect(await rowTexts("SELECT sum(off), count(*) FILTER (code = 'A'), sum(tags[1]) FROM tips")).toEqual([
        '[6,3,21]'
      ])
      expect((await trySql(cluster, 'SELECT refnud FROM tips')).error?.message).toMatch(/^Column refnud does not exist/)
    },
    TEST_MS
  )

  test(
    'odd values are bad records, even if the sample has only those',
    async () => {
      const login = { ts: '2026-03-01T13:00:00+02:00', n: 9 }
      await topicWith('logins', [...times(5000, login), ...usual({ ts: 'n/a', n: 'n/a' })])
      const { rows, end } = await sql(cluster, "SELECT count(*) FROM logins WHERE ts < '2026-03-01 12:00:00'")
      expect([rows, end.badRecords]).toEqual([[[5000]], 1200])
      expect(await rowTexts('SELECT sum(n) FROM logins')).toEqual(['[45000]'])
    },
    TEST_MS
  )

  test(
    'a result that is too long to hold has the right columns from its first row',
    async () => {
      const row = { n: 1, text: 'x'.repeat(500) }
      await topicWith('long', [...times(20_000, row), { n: 1.5, rare: true }, ...usual(row)])
      const { columns, rows, end } = await sql(cluster, 'FROM long')
      expect(columns.map(({ name }) => name)).toEqual(['n', 'text', 'rare'])
      expect([rows.length, rows[0]!.length, rows[20_000], end.badRecords]).toEqual([21_201, 3, [1.5, null, true], 0])
    },
    TEST_MS
  )

  test(
    'numbers keep their digits, and calculations that would round a DECIMAL use a DOUBLE',
    async () => {
      const amounts = ['1.123456789012345678', '883406386745030.3', '9007199254740993', '10']
      await topicWith(
        'amounts',
        amounts.map((amount) => `{"amount":${amount}}`)
      )
      expect(await rowTexts('FROM amounts')).toEqual(amounts.map((amount) => `[${amount}]`))
      expect(await rowTexts('SELECT sum(amount) FROM amounts')).toEqual(['[9890605641486034.423456789012345678]'])
      await topicWith('prices', [
        { p: 1.25, q: 1, x: 0.123_456_789_012_345_6 },
        { p: 1.5, q: 3, x: 123.456_789_012_345_67 }
      ])
      expect(await rowTexts('SELECT median(p) FROM prices')).toEqual(['[1.375]'])
      expect(await rowTexts("SELECT '$' || p FROM prices")).toEqual(['["$1.25"]', '["$1.5"]'])
      expect(await rowTexts('SELECT if(q > 1, p * q, p * q * 0.5) FROM prices')).toEqual(['[0.625]', '[4.5]'])
      expect(await rowTexts('SELECT round(x * x * x) FROM prices')).toEqual(['[0.0]', '[1881676.0]'])
      expect(await rowTexts('SELECT x::DECIMAL(38, 22) FROM prices')).toEqual([
        '[0.1234567890123456]',
        '[123.45678901234567]'
      ])
    },
    TEST_MS
  )

  test(
    'a time keeps its nanoseconds, or a warning says why not',
    async () => {
      await topicWith('ticks', [{ t: '2026-01-01T00:00:00.123456789Z' }, ...usual({ t: '2026-01-02T00:00:00Z' })])
      expect(await rowTexts('SELECT min(t) FROM ticks')).toEqual(['["2026-01-01T00:00:00.123456789Z"]'])
      const { rows, end } = await sql(cluster, 'SELECT count(*) FROM ticks WHERE t < now() + INTERVAL 99 YEARS')
      expect([rows, end.warnings]).toEqual([[[1201]], [expect.stringContaining('without its nanoseconds')]])
    },
    TEST_MS
  )
})

const append = (topic: string, ...values: unknown[]) =>
  write(
    context,
    topic,
    values.map((value) => ({ value }))
  )

async function expectRows(select: string, ...rows: unknown[][]): Promise<void> {
  expect(await eventualRows(cluster, select, rows)).toEqual(sorted(rows))
}

describe('a continuous query widens its columns', () => {
  test.concurrent(
    'and keeps its keys and the totals of expired input, as do the queries that read it',
    async () => {
      await topicWith('sales', [{ price: 10 }, { price: 10 }, { price: 20 }])
      const create = `CREATE OR REPLACE MATERIALIZED VIEW by_price WITH (format = 'json_schema')
      AS SELECT price, sum(price) AS total FROM sales GROUP BY price`
      await sql(cluster, create)
      await sql(cluster, 'CREATE MATERIALIZED VIEW revenue AS SELECT sum(total) AS total FROM by_price')
      await expectRows('FROM revenue', [40])
      await admin(cluster, 'POST /topics/sales/trim', { json: { before: 3 } })
      await append('sales', { price: 0.1 }, { price: 'n/a' }, { price: 10 })
      await expectRows('FROM revenue', [50.1])
      await expectRows('SELECT _key, total FROM by_price', ['10', 30], ['20', 20], ['0.1', 0.1])
      await expectRows('SELECT _value FROM "by_price.rejected"', ['{"price":"n/a"}'])
      await append('sales', ...usual({ price: 20 }))
      await expectRows('FROM revenue', [24_050.1])
      expect((await sql(cluster, create)).end.message).toContain('was not changed')
    },
    TEST_MS
  )

  test.concurrent(
    'for new fields, in streams and in the saved rows of a table',
    async () => {
      await fillTopic(cluster, 'users', [], { configs: { 'cleanup.policy': 'compact' } })
      await write(
        context,
        'users',
        ['a', 'b'].map((key) => ({ key, value: { home: { zip: 1 }, nick: null } }))
      )
      await sql(cluster, 'CREATE STREAM user_log AS FROM history(users)')
      await sql(cluster, 'CREATE MATERIALIZED VIEW all_users AS FROM users')
      await expectRows('SELECT count(*) FROM all_users', [2])
      const value = { home: { zip: 2, city: 'x' }, nick: 'c', age: 3 }
      await write(context, 'users', [
        { key: 'c', value },
        { key: 'a', value: null }
      ])
      await expectRows(
        'SELECT _key, to_json(home), nick FROM all_users',
        ['b', { zip: 1, city: null }, null],
        ['c', value.home, 'c']
      )
      await expectRows('SELECT sum(age) FROM all_users', [3])
      await expectRows("SELECT _value FROM user_log WHERE _key = 'c'", [JSON.stringify(value)])
    },
    TEST_MS
  )

  test.concurrent(
    'or is computed again, or stops, if its earlier results would change',
    async () => {
      await topicWith('bills', [{ due: 5 }])
      await sql(cluster, 'CREATE STREAM halves AS SELECT due // 2 AS half FROM bills')
      await sql(cluster, 'CREATE MATERIALIZED VIEW half_sum AS SELECT sum(due // 2) AS half FROM bills')
      await expectRows('FROM halves, half_sum', [2, 2])
      await append('bills', { due: 1.5 })
      await expectRows('FROM half_sum', [3.25])
      const { error } = await untilJob(cluster, 'halves', ({ state }) => state === 'failed')
      expect(error).toMatch(/DECIMAL\(21,2\) instead of BIGINT for due.* \/\/ would give other results.*CREATE TABLE/)
    },
    TEST_MS
  )

  test.concurrent(
    'also while it is followed',
    async () => {
      await topicWith('fares', [{ fare: 2 }])
      const response = await openHttp(`${urlOf(cluster)}/v1/sql?follow=true`, {
        body: 'SELECT sum(fare) AS n FROM fares'
      })
      const lines: string[] = []
      for await (const line of createInterface(response)) {
        if (line.startsWith('{"progress"')) continue
        if (lines.push(line) === 2) await append('fares', { fare: 0.25 })
        if (lines.length === 4) break
      }
      response.destroy()
      expect(lines).toEqual([
        '{"columns":[{"name":"n","type":"HUGEINT"}],"key":[]}',
        '{"row":[2]}',
        '{"columns":[{"name":"n","type":"DECIMAL(38,2)"}],"key":[]}',
        '{"row":[2.25]}'
      ])
    },
    TEST_MS
  )
})

describe('columns from schemas gain the fields of other versions', () => {
  const connect = (payload: Record<string, number>, type = 'int32') => ({
    schema: {
      type: 'struct',
      optional: false,
      fields: Object.keys(payload).map((field) => ({ field, type, optional: true }))
    },
    payload
  })

  /** Returns a function that encodes small integers in the order of the fields. */
  async function avro(subject: string, ...fields: object[]) {
    const schema = JSON.stringify({ type: 'record', name: 'Order', fields })
    const { json } = await http(`${urlOf(cluster)}/subjects/${subject}/versions`, { json: { schema } })
    return (...values: number[]) =>
      framePayload((json as { id: number }).id, { bytes: Buffer.from(values.map((value) => value * 2)) })
  }
  const [id, fee, tax] = [
    { name: 'id', type: 'int' },
    { name: 'fee', type: 'int', default: 0 },
    { name: 'tax', type: 'int', default: 7 }
  ]

  test(
    'in a one-time query',
    async () => {
      await topicWith('carried', [connect({ n: 2 ** 40, fee: 3 }, 'int64'), ...usual(connect({ n: 1 }))])
      expect(await rowTexts('SELECT payload FROM carried LIMIT 1')).toEqual([`[{"n":${2 ** 40},"fee":3}]`])
      expect(await rowTexts('SELECT sum(payload.fee) FROM carried')).toEqual(['[3]'])
      const [older, newer] = [await avro('Order', id, fee), await avro('Order', id)]
      await topicWith('sampled', [older(1, 5), ...usual(newer(2))])
      expect(await rowTexts('FROM sampled LIMIT 2')).toEqual(['[1,5]', '[2,null]'])
      const [first, second] = [await avro('dropped-value', id, fee), await avro('dropped-value', id)]
      await topicWith('dropped', [first(1, 5), second(2)])
      expect(await rowTexts('FROM dropped')).toEqual(['[1]', '[2]'])
      expect(await rowTexts('SELECT sum(fee) FROM dropped')).toEqual(['[5]'])
    },
    TEST_MS
  )

  test.concurrent(
    'in a view of a struct, which still accepts the older schema',
    async () => {
      await topicWith('members', [connect({ id: 1 })])
      const create = `CREATE OR REPLACE MATERIALIZED VIEW newest AS
        SELECT DISTINCT ON (payload.id) payload.id, payload FROM members ORDER BY _offset DESC`
      await sql(cluster, create)
      await append('members', connect({ id: 2, fee: 3 }), connect({ id: 3 }))
      const rows = [1, 2, 3].map((n) => [n, { id: n, fee: n === 2 ? 3 : null }])
      await expectRows('FROM newest', ...rows)
    },
    TEST_MS
  )

  test.concurrent(
    'in a view of *, whose earlier rows get the default',
    async () => {
      const first = await avro('taxed-value', id)
      await topicWith('taxed', [first(1)])
      await sql(
        cluster,
        'CREATE MATERIALIZED VIEW all_taxed AS SELECT DISTINCT ON (id) * FROM taxed ORDER BY _offset DESC'
      )
      await expectRows('FROM all_taxed', [1])
      await append('taxed', (await avro('taxed-value', id, tax))(2, 9), first(3))
      await expectRows('FROM all_taxed', [1, 7], [2, 9], [3, 7])
    },
    TEST_MS
  )
})
