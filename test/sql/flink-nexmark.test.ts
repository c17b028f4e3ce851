import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { type AuctionEvent, auctionEvents } from '../../scripts/bench/sql/auction-events.mjs'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { flinkColumns, type NexmarkQuery, queries } from './nexmark/queries.ts'
import { comparable, isThorough, startTestFlink, type TestFlink, valuesOf } from './support/flink.ts'
import { TEST_MS, until } from './support/patience.ts'
import { sql, trySql } from './support/sql.ts'
import { fillTopic, produce } from './support/topics.ts'

const EVENTS = 10_000
const topics = ['person', 'auction', 'bid']
/** The events span 100 seconds around midnight, so they fall on two days. */
const events = [...auctionEvents({ seed: 1, count: EVENTS, startMs: Date.UTC(2026, 0, 1, 23, 59), gapMs: 10 })]

/** Flink's JSON format reads a TIMESTAMP only without a time zone. */
const messageOf = ({ timeMs, value }: Omit<AuctionEvent, 'topic'>) => ({
  timestamp: String(timeMs),
  value: JSON.stringify(value).replaceAll(/(?<=\.\d{3})Z/g, '')
})

const messagesOf = (topic: string, from: number, to: number) =>
  events
    .slice(from, to)
    .filter((event) => event.topic === topic)
    .map(messageOf)

/** A much later event closes all earlier windows. */
function lastMessageOf(topic: string) {
  const timeMs = events.at(-1)!.timeMs + 600_000
  const value = {
    ...events.findLast((event) => event.topic === topic)!.value,
    dateTime: new Date(timeMs).toISOString()
  }
  return messageOf({ timeMs, value })
}

const hasWindows = (select: string): boolean => /(?:tumble|hop|session)\(/.test(select)

const withTimes = (rows: readonly (readonly unknown[])[]): unknown[][] =>
  rows.map((row) =>
    row.map((cell) =>
      typeof cell === 'string' && /^[\d-]{10}T/.test(cell) ? Date.parse(cell.replace(/Z?$/, 'Z')) : cell
    )
  )

;(isThorough ? describe : describe.skip)('Nexmark', () => {
  let cluster: TestCluster
  let flink: TestFlink
  const creations = new Map<string, unknown>()

  beforeAll(async () => {
    ;[cluster, flink] = await Promise.all([startTestCluster({ brokers: 1 }), startTestFlink()])
    for (const topic of topics)
      await fillTopic(cluster, topic, messagesOf(topic, 0, EVENTS / 5), { configs: { 'retention.ms': '-1' } })
    const side = Array.from({ length: 80 }, (_, id) => ({
      key: String(id),
      value: JSON.stringify({ id, label: `label ${id}` })
    }))
    await fillTopic(cluster, 'side', side, { configs: { 'cleanup.policy': 'compact' } })
    for (const { name, kind, options, gregor } of queries) {
      // Disable the `idle` timeout, so that no window closes early even on a slow machine.
      const settings = [options, (options !== undefined || hasWindows(gregor)) && "idle = 'never'"]
        .filter(Boolean)
        .join(', ')
      const { error } = await trySql(cluster, `CREATE ${kind} ${name} ${settings && `WITH (${settings})`} AS ${gregor}`)
      creations.set(name, error)
    }
    for (let from = EVENTS / 5; from < EVENTS; from += EVENTS / 10)
      for (const topic of topics) await produce(cluster, topic, messagesOf(topic, from, from + EVENTS / 10))
    for (const topic of topics) await produce(cluster, topic, [lastMessageOf(topic)])
  })
  afterAll(() => Promise.all([cluster.dispose(), flink.dispose()]))

  /**
   * Flink reads the same topics to their ends. It uses batch mode, except for session windows, which batch mode does
   * not support.
   */
  function flinkRows({ flink: select, gregor }: NexmarkQuery) {
    const tables = Object.entries(flinkColumns).map(([topic, columns]) => {
      // The windows that contain the last event never close in Gregor.
      const end = topic !== 'side' && hasWindows(gregor) ? messagesOf(topic, 0, EVENTS).length : undefined
      const bound =
        end === undefined
          ? "'latest-offset'"
          : `'specific-offsets', 'scan.bounded.specific-offsets' = 'partition:0,offset:${end}'`
      return `CREATE TABLE ${topic} (${columns}) WITH ('connector' = 'kafka', 'topic' = '${topic}',
        'properties.bootstrap.servers' = '${cluster.layout.host}:${cluster.layout.brokers[0]!.kafkaPort}',
        'scan.startup.mode' = 'earliest-offset', 'scan.bounded.mode' = ${bound},
        'format' = 'json', 'json.timestamp-format.standard' = 'ISO-8601')`
    })
    const settings = [
      `SET 'execution.runtime-mode' = '${select.includes('SESSION') ? 'streaming' : 'batch'}'`,
      "SET 'execution.batch.adaptive.auto-parallelism.enabled' = 'false'"
    ]
    return flink.query([...settings, ...tables, select].map((statement) => statement.replaceAll('"', '`')))
  }

  test.each(queries)(
    '$name runs continuously and gives the same results as Flink',
    async (query) => {
      expect(creations.get(query.name)).toBeUndefined()
      const expected = comparable(withTimes(await flinkRows(query)))
      expect(expected.length).toBeGreaterThan(1)
      let actual: string[] = []
      const hasCaughtUp = async () =>
        String((actual = comparable(withTimes(await valuesOf(cluster, query.name))))) === String(expected)
      await until(`${query.name} has caught up`, hasCaughtUp).catch(() => {})
      expect(actual).toEqual(expected)
      await sql(cluster, `DROP ${query.kind} ${query.name}`)
    },
    TEST_MS
  )
})
