import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { setTimeout as pause } from 'node:timers/promises'
import fc from 'fast-check'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { sql } from './support/sql.ts'
import { fillTopic, jsonValues, produce } from './support/topics.ts'

const RECORDS = 90
/** Set PUSHDOWN_RUNS for a longer search. */
const numRuns = Number(process.env['PUSHDOWN_RUNS'] ?? 40)
let cluster: TestCluster

beforeAll(async () => {
  cluster = await startTestCluster({ brokers: 1 })
  // Each partition has 30 records. Their timestamps, in seconds since 1970, mostly grow but are not in order.
  // They all have six digits, because kafkajs sorts them as text to find the maximum for a batch's header.
  const messages = Array.from({ length: RECORDS }, (_, n) => ({
    partition: n % 3,
    key: `k${n % 7}`,
    timestamp: String((n % 11 === 5 ? (n * 37) % RECORDS : n) * 1000 + 101_000),
    value: n % 13 === 12 ? null : JSON.stringify({ n })
  }))
  for (const [topic, configs] of [
    ['t', {}],
    ['c', { 'cleanup.policy': 'compact' }]
  ] as const) {
    await fillTopic(cluster, topic, [], { partitions: 3, configs: { ...configs, 'retention.ms': '-1' } })
    await produce(cluster, topic, messages, 12)
  }
})
afterAll(() => cluster.dispose())

test.each([
  ['t WHERE _partition = 1', 30],
  ['t WHERE _partition IN (0, 2) AND _offset >= 20', 20],
  ['t WHERE _offset = 3 OR _offset = 5', 9],
  ['(SELECT _offset AS o FROM t) WHERE o BETWEEN 10 AND 11', 6],
  ["t WHERE _timestamp > '1970-01-01 00:03:09'", 1],
  ['t WHERE _timestamp > now() - INTERVAL 1 HOUR', 0],
  ['t WHERE now() - INTERVAL 1 HOUR <= _timestamp AND n > 0 AND _partition = 1', 0],
  ['t WHERE _timestamp BETWEEN to_timestamp(190) AND now()', 1],
  ['t WHERE _partition = 1 AND _timestamp > to_timestamp(108)', 27],
  ['t WHERE _timestamp < now()', RECORDS],
  ["t WHERE _timestamp < '1970-01-01 00:01:45'", RECORDS],
  ["t WHERE _key = 'k1'", RECORDS],
  ['t WHERE _partition = 1 OR n = 3', RECORDS],
  ['t a JOIN t b USING (n) WHERE a._partition = 0 AND b._offset < 2', 36],
  ['history(c) WHERE _partition = 1', 30],
  ['c WHERE _partition = 1', RECORDS]
])('FROM %s reads %i records', async (source, count) => {
  const { end } = await sql(cluster, `SELECT count(*) FROM ${source}`)
  expect(end.recordsRead).toBe(count)
})

test('pushdown=false reads the whole topic', async () => {
  expect((await sql(cluster, 'FROM t WHERE _offset = 1', { query: 'pushdown=false' })).end.recordsRead).toBe(RECORDS)
})

test('an upper time bound does not end the scan of a LogAppendTime topic, whose clock can go back', async () => {
  await fillTopic(cluster, 'appended', jsonValues(1, 2), { configs: { 'message.timestamp.type': 'LogAppendTime' } })
  await pause(5)
  await produce(cluster, 'appended', jsonValues(3, 4, 5))
  const [[first]] = (await sql(cluster, 'SELECT min(_timestamp) FROM appended')).rows as [[string]]
  expect(await sql(cluster, `FROM appended WHERE _timestamp <= '${first}'`)).toMatchObject({
    rows: [[1], [2]],
    end: { recordsRead: 5 }
  })
})

function conditionOn(...aliases: string[]): fc.Arbitrary<string> {
  const time = fc.tuple(fc.nat(RECORDS), fc.constantFrom(-1, 0, 0, 1), fc.constantFrom('', '::TIMESTAMPTZ'))
  const operands: [string, fc.Arbitrary<number | string>][] = [
    ['_partition', fc.integer({ min: -1, max: 3 })],
    ['_offset', fc.oneof(fc.integer({ min: -1, max: 31 }), fc.constantFrom(7.5, '1e30', "'nan'::DOUBLE", 'NULL'))],
    ['_timestamp', time.map(([seconds, micros, cast]) => `make_timestamp(${(100 + seconds) * 1e6 + micros})${cast}`)],
    ['n', fc.nat(RECORDS)]
  ]
  const form = fc.constantFrom(
    '= X',
    '< X',
    '<= X',
    '> X',
    '>= X',
    '<> X',
    'BETWEEN X AND Y',
    'IN (X, Y)',
    'IS DISTINCT FROM X'
  )
  const comparisons = operands.map(([column, value]) =>
    fc
      .tuple(fc.constantFrom(...aliases), form, value, value)
      .map(([alias, text, x, y]) => `${alias}.${column} ${text.replace('Y', String(y)).replace('X', String(x))}`)
  )
  const combined = (part: fc.Arbitrary<string>) =>
    fc.oneof(
      part,
      fc.tuple(part, fc.constantFrom('AND', 'AND', 'OR', 'AND NOT'), part).map((parts) => `(${parts.join(' ')})`)
    )
  return combined(combined(fc.oneof(...comparisons)))
}

const table = fc.constantFrom('t', 't', 't', 'c', 'history(c)', 'latest(t)')
const [a, b, both] = [conditionOn('a'), conditionOn('b'), conditionOn('a', 'b')]
const all = 'n, _partition, _offset, _timestamp'
const join = fc.constantFrom('JOIN', 'LEFT JOIN', 'RIGHT JOIN', 'FULL JOIN')
const queries = fc.oneof(
  fc.tuple(table, a).map(([t, a]) => `SELECT ${all} FROM ${t} a WHERE ${a}`),
  fc
    .tuple(table, join, table, fc.constantFrom('n', '_offset'), both, both)
    .map(
      ([t, join, u, key, on, where]) =>
        `SELECT a.n, b.n FROM ${t} a ${join} ${u} b ON a.${key} = b.${key} AND ${on} WHERE ${where}`
    ),
  fc
    .tuple(table, fc.constantFrom('', 'NOT MATERIALIZED'), a, b)
    .map(
      ([t, hint, a, b]) =>
        `WITH x AS ${hint} (SELECT ${all} FROM ${t}) SELECT n FROM x a WHERE ${a} UNION ALL SELECT n FROM x b WHERE ${b}`
    ),
  fc
    .tuple(table, a, b)
    .map(
      ([t, a, b]) =>
        `SELECT n FROM ${t} a WHERE ${a} AND NOT EXISTS (FROM t b WHERE b._offset = a._offset + 1 AND ${b})`
    ),
  fc
    .tuple(table, a)
    .map(
      ([t, a]) => `FROM (SELECT ${all}, lag(n) OVER (PARTITION BY _partition ORDER BY _offset) FROM ${t}) a WHERE ${a}`
    ),
  fc
    .tuple(table, a)
    .map(([t, a]) => `FROM (SELECT ${all} FROM ${t} ORDER BY _offset DESC, _partition LIMIT 20) a WHERE ${a}`)
)

test(
  'random queries give the same rows with and without pushdown',
  async () => {
    let narrowed = 0
    const compare = async (query: string) => {
      const [on, off] = await Promise.all([sql(cluster, query), sql(cluster, query, { query: 'pushdown=false' })])
      expect(on.rows.map(String).sort()).toEqual(off.rows.map(String).sort())
      if (on.end.recordsRead < off.end.recordsRead) narrowed++
    }
    await fc.assert(fc.asyncProperty(queries, compare), { numRuns, seed: 23, endOnFailure: true })
    expect(narrowed).toBeGreaterThan(numRuns / 10)
  },
  15_000 * numRuns
)
