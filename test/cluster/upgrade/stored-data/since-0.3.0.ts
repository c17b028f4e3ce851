// Stores and checks the formats that 0.3.0 added: links, jobs and their state, streams groups, and the feature levels
// that come with them.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { ApiVersionsApi } from '@gregor/protocol/messages/api-versions'
import { StreamsGroupDescribeApi } from '@gregor/protocol/messages/streams-group-describe'
import type { LocalBrokerLayout } from '@gregor/server'
import { expect } from '@jest/globals'
import { authorizer } from '../../../../packages/broker/kafka-api/test/support/acls.ts'
import { ConnectClient } from '../../../connect/support/connect.ts'
import { admin, caughtUp, eventualRows, sorted } from '../../../sql/support/continuous.ts'
import { sql } from '../../../sql/support/sql.ts'
import { startTestCluster, type TestCluster } from '../../../support/brokers/cluster.ts'
import { rawClient } from '../../../support/clients/raw-client.ts'
import { topologyOf } from '../../../support/java/streams.ts'
import { StreamsTranscript } from '../../../support/java/streams-requests.ts'
import { until } from '../../../support/until.ts'

/** The connectors' directory is outside the log dir, so it is not part of the archive. */
const filesOf = ({ dataFolder }: LocalBrokerLayout): string => join(dirname(dataFolder), 'files')

export function settings(broker: LocalBrokerLayout): Record<string, string> {
  mkdirSync(filesOf(broker), { recursive: true })
  return { 'authorizer.class.name': authorizer, 'super.users': 'User:ANONYMOUS', 'connect.file.roots': filesOf(broker) }
}

const rangeAcl = { principal: 'User:alice', operation: 'Read', resource: 'topic', name: 'plain', host: '10.0.0.0/8' }
const totals = 'SELECT shop, n FROM totals'
const asText = { 'value.converter': 'string' }
const valuesOf = async (client: ConnectClient, topic: string, count: number): Promise<unknown[]> =>
  (await client.untilRecords(topic, count)).map(({ value }) => value)

export async function store(cluster: TestCluster, command: string): Promise<void> {
  await storeLink(cluster, command)
  await storeJobs(cluster)
  await admin(cluster, 'POST /acls', { json: { acls: [rangeAcl] } })
  await admin(cluster, 'PATCH /configs/group/workers', { json: { set: { 'share.delivery.count.limit': '1' } } })
  const client = await rawClient(cluster.layout.brokers[0]!.kafkaPort)
  const streams = new StreamsTranscript(client, {
    groupId: 'streams',
    topology: topologyOf({ sourceTopics: ['plain'] })
  })
  const thread = await streams.join('thread')
  await until('the thread has its tasks', () => streams.beat(thread).then(() => thread.active.length === 2))
  await streams.beat(thread)
  client.close()
}

async function storeLink(cluster: TestCluster, command: string): Promise<void> {
  const source = await startTestCluster({ brokers: 1, commandOf: () => command })
  try {
    const client = new ConnectClient(source)
    await client.createTopic('mirrored')
    await client.write('mirrored', 'copied')
    await admin(cluster, 'POST /links', { json: { name: 'dr', bootstrap: [source.bootstrap], topics: ['mirrored'] } })
    await new ConnectClient(cluster).untilRecords('mirrored', 1)
    // A running link would connect to the source's port on whichever machine opens the archive.
    await admin(cluster, 'POST /links/dr/pause')
  } finally {
    await source.dispose()
  }
}

async function storeJobs(cluster: TestCluster): Promise<void> {
  const client = new ConnectClient(cluster)
  await client.createTopic('sales')
  for (const shop of ['a', 'a', 'b']) await client.write('sales', JSON.stringify({ shop }))
  await sql(cluster, 'CREATE MATERIALIZED VIEW totals AS SELECT shop, count(*) AS n FROM sales GROUP BY shop')
  await caughtUp(cluster, 'totals')
  writeFileSync(join(filesOf(cluster.layout.brokers[0]!), 'in.txt'), 'one\ntwo\n')
  await client.create('source', { 'connector.class': 'FileStreamSource', file: 'in.txt', ...asText, topic: 'lines' })
  await client.untilRecords('lines', 2)
  await client.ok('PUT /connectors/source/stop')
  await client.until('source', 'STOPPED')
  await client.create('sink', { 'connector.class': 'FileStreamSink', file: 'out.txt', ...asText, topics: 'lines' })
  await client.until('sink', ({ gregor }) => gregor.lag === 0)
}

export async function check(cluster: TestCluster): Promise<void> {
  const client = await rawClient(cluster.layout.brokers[0]!.kafkaPort)
  const software = { clientSoftwareName: 'test', clientSoftwareVersion: '1' }
  const { finalizedFeatures } = await client.request(ApiVersionsApi, 4, software)
  const { groups } = await client.request(StreamsGroupDescribeApi, 1, {
    groupIds: ['streams'],
    includeAuthorizedOperations: false,
    includeTopologyDescription: false
  })
  client.close()
  expect(
    Object.fromEntries(finalizedFeatures.map(({ name, maxVersionLevel }) => [name, maxVersionLevel]))
  ).toMatchObject({
    'gregor.version': 6,
    'gregor.acl.version': 1,
    'gregor.coordinator.version': 1,
    'gregor.share.version': 1,
    'streams.version': 1
  })
  const assignment = { activeTasks: [{ subtopologyId: '0', partitions: [0, 1] }] }
  expect(groups).toMatchObject([{ errorCode: 0, members: [{ memberId: 'thread', assignment }] }])
  expect(await admin(cluster, 'GET /acls')).toMatchObject({ acls: [rangeAcl] })
  expect(await admin(cluster, 'GET /configs/group/workers')).toMatchObject({
    configs: expect.arrayContaining([expect.objectContaining({ name: 'share.delivery.count.limit', value: '1' })])
  })
  await checkLink(cluster)
  await checkJobs(cluster)
}

async function checkLink(cluster: TestCluster): Promise<void> {
  const client = new ConnectClient(cluster)
  expect(await admin(cluster, 'GET /links')).toMatchObject({
    links: [{ name: 'dr', mirrors: [{ topic: 'mirrored', state: 'paused' }] }]
  })
  await expect(client.write('mirrored', 'rejected')).rejects.toThrow('mirror')
  await admin(cluster, 'POST /links/dr/failover')
  await client.write('mirrored', 'own')
  expect(await valuesOf(client, 'mirrored', 2)).toEqual(['copied', 'own'])
}

/** Each job continues from its stored state, so it neither repeats nor forgets anything. */
async function checkJobs(cluster: TestCluster): Promise<void> {
  const client = new ConnectClient(cluster)
  await client.write('sales', JSON.stringify({ shop: 'a' }))
  const rows = [
    ['a', 3],
    ['b', 1]
  ]
  expect(await eventualRows(cluster, totals, rows)).toEqual(sorted(rows))
  await client.until('source', 'STOPPED')
  expect(await client.ok('GET /connectors/source/offsets')).toMatchObject({ offsets: [{ offset: { position: 8 } }] })
  const output = join(filesOf(cluster.layout.brokers[0]!), 'out.txt')
  await client.write('lines', 'three')
  const written = await until('the sink has written', () => existsSync(output) && readFileSync(output, 'utf8'))
  expect(written).toBe('three\n')
}
