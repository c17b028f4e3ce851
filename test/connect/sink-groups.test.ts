// Changes the group of a sink with the tools for consumer groups. The tests run in order.
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { until } from '../sql/support/patience.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { ConnectClient } from './support/connect.ts'

const directory = mkdtempSync(join(tmpdir(), 'gregor-sink-groups-'))
let cluster: TestCluster
let connect: ConnectClient

const groupUrl = (): string => `${urlOf(cluster)}/admin/v1/groups/connect-export`
const rewind = () =>
  http(`${groupUrl()}/reset-offsets`, { json: { target: { kind: 'offset', offset: 1 }, execute: true } })
const deleteGroup = () => http(groupUrl(), { method: 'DELETE' })
const refusal = { status: 409, text: expect.stringContaining('gregor connectors offsets') }

const exported = (): string[] =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.jsonl?$/.test(name))
    .map((name) => join(directory, name))

const untilCommitted = () =>
  until('the offsets are committed', async () =>
    (await connect.send('GET /connectors/export/offsets')).text.includes('"kafka_offset":2')
  )

beforeAll(async () => {
  cluster = await startTestCluster({ brokers: 1, settings: { 'connect.file.roots': directory } })
  connect = new ConnectClient(cluster)
  await connect.createTopic('orders')
  for (const id of [0, 1]) await connect.write('orders', `{"id":${id}}`)
  const config = { topics: 'orders', directory, 'local.broker.id': '1', 'file.max.records': '1' }
  await connect.create('export', { 'connector.class': 'file-sink', ...config })
  await untilCommitted()
})
afterAll(async () => {
  await cluster?.dispose()
  rmSync(directory, { recursive: true })
})

test('the group of a running sink cannot be changed', async () => {
  expect(await rewind()).toMatchObject(refusal)
  expect(await deleteGroup()).toMatchObject(refusal)
})

test('an offset that is committed while the sink is paused overrides the position in its state', async () => {
  await connect.ok('PUT /connectors/export/pause')
  for (const path of exported()) rmSync(path)
  expect(await deleteGroup()).toMatchObject(refusal)
  expect(await rewind()).toMatchObject({ status: 200 })
  await connect.ok('PUT /connectors/export/resume')
  await untilCommitted()
  expect(exported().map((path) => readFileSync(path, 'utf8'))).toEqual(['{"id":1}\n'])
})

test('the group still belongs to the sink after its offsets were altered, until the sink is deleted', async () => {
  await connect.ok('PUT /connectors/export/stop')
  const offsets = [{ partition: { kafka_topic: 'orders', kafka_partition: 0 }, offset: { kafka_offset: 0 } }]
  await connect.ok('PATCH /connectors/export/offsets', { offsets })
  await until(
    'the broker knows the new state topic',
    async () => (await http(`${urlOf(cluster)}/admin/v1/topics/__job.export.connector`)).status === 200
  )
  expect(await deleteGroup()).toMatchObject(refusal)
  await connect.ok('DELETE /connectors/export')
  expect(await deleteGroup()).toMatchObject({ status: 200 })
})
