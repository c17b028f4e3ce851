import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals'
import { casts, translations } from '../../packages/services/sql/src/flink/functions.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { comparable, gregorFlink, isThorough, startTestFlink, type TestFlink, valuesOf } from './support/flink.ts'
import { until } from './support/patience.ts'
import { sql } from './support/sql.ts'
import { fillTopic, jsonValues } from './support/topics.ts'

const records = [
  { i: 7, j: 2, x: 2.5, y: 0.5, s: 'a/b/c', u: '/', b: true, t: '2026-01-02T03:04:05.678Z', l: [1, 2, 3], n: '42' },
  { i: -7, j: 2, x: -2.5, y: 3.5, s: ' Straße É ', u: 'e', b: false, t: '2026-12-31 23:59:59', l: [], n: '-1.5' },
  { i: 2_000_000_000, j: -3, x: 1e6, y: -0.125, s: '', u: '', b: true, t: '2026-03-01T00:30:00+02:00', l: [9], n: 'x' },
  {
    i: 2_000_000_000,
    j: 0,
    x: 3.5,
    y: 0,
    s: "it's a\u{1F600}b",
    u: 'it',
    b: false,
    t: '2026-06-30T22:00:00.000001-0530',
    l: [4, 5],
    n: ' 7 '
  },
  { i: 1, x: 1.25, s: 'b//', b: true },
  { j: 5, y: 1.5, u: 'a' }
].map((record, id) => ({ id, ...record }))

/**
 * The operands for each kind of parameter. The second of each pair is used if a function has two parameters of that
 * kind.
 */
const operands: Readonly<Record<string, readonly (readonly [string, string])[]>> = {
  integer: [['i', 'j']],
  decimal: [['(j * 1.25)', '(j * 0.5)']],
  float: [['x', 'y']],
  number: [
    ['i', 'j'],
    ['x', 'y'],
    ['(j * 1.25)', 'j']
  ],
  any: [
    ['i', 'j'],
    ['s', 'u']
  ],
  text: [['s', 'u']],
  boolean: [['b', 'b']],
  timestamp: [['t', 't']],
  date: [['t::DATE', 't::DATE']],
  interval: [
    ['INTERVAL 90 MINUTES', 'INTERVAL 90 MINUTES'],
    ['INTERVAL 1500 MILLISECONDS', 'INTERVAL 1500 MILLISECONDS']
  ],
  list: [['l', 'l']]
}
const units = ["'year'", "'quarter'", "'month'", "'day'", "'hour'", "'minute'", "'second'"]
const patterns = ["'(a)/?(\\w)'"]
/** Arguments for the parameters that accept only certain literals. */
const literals: Readonly<Record<string, readonly string[]>> = {
  date_part: units,
  date_trunc: units,
  strftime: ["'%Y-%m-%dT%H:%M:%S'"],
  '~~': ["'%a_b%'"],
  '!~~': ["'a%'"],
  '~~*': ["'%STRA%'"],
  regexp_matches: patterns,
  regexp_extract: patterns,
  replace: ["'/'"],
  split_part: ["'/'"]
}

function callsOf({ names, parameters, isAggregate }: (typeof translations)[number]): string[] {
  const kinds = parameters[1] === '…' ? [parameters[0]!, parameters[0]!] : parameters
  const choices = kinds.map((kind, at) => {
    if (!(kind instanceof RegExp)) return operands[kind]!.map((pair) => pair[kinds.indexOf(kind) < at ? 1 : 0])
    return kind.test('2') && kind.source.includes('\\d') ? ['2'] : literals[names[0]!]!
  })
  const lists = Array.from({ length: Math.max(1, ...choices.map(({ length }) => length)) }, (_, index) =>
    choices.map((choice) => choice[index % choice.length]).join(', ')
  )
  const call = (name: string, list: string): string => `${/^\w/.test(name) ? name : `"${name}"`}(${list})`
  const plain = [...lists.map((list) => call(names[0]!, list)), ...names.slice(1).map((name) => call(name, lists[0]!))]
  if (!isAggregate) return plain
  return [
    ...plain,
    `${plain[0]} FILTER (j > 0)`,
    ...(kinds.length > 0 ? [call(names[0]!, `DISTINCT ${lists[0]}`)] : [])
  ]
}

const targets: Readonly<Record<string, string>> = {
  integer: 'INTEGER',
  decimal: 'DECIMAL(18, 1)',
  float: 'DOUBLE',
  text: 'VARCHAR',
  timestamp: 'TIMESTAMPTZ',
  date: 'DATE'
}
const castCalls = Object.keys(casts).map((pair) => {
  const [from, to] = pair.split(' ') as [string, string]
  return `CAST(${from === 'text' ? 'n' : operands[from]![0]![0]} AS ${targets[to]})`
})
const syntax = [
  't',
  'l',
  '(i - i + 7) / 2',
  '1e3 + j',
  "CASE WHEN i > j THEN 'first' WHEN b THEN 'b' END",
  'i IN (7, 1)',
  'j NOT IN (2, NULL)',
  'i IS DISTINCT FROM j',
  'b IS TRUE',
  'x BETWEEN y AND 3',
  'NOT b OR i IS NULL',
  "t >= '2026-03-01'",
  "s < 'b'",
  'l[2]',
  'extract(hour FROM t)'
]

;(isThorough ? describe : describe.skip)('each translated function has the same results in Flink', () => {
  let cluster: TestCluster
  let flink: TestFlink

  beforeAll(async () => {
    ;[cluster, flink] = await Promise.all([startTestCluster({ brokers: 1 }), startTestFlink()])
    await fillTopic(cluster, 'samples', jsonValues(...records))
  })
  // The local Flink has a single slot, so a job that keeps running would block the next one.
  afterEach(() => flink.cancelJobs())
  afterAll(() => Promise.all([cluster.dispose(), flink.dispose()]))

  const labelled = (calls: readonly string[], rows: readonly unknown[][]): string[] =>
    comparable(rows.flatMap(([id, ...cells]) => cells.map((cell, index) => [calls[index], id, cell])))

  async function onFlink(topic: string, select: string, options: readonly string[]): Promise<void> {
    await fillTopic(cluster, topic, [], { configs: options.length > 0 ? { 'cleanup.policy': 'compact' } : {} })
    const { code, stderr } = await gregorFlink(
      cluster,
      topic,
      '--select',
      select,
      ...options,
      '--gateway',
      flink.gatewayUrl
    )
    expect([code, code === 0 ? '' : stderr]).toEqual([0, ''])
  }

  const selected = (calls: readonly string[]): string => calls.map((call, index) => `${call} AS c${index}`).join(', ')

  test('scalar functions, operators and casts', async () => {
    const calls = [...translations.filter(({ isAggregate }) => !isAggregate).flatMap(callsOf), ...castCalls, ...syntax]
    // Where Gregor rejects a record, Flink returns NULL.
    const { rows } = await sql(cluster, `SELECT id, ${selected(calls.map((call) => `try(${call})`))} FROM samples`)
    await onFlink('scalars', `SELECT id, ${selected(calls)} FROM samples`, [])
    await until('all rows are written', async () => (await valuesOf(cluster, 'scalars')).length === records.length)
    expect(labelled(calls, await valuesOf(cluster, 'scalars'))).toEqual(labelled(calls, rows))
  })

  test('aggregates', async () => {
    const calls = translations.filter(({ isAggregate }) => isAggregate).flatMap(callsOf)
    const select = `SELECT id // 4 AS part, ${selected(calls)} FROM samples GROUP BY ALL`
    const { rows } = await sql(cluster, select)
    await onFlink('aggregates', select, ['--key', 'part'])
    await until('all rows are written', async () => (await valuesOf(cluster, 'aggregates')).length === rows.length)
    expect(labelled(calls, await valuesOf(cluster, 'aggregates'))).toEqual(labelled(calls, rows))
  })
})
