import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { until } from '../sql/support/patience.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { followTopics, type RawRecord } from './support/committed-records.ts'
import { ConnectClient } from './support/connect.ts'
import { type KafkaConnect, startKafkaConnect } from './support/kafka-connect.ts'
import { createSampleTables, insertSampleRows } from './support/postgres-columns.ts'
import { debeziumClass, type Envelope, loginOf, type Settings } from './support/postgres-source.ts'
import { startTestPostgres, type TestPostgres } from './support/postgres.ts'

let postgres: TestPostgres
let cluster: TestCluster
let worker: KafkaConnect
let gregor: ConnectClient

beforeAll(async () => {
  ;[postgres, cluster] = await Promise.all([
    startTestPostgres(),
    startTestCluster({ brokers: 1, settings: { 'group.initial.rebalance.delay.ms': '0' } })
  ])
  gregor = new ConnectClient(cluster)
  worker = await startKafkaConnect(cluster.bootstrap)
})

afterAll(async () => {
  await worker?.dispose()
  await Promise.all([cluster?.dispose(), postgres?.dispose()])
})

async function askWorker<Body>(method: string, path: string, body?: unknown): Promise<Body> {
  const reply = await worker.request<Body>(method, path, body)
  if (reply.status >= 300) throw new Error(`${method} ${path}: ${JSON.stringify(reply)}`)
  return reply.body
}

const modes: Readonly<Record<string, Settings>> = {
  // Debezium writes null for a NaN in this mode, and Gregor rejects the row.
  defaults: { 'table.exclude.list': 'public.specials' },
  strings: {
    'decimal.handling.mode': 'string',
    'time.precision.mode': 'adaptive_time_microseconds',
    'interval.handling.mode': 'string',
    'binary.handling.mode': 'base64-url-safe',
    'hstore.handling.mode': 'map',
    'include.unknown.datatypes': 'true',
    'skipped.operations': 'none',
    'column.exclude.list': 'public.people.name',
    'column.mask.with.3.chars': 'public.secrets.stars',
    'column.mask.hash.SHA-256.with.salt.pepper': 'public.secrets.serialized',
    'column.mask.hash.v2.MD5.with.salt.pepper': 'public.secrets.hashed',
    'column.truncate.to.2.chars': 'public.secrets.short',
    'message.key.columns': 'public.keyless:word;public.people:id'
  },
  doubles: {
    'decimal.handling.mode': 'double',
    'time.precision.mode': 'connect',
    'binary.handling.mode': 'hex',
    'tombstones.on.delete': 'false'
  }
}

const large = "(SELECT string_agg(md5(n::text), '') FROM generate_series(1, 200) n)"
const otherTables = `
  CREATE TABLE secrets (id int PRIMARY KEY, stars text, serialized varchar(20), hashed text, short text);
  INSERT INTO secrets VALUES (1, 'a', 'é 😀', 'é 😀', 'abc'), (2, NULL, NULL, NULL, NULL);
  CREATE TABLE people (id int, region text, name text NOT NULL, note text, PRIMARY KEY (region, id));
  CREATE TABLE complete (id int PRIMARY KEY, n int, body text); ALTER TABLE complete REPLICA IDENTITY FULL;
  CREATE TABLE keyless (n int, word text); ALTER TABLE keyless REPLICA IDENTITY FULL;
  CREATE TABLE indexed (code text NOT NULL UNIQUE, n int); ALTER TABLE indexed REPLICA IDENTITY USING INDEX indexed_code_key;
  CREATE TABLE large (id int PRIMARY KEY, n int, body text, bytes bytea, words text[], document jsonb);
  CREATE TABLE "Odd name" (id int PRIMARY KEY, "a b" text, span int4multirange);
  INSERT INTO people VALUES (1, 'north', 'Ada', NULL), (2, 'south', 'Bo', 'x');
  INSERT INTO keyless VALUES (1, 'a'); INSERT INTO indexed VALUES ('a', 1); INSERT INTO "Odd name" VALUES (1, 'x', '{[1,2)}');`
const changes = [
  insertSampleRows,
  'UPDATE secrets SET id = id + 2',
  'UPDATE singles SET int4_1 = 0 WHERE id = 1; DELETE FROM singles WHERE id = 2; DELETE FROM required; DELETE FROM defaults',
  "UPDATE people SET note = 'y' WHERE id = 1; UPDATE people SET id = 3 WHERE id = 2; DELETE FROM people WHERE id = 1",
  `INSERT INTO complete VALUES (1, 1, ${large}); UPDATE complete SET n = 2; UPDATE complete SET id = 2; DELETE FROM complete`,
  "UPDATE keyless SET n = 2; DELETE FROM keyless; UPDATE indexed SET n = 2; UPDATE indexed SET code = 'b'; DELETE FROM indexed",
  `INSERT INTO large VALUES (1, 1, ${large}, ${large}::bytea, ARRAY[${large}], to_jsonb(${large})); UPDATE large SET n = 2`,
  // Debezium can read the catalog before a commit is visible, so each DDL statement has its own transaction.
  'ALTER TABLE people ADD age int DEFAULT 7, DROP note',
  `INSERT INTO people VALUES (4, 'west', 'Cy'); TRUNCATE large, complete`,
  `INSERT INTO "Odd name" VALUES (2, 'y', '{}')`,
  `CREATE TABLE parts (id int PRIMARY KEY) PARTITION BY RANGE (id); CREATE TABLE parts_1 PARTITION OF parts DEFAULT`,
  'INSERT INTO parts VALUES (1)',
  'CREATE TABLE later (id int PRIMARY KEY, word text)',
  "INSERT INTO later VALUES (1, 'the last change')"
]

const deliberateDifferences = [
  // Debezium loses the value of a `name` column in a change event.
  /\.payload\.after\.name_40 /,
  // In Base64 mode, Debezium writes null for an unchanged large `bytea`, which would overwrite the value in a sink.
  /^large 2\.value\.payload\.after\.bytes = (?:null|"__debezium_unavailable_value")$/
]

/** Parses JSON, and keeps long integers as text. */
const parse = (json: string | null) =>
  json === null
    ? null
    : JSON.parse(
        json.replaceAll(/"(?:[^"\\]|\\.)*"|-?[\d.eE+-]{16,}/g, (token) =>
          /^-?\d+$/.test(token) ? `"${token}"` : token
        )
      )

/** Returns one line for each leaf field of each record, without the fields that depend on the time or on the slot. */
function linesOf(records: readonly RawRecord[]): string[] {
  const counts = new Map<string, number>()
  let table = ''
  let isStreaming = false
  return records.flatMap(({ key, value, headers }) => {
    // Only Gregor deletes the keys that a truncate has removed, and it does so in the background.
    if ('__gregor.stale' in headers) return []
    const parsed = parse(value) as { payload: Envelope } | null
    if (parsed) {
      const { source, op } = parsed.payload
      // Only Gregor reports that a table is empty, and reads a table again after a migration.
      if (op === 'r' ? isStreaming : source['txId'] === null) return []
      isStreaming ||= op !== 'r'
      table = String(source['table'])
      Object.assign(parsed.payload, { ts_ms: 0, ts_us: 0, ts_ns: 0 })
      // The two connectors read the tables in different orders, and from different snapshots.
      if (op === 'r')
        Object.assign(source, {
          ts_ms: 0,
          ts_us: 0,
          ts_ns: 0,
          lsn: 0,
          txId: 0,
          snapshot: source['snapshot'] !== 'false'
        })
      source['sequence'] = op === 'r' ? 0 : JSON.parse(String(source['sequence']))[1]
    }
    counts.set(table, (counts.get(table) ?? 0) + 1)
    const keyHeaders = Object.entries(headers).filter(([name]) => !/^__(?:debezium\.context\.|gregor\.read)/.test(name))
    return leaves(`${table} ${counts.get(table)}`, {
      key: parse(key),
      value: parsed,
      headers: Object.fromEntries(keyHeaders)
    })
  })
}

function leaves(path: string, value: unknown): string[] {
  if (typeof value !== 'object' || value === null || Object.keys(value).length === 0)
    return [`${path} = ${JSON.stringify(value)}`]
  return Object.entries(value).flatMap(([name, item]) =>
    leaves(`${path}.${name}${item?.field ? `:${item.field}` : ''}`, item)
  )
}

test('writes the same keys, values and schemas as Debezium, in each mode', async () => {
  await postgres.query(
    `${createSampleTables}${insertSampleRows}${otherTables} CREATE PUBLICATION dbz_publication FOR ALL TABLES`
  )
  const topics = Object.keys(modes).flatMap((mode) => [`theirs_${mode}`, `ours_${mode}`])
  for (const topic of topics) await gregor.createTopic(topic)
  for (const [mode, settings] of Object.entries(modes)) {
    const configOf = (name: string) => ({
      ...loginOf(postgres, 'postgres'),
      // Without these keys, Gregor keeps or rejects the values that Debezium changes, and reports truncates.
      'value.converter.replace.null.with.default': 'true',
      'skipped.operations': 't',
      'schema.style': 'debezium',
      'interval.handling.mode': 'numeric',
      ...settings,
      'connector.class': debeziumClass,
      'plugin.name': 'pgoutput',
      'topic.prefix': mode,
      'slot.name': name,
      transforms: 'route',
      'transforms.route.type': 'org.apache.kafka.connect.transforms.RegexRouter',
      'transforms.route.regex': '.*',
      'transforms.route.replacement': name
    })
    await askWorker('PUT', `/connectors/theirs_${mode}/config`, configOf(`theirs_${mode}`))
    await gregor.create(`ours_${mode}`, configOf(`ours_${mode}`))
  }
  const { records, stop } = await followTopics(cluster.bootstrap, topics)
  const untilAllHave = (text: string) =>
    until(`all topics have ${text}`, () =>
      topics.every((topic) => records.get(topic)!.some(({ value }) => value?.includes(text)))
    )
  try {
    await untilAllHave('"snapshot":"last"')
    for (const sql of changes) await postgres.query(sql)
    await untilAllHave('the last change')
  } finally {
    await stop()
  }
  for (const mode of Object.keys(modes)) {
    const [theirs, ours] = [
      new Set(linesOf(records.get(`theirs_${mode}`)!)),
      new Set(linesOf(records.get(`ours_${mode}`)!))
    ]
    const only = (lines: Set<string>, others: Set<string>) =>
      [...lines]
        .filter((line) => !others.has(line) && !deliberateDifferences.some((pattern) => pattern.test(line)))
        .slice(0, 20)
    expect({ mode, missing: only(theirs, ours), extra: only(ours, theirs) }).toEqual({ mode, missing: [], extra: [] })
    await askWorker('DELETE', `/connectors/theirs_${mode}`)
    await gregor.ok(`DELETE /connectors/ours_${mode}`)
  }
})

test("runs the config from Debezium's tutorial, and can be moved to Kafka Connect and back while rows are being written", async () => {
  await postgres.query('CREATE DATABASE shop')
  await postgres.query(
    'CREATE SCHEMA inventory; CREATE TABLE inventory.orders (id serial PRIMARY KEY, n int); INSERT INTO inventory.orders VALUES (DEFAULT, 0)',
    'shop'
  )
  const name = 'inventory-connector'
  const config = {
    'connector.class': debeziumClass,
    'tasks.max': '1',
    ...loginOf(postgres, 'shop'),
    'topic.prefix': 'dbserver1',
    'schema.include.list': 'inventory'
  }
  const topic = 'dbserver1.inventory.orders'
  await gregor.create(name, config)
  await gregor.untilRecords(topic, 1)
  const { records, stop } = await followTopics(cluster.bootstrap, [topic])
  const received = records.get(topic)!
  const writer = await postgres.connect('shop')
  const writes = new AbortController()
  const writing = (async () => {
    while (!writes.signal.aborted)
      await writer.query('INSERT INTO inventory.orders (n) SELECT generate_series(1, 3); SELECT pg_sleep(0.02)')
  })()
  const moreRecords = (count = received.length + 30) => until('more records arrive', () => received.length >= count)
  try {
    await moreRecords()
    await gregor.ok(`PUT /connectors/${name}/stop`)
    await askWorker('POST', '/connectors', {
      name,
      config: { ...config, 'plugin.name': 'pgoutput' },
      initial_state: 'STOPPED'
    })
    await askWorker('PATCH', `/connectors/${name}/offsets`, await gregor.ok(`GET /connectors/${name}/offsets`))
    await askWorker('PUT', `/connectors/${name}/resume`)
    await until('Debezium writes', () => received.some(({ headers }) => '__debezium.context.connectorName' in headers))
    await moreRecords()
    await askWorker('PUT', `/connectors/${name}/stop`)
    await until('Debezium has stopped', async () => {
      const status = await askWorker<{ tasks: unknown[] }>('GET', `/connectors/${name}/status`)
      return (
        status.tasks.length === 0 &&
        (await postgres.query("SELECT FROM pg_replication_slots WHERE slot_name = 'debezium' AND active")).length === 0
      )
    })
    await gregor.ok(`PATCH /connectors/${name}/offsets`, await askWorker('GET', `/connectors/${name}/offsets`))
    await gregor.ok(`PUT /connectors/${name}/resume`)
    await moreRecords()
    writes.abort()
    await writing
    const ids = (await postgres.query('SELECT id FROM inventory.orders ORDER BY id', 'shop')).map(({ id }) =>
      Number(id)
    )
    await moreRecords(ids.length)
    expect(received.map(({ key }) => parse(key).payload.id)).toEqual(ids)
  } finally {
    writes.abort()
    await Promise.allSettled([stop(), writing])
    await writer.end()
  }
})
