import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { until } from '../sql/support/patience.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { ConnectClient } from './support/connect.ts'
import { type KafkaConnect, startKafkaConnect } from './support/kafka-connect.ts'

const directory = mkdtempSync(join(tmpdir(), 'gregor-file-stream-'))
/** Each broker has its own root, as if it ran on its own host. The tests talk to broker 2. */
const rootOf = (broker: number): string => join(directory, String(broker))
const pathOf = (name: string): string => join(rootOf(2), name)
let cluster: TestCluster
let gregor: ConnectClient
let starting: Promise<KafkaConnect> | undefined

beforeAll(async () => {
  for (const broker of [1, 2, 3]) mkdirSync(rootOf(broker))
  cluster = await startTestCluster({ settings: ({ id }) => ({ 'connect.file.roots': rootOf(id) }) })
  gregor = new ConnectClient(cluster, { broker: 2 })
  starting = startKafkaConnect(`127.0.0.1:${cluster.layout.brokers[0]!.kafkaPort}`)
})

afterAll(async () => {
  await (await starting)?.dispose()
  await cluster.dispose()
  rmSync(directory, { recursive: true })
})

function linesOf(name: string, count: number): Promise<string[]> {
  const enough = async () => {
    const lines = existsSync(pathOf(name)) ? readFileSync(pathOf(name), 'utf8').split('\n').slice(0, -1) : []
    return lines.length >= count ? lines : undefined
  }
  return until(`${name} has ${count} lines`, enough)
}

const valuesOf = async (topic: string, count: number): Promise<unknown[]> =>
  (await gregor.untilRecords(topic, count)).map(({ value }) => value)

test("runs the source and the sink of Kafka's quick start", async () => {
  writeFileSync(pathOf('test.txt'), 'foo\nbar\n')
  const common = { 'tasks.max': '1' }
  await gregor.create('local-file-source', {
    ...common,
    'connector.class': 'FileStreamSource',
    file: 'test.txt',
    topic: 'connect-test'
  })
  await gregor.create('local-file-sink', {
    ...common,
    'connector.class': 'FileStreamSink',
    file: 'test.sink.txt',
    topics: 'connect-test'
  })
  expect(await linesOf('test.sink.txt', 2)).toEqual(['foo', 'bar'])
  appendFileSync(pathOf('test.txt'), 'Another line\n')
  expect(await linesOf('test.sink.txt', 3)).toEqual(['foo', 'bar', 'Another line'])
  expect(await valuesOf('connect-test', 3)).toEqual(['foo', 'bar', 'Another line'])
  const [stored] = await gregor.read('connect-test', 'text')
  expect(JSON.parse(stored!.value as string)).toEqual({
    schema: { type: 'string', optional: false },
    payload: 'foo'
  })
  for (const name of ['local-file-source', 'local-file-sink']) await gregor.ok(`DELETE /connectors/${name}`)
})

const withTransforms = {
  'connector.class': 'FileStreamSource',
  file: 'hello.txt',
  transforms: 'MakeMap, InsertSource',
  'transforms.MakeMap.type': 'org.apache.kafka.connect.transforms.HoistField$Value',
  'transforms.MakeMap.field': 'line',
  'transforms.InsertSource.type': 'org.apache.kafka.connect.transforms.InsertField$Value',
  'transforms.InsertSource.static.field': 'data_source',
  'transforms.InsertSource.static.value': 'test-file-source'
}

test("runs the transforms from Kafka's documentation, writes each format, and detects the format when reading", async () => {
  writeFileSync(pathOf('hello.txt'), 'hello world\n')
  const converters = {
    json: { 'value.converter.schemas.enable': 'false' },
    avro: { 'value.converter': 'io.confluent.connect.avro.AvroConverter' },
    protobuf: { 'value.converter': 'io.confluent.connect.protobuf.ProtobufConverter' },
    'json-schema': { 'value.converter': 'io.confluent.connect.json.JsonSchemaConverter' }
  }
  const topics = Object.keys(converters)
  for (const [topic, converter] of Object.entries(converters))
    await gregor.create(topic, { ...withTransforms, ...converter, topic })
  for (const topic of topics) {
    await valuesOf(topic, 1)
    await gregor.ok(`DELETE /connectors/${topic}`)
  }
  expect(await valuesOf('json', 1)).toEqual([{ line: 'hello world', data_source: 'test-file-source' }])
  expect((await http(`${urlOf(cluster, 1)}/subjects`)).json).toEqual([
    'avro-value',
    'json-schema-value',
    'protobuf-value'
  ])
  await gregor.create('all', {
    'connector.class': 'FileStreamSink',
    file: 'all.txt',
    topics: topics.join(),
    'value.converter': 'auto'
  })
  const fields = '{line=hello world,data_source=test-file-source}'
  expect((await linesOf('all.txt', 4)).sort()).toEqual([
    ...Array<string>(3).fill(`Struct${fields}`),
    fields.replace(',', ', ')
  ])
  await gregor.ok('DELETE /connectors/all')
})

type Api = (line: string, body?: unknown) => Promise<unknown>

/** Follows the procedure in docs/connectors/kafka-connect.md. */
async function move(name: string, from: Api, to: Api): Promise<void> {
  const path = `/connectors/${name}`
  const isStopped = (api: Api) => async () => {
    const status = (await api(`GET ${path}/status`).catch(() => undefined)) as
      | { connector: { state: string }; tasks: unknown[] }
      | undefined
    return (status?.connector.state === 'STOPPED' && status.tasks.length === 0) || undefined
  }
  await from(`PUT ${path}/stop`)
  await until(`${name} has stopped`, isStopped(from))
  const [config, offsets] = [await from(`GET ${path}/config`), await from(`GET ${path}/offsets`)]
  await to('POST /connectors', { name, config, initial_state: 'STOPPED' })
  await until(`the copy of ${name} is stopped`, isStopped(to))
  await to(`PATCH ${path}/offsets`, offsets)
  await from(`DELETE ${path}`)
  await to(`PUT ${path}/resume`)
}

test('moves a source and a sink to Kafka Connect and back without a gap or a duplicate', async () => {
  const worker = await starting!
  const ours: Api = (line, body) => gregor.ok(line, body)
  const theirs: Api = (line, body) =>
    until(`Kafka Connect accepts ${line}`, async () => {
      const reply = await worker.request(...(line.split(' ') as [string, string]), body)
      // Kafka Connect responds with 409 during a rebalance.
      if (reply.status === 409) return undefined
      if (reply.status >= 300) throw new Error(`${line}: ${JSON.stringify(reply)}`)
      return reply.body ?? {}
    })
  const written: string[] = []
  const write = (): void => {
    const lines = Array.from({ length: 500 }, (_, index) => `line ${written.length + index}`)
    written.push(...lines)
    appendFileSync(pathOf('in.txt'), `${lines.join('\n')}\n`)
  }
  write()
  await gregor.create('in', { 'connector.class': 'FileStreamSource', file: pathOf('in.txt'), topic: 'moving' })
  await gregor.create('out', { 'connector.class': 'FileStreamSink', file: pathOf('out.txt'), topics: 'moving' })
  await linesOf('out.txt', written.length)
  for (const [from, to] of [
    [ours, theirs],
    [theirs, ours]
  ] as const) {
    for (const name of ['in', 'out']) {
      write()
      await move(name, from, to)
    }
    write()
    expect(await linesOf('out.txt', written.length)).toEqual(written)
  }
})
