// Runs unmodified third-party serializers against Gregor's schema registry.
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import registryClient from '@kafkajs/confluent-schema-registry'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { urlOf } from '../support/clients/http.ts'
import { runOk } from '../support/run.ts'

const { SchemaRegistry, SchemaType } = registryClient
const name = 'Zürich'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster({ brokers: 1 })
}, 90_000)
afterAll(() => cluster?.dispose())

test('confluent-kafka for Python writes and reads records in every format, using topics that require schemas', async () => {
  const script = fileURLToPath(new URL('librdkafka/serializers.py', import.meta.url))
  const { stdout } = await runOk(
    process.env['GREGOR_PYTHON'] ?? 'python3',
    [script, cluster.bootstrap, urlOf(cluster)],
    { timeoutMs: 150_000 }
  )
  expect(JSON.parse(stdout)).toEqual({
    avro: name,
    header: name,
    json: name,
    protobuf: name,
    pipelined: ['INVALID_RECORD', 1, 2, 3, 4]
  })
})

test.each([
  [SchemaType.AVRO, '{"type":"record","name":"Stop","namespace":"rail","fields":[{"name":"name","type":"string"}]}'],
  [SchemaType.JSON, '{"type":"object","properties":{"name":{"type":"string"}}}'],
  [SchemaType.PROTOBUF, 'syntax = "proto3"; package rail; message Stop { string name = 1; }']
] as const)(
  'the kafkajs registry client registers %s twice, and a second client decodes the records',
  async (type, schema) => {
    const client = () => new SchemaRegistry({ host: urlOf(cluster) })
    const subject = `stops-${type}`
    const { id } = await client().register({ type, schema }, { subject })
    expect(await client().register({ type, schema }, { subject })).toEqual({ id })
    expect(await client().getRegistryIdBySchema(subject, { type, schema })).toBe(id)
    expect(await client().decode(await client().encode(id, { name }))).toMatchObject({ name })
  }
)
