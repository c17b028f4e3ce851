// Looks for a connector's secrets wherever a client can look, on a broker without an authorizer.
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { problemsIn, type Validation } from '@gregor/admin/connect'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { ShareFetchApi } from '@gregor/protocol/messages/share-fetch'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { admin } from '../sql/support/continuous.ts'
import { until } from '../sql/support/patience.ts'
import { trySql } from '../sql/support/sql.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { rawClient } from '../support/clients/raw-client.ts'
import { ConnectClient } from './support/connect.ts'

const [inPath, token, nextToken] = ['Zx81kQp0aLm3vB7n', 'first/t0ken+4711', 'second-t0ken-4712']
/** The response is shortened in the middle of its last secret. */
const receiver = createServer(({ url, headers }, response) => {
  const bare = headers.authorization!.replace('Bearer ', '')
  const echo = `${url} ${encodeURIComponent(bare)} ${btoa(headers.authorization!)} `
  response.writeHead(400).end(echo.padEnd(290, '.') + bare)
})
let cluster: TestCluster
let connect: ConnectClient
let hook: Record<string, string>

beforeAll(async () => {
  await once(receiver.listen(0, '127.0.0.1'), 'listening')
  hook = {
    'connector.class': 'webhook-sink',
    topics: 'orders',
    'webhook.url': `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/services/${inPath}`,
    'webhook.authorization': `Bearer ${token}`
  }
  const settings = { 'log.retention.check.interval.ms': '200', 'log.cleaner.backoff.ms': '200' }
  cluster = await startTestCluster({ brokers: 1, settings })
  connect = new ConnectClient(cluster)
  await connect.createTopic('orders')
  await connect.write('orders', 'first')
})
afterAll(async () => {
  await cluster?.dispose()
  receiver.close()
})

function isOnDisk(text: string): boolean {
  const entries = readdirSync(cluster.layout.brokers[0]!.dataFolder, { recursive: true, withFileTypes: true })
  return entries.some((entry) => {
    try {
      return entry.isFile() && readFileSync(join(entry.parentPath, entry.name)).includes(text)
    } catch {
      // Compaction has replaced the file, so its successor has not been searched.
      return true
    }
  })
}

async function problemsOf(config: Record<string, string>) {
  const line = 'PUT /connector-plugins/webhook-sink/config/validate?connect=false'
  return problemsIn(await connect.ok<Validation>(line, { ...hook, name: 'checked', ...config }))
}

test('the health check passes before and after the first connector is created', async () => {
  const healthy = { status: 'healthy', message: 'Worker has completed startup and is ready to handle requests.' }
  expect(await connect.ok('GET /health')).toEqual(healthy)
  await connect.create('hook', hook)
  expect(await connect.ok('GET /health')).toEqual(healthy)
})

test('no config, status, dead letter or log line shows a secret that the receiver repeats', async () => {
  const { gregor } = await connect.until('hook', (status) => status.gregor.details['deadLetters'] === 1)
  expect(gregor.details['lastBadRecord']).toContain('status 400 (******** ******** ******** ...')
  const shown = [
    await connect.untilRecords('dlq.connect-hook', 1),
    await connect.ok('GET /connectors?expand=info&expand=status'),
    await connect.ok('GET /connectors/hook/tasks'),
    await admin(cluster, 'GET /jobs'),
    (await http(`${urlOf(cluster)}/metrics`)).text,
    cluster.output
  ]
  expect(JSON.stringify(shown)).not.toMatch(/Zx81|first.{1,3}t0k/)
})

test('a Kafka client cannot fetch the job definitions', async () => {
  const client = await rawClient(cluster.layout.brokers[0]!.kafkaPort)
  const { topics } = await client.request(MetadataApi, 12, { topics: [{ name: '__jobs', topicId: ZERO_TOPIC_ID }] })
  const { topicId, isInternal } = topics[0]!
  expect(isInternal).toBe(true)
  const limits = { maxWaitMs: 0, minBytes: 0, maxBytes: 1 << 20 }
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20 }]
  const refused = [{ partitions: [{ errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED }] }]
  for (const [version, replicaId] of [
    [11, -1],
    [11, -2],
    [13, -1]
  ] as const) {
    const request = { ...limits, replicaId, topics: [{ topic: '__jobs', topicId, partitions }] }
    expect((await client.request(FetchApi, version, request)).responses).toMatchObject(refused)
  }
  const shared = await client.request(ShareFetchApi, 1, {
    ...limits,
    groupId: 'reader',
    memberId: 'AAAAAAAAAAAAAAAAAAAAAQ',
    shareSessionEpoch: 0,
    maxRecords: 10,
    batchSize: 10,
    topics: [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches: [] }] }],
    forgottenTopicsData: []
  })
  expect(shared.responses).toMatchObject(refused)
  client.close()
})

test.each([
  '/v1/topics/__jobs?from=earliest&follow=false',
  '/v1/tables/__jobs/job:hook',
  '/topics/__jobs/partitions/0/records?offset=0',
  '/console/api/topics/__jobs/records/0/1'
])('GET %s is refused with the reason', async (path) => {
  const { status, text } = await http(urlOf(cluster) + path, { headers: { 'x-gregor-console': '1' } })
  expect([status, text]).toEqual([403, expect.stringContaining('Only brokers can read the topic __jobs')])
})

test('neither SQL nor a sink can read the job definitions', async () => {
  const response = JSON.stringify(await trySql(cluster, 'SELECT * FROM "__jobs"'))
  expect(response).toContain('Only brokers can read the topic __jobs')
  expect((await problemsOf({ topics: '__jobs' })).errors).toEqual([expect.stringContaining('Only brokers can read')])
})

test('a missing topic gets a warning, but does not prevent the creation of a sink', async () => {
  const warning = expect.stringContaining('Topic ordrs does not exist. Did you mean orders?')
  expect(await problemsOf({ topics: 'ordrs' })).toEqual({ errors: [], warnings: [warning] })
  const body = {
    name: 'early',
    config: { ...hook, topics: 'ordrs', 'webhook.authorization': '' },
    initial_state: 'STOPPED'
  }
  expect(await connect.ok('POST /connectors', body)).toMatchObject({ gregor: { warnings: [warning] } })
  await connect.ok('DELETE /connectors/early')
})

test('a changed secret, and those of a deleted connector, leave the disk', async () => {
  expect(isOnDisk(token)).toBe(true)
  await admin(cluster, 'PATCH /topics/__jobs', { json: { config: { 'max.compaction.lag.ms': '100' } } })
  await connect.ok('PATCH /connectors/hook/config', { 'webhook.authorization': `Bearer ${nextToken}` })
  await until('the first token is gone', async () => !isOnDisk(token))
  expect(isOnDisk(nextToken)).toBe(true)
  await connect.ok('DELETE /connectors/hook')
  await until('all secrets are gone', async () => !isOnDisk(nextToken) && !isOnDisk(inPath))
})
