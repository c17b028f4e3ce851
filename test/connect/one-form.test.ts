// One value has the same JSON in every interface. FORM_SEED draws other schemas and values.
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { isJsonArray, type Json, type JsonObject, parseJson, printJson } from '@gregor/data'
import { patientQueries, until, WAIT_MS } from '../sql/support/patience.ts'
import { sql } from '../sql/support/sql.ts'
import { fillTopic } from '../sql/support/topics.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { runOk } from '../support/run.ts'
import { seededRandom } from '../support/seeded-random.ts'
import { repository } from '../support/sources.ts'
import { ConnectClient } from './support/connect.ts'
import { drawAvro } from './support/drawn/avro.ts'
import { drawEnvelope } from './support/drawn/envelope.ts'
import { drawProtobuf } from './support/drawn/protobuf.ts'
import { objectJson, Samples, zigzag } from './support/drawn/samples.ts'
import { closeReceivers, startReceiver } from './support/webhook-receiver.ts'

const SCHEMAS_PER_FORMAT = 6
const RECORDS = 8

const random = seededRandom(Number(process.env['FORM_SEED'] ?? 1))
const topics = Object.entries({ avro: drawAvro, protobuf: drawProtobuf, connect: drawEnvelope }).flatMap(
  ([format, drawSchema]) =>
    Array.from({ length: SCHEMAS_PER_FORMAT }, (_, index) => {
      const { schema, draw } = drawSchema(new Samples(random))
      const values = Array.from({ length: RECORDS }, draw)
      return { name: `${format}_${index}`, format, schema, values, expected: values.map(({ json }) => json) }
    })
)

let cluster: TestCluster
const delivered = new Map<string, string>()

beforeAll(async () => {
  cluster = await startTestCluster({ brokers: 1, settings: patientQueries })
  await Promise.all(
    topics.map(async ({ name, format, schema, values }) => {
      const prefix = format === 'connect' ? Buffer.alloc(0) : await register(name, format, schema)
      const messages = values.map(({ stored }) => ({ value: Buffer.concat([prefix, stored]) }))
      await fillTopic(cluster, name, messages)
    })
  )
  const url = await startReceiver((body, headers) => {
    delivered.set((headers['webhook-id'] as string).replace(/-\w+$/, ''), body)
    return [200]
  })
  const config = {
    'connector.class': 'webhook-sink',
    topics: topics.map(({ name }) => name).join(),
    'webhook.url': url
  }
  await new ConnectClient(cluster).create('hook', config)
})

afterAll(async () => {
  closeReceivers()
  await cluster.dispose()
})

/** Returns the prefix of the schema's records. */
async function register(topic: string, format: string, schema: string): Promise<Buffer> {
  const json = { schemaType: format.toUpperCase(), schema }
  const reply = await http(`${urlOf(cluster)}/subjects/${topic}-value/versions`, { json })
  if (reply.status !== 200) throw new Error(`${reply.text}\n${schema}`)
  const prefix = Buffer.alloc(5)
  prefix.writeInt32BE((reply.json as { id: number }).id, 1)
  return prefix
}

/** Returns a member of each JSON line that has it. `JSON.parse` would round numbers and reorder keys. */
const membersOf = (lines: string, name: string): Json[] =>
  lines.split('\n').flatMap((line) => {
    const json = parseJson(line)
    const member = json.ok ? (json.value as JsonObject).get(name) : undefined
    return member === undefined ? [] : [member]
  })

/** The column for Protobuf's `Timestamp` holds microseconds, because it must hold the years 1 to 9999. */
const inMicroseconds = (json: string): string =>
  json.replaceAll(/(?<=T\d\d:\d\d:\d\d)(\.\d{6})\d+/g, (_, fraction: string) => fraction.replace(/\.?0*$/, ''))

/** SQL writes the floats `1` and `3.4e+38` as `1.0` and `3.4e38`. No drawn decimal has a scale of 1. */
const withShortFloats = (json: string): string =>
  json.replaceAll(/(?<=[:,[]-?\d+)\.0(?=[,\]}])/g, '').replaceAll(/(?<=[:,[]\d\.\d+e)(?=\d)/g, '+')

// One command reads all topics, because starting it takes longer than the other checks. Its topics can interleave.
test('the values of all topics in consume --decode', async () => {
  const args = ['consume', ...topics.map(({ name }) => name), '--decode']
  const options = { environment: { GREGOR_BOOTSTRAP: cluster.bootstrap }, timeoutMs: WAIT_MS }
  const { stdout } = await runOk(join(repository, 'node_modules/.bin/gregor'), args, options)
  expect(stdout.trimEnd().split('\n').sort()).toEqual(topics.flatMap(({ expected }) => expected).sort())
})

test('SQL gives a ZonedTimestamp in Avro a column with nanoseconds if the records have them', async () => {
  const type = { type: 'string', 'connect.name': 'io.debezium.time.ZonedTimestamp' }
  const fields = ['fine', 'far'].map((name) => ({ name, type }))
  const prefix = await register('zoned', 'avro', JSON.stringify({ type: 'record', name: 'R', fields }))
  const texts = ['2026-01-01T02:00:00.1234567+02:00', '9999-12-31T00:00:00Z']
  const value = Buffer.concat([prefix, ...texts.flatMap((text) => [zigzag(text.length), Buffer.from(text)])])
  await fillTopic(cluster, 'zoned', [{ value }])
  const { text, columns } = await sql(cluster, 'FROM zoned')
  expect(columns.map(({ type }) => type)).toEqual(['TIMESTAMP_NS', 'TIMESTAMP'])
  expect(membersOf(text, 'row')).toEqual([['2026-01-01T00:00:00.1234567Z', '9999-12-31T00:00:00Z']])
})

describe.each(topics)('the values of $name', ({ name, format, values, expected }) => {
  test('over HTTP', async () => {
    const url = `${urlOf(cluster)}/v1/topics/${name}?from=earliest&follow=false`
    const { text } = await http(url, { headers: { accept: 'application/x-ndjson' } })
    expect(membersOf(text, 'value').map((json) => printJson(json))).toEqual(expected)
  })

  test('in the console', async () => {
    const shown: string[] = []
    for (const offset of expected.keys()) {
      const { json } = await http(`${urlOf(cluster)}/console/api/topics/${name}/records/0/${offset}`)
      // The console indents the JSON.
      const parsed = parseJson((json as { value: { text: string } }).value.text)
      shown.push(parsed.ok ? printJson(parsed.value) : parsed.error)
    }
    expect(shown).toEqual(expected)
  })

  test('in the columns of SQL', async () => {
    const { text, columns } = await sql(
      cluster,
      `SELECT ${format === 'connect' ? 'payload.*' : '*'} FROM ${name} ORDER BY _offset`
    )
    const rows = membersOf(text, 'row').filter((row) => isJsonArray(row))
    const shown = rows.map((row) => objectJson(row.map((cell, at) => [columns[at]!.name, printJson(cell)])))
    const cut = (json: string) => (format === 'protobuf' ? inMicroseconds(json) : json)
    expect(shown.map(withShortFloats).map(cut)).toEqual(expected.map(cut))
  })

  test("in SQL's _value, which keeps the envelope of Kafka Connect", async () => {
    const { text } = await sql(cluster, `SELECT _value FROM ${name} ORDER BY _offset`)
    const shown = membersOf(text, 'row').map((row) => (row as Json[])[0])
    expect(shown).toEqual(format === 'connect' ? values.map(({ stored }) => stored.toString()) : expected)
  })

  test('in a webhook', async () => {
    const bodies = () => expected.map((_, offset) => delivered.get(`${name}-0-${offset}`))
    await until('all records are delivered', () => !bodies().includes(undefined))
    expect(bodies()).toEqual(expected)
  })
})
