import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { replicationSettings } from '../../packages/apps/server/src/dev/layout.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { urlOf } from '../support/clients/http.ts'
import { freePorts } from '../support/brokers/ports.ts'
import { ConnectClient } from './support/connect.ts'

let directory: string
let cluster: TestCluster

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-allowed-'))
  await mkdir(join(directory, 'root'))
  let controller = ''
  const settings = { 'connect.allowed.hosts': 'hooks.example.com', 'connect.file.roots': join(directory, 'root') }
  // Node 2 is only a controller.
  cluster = await startTestCluster({
    brokers: 2,
    prepare: async ({ host, brokers }) => {
      controller = `${host}:${brokers[1]!.rpcPort}`
      return {}
    },
    settings: ({ id }) => ({
      ...settings,
      ...replicationSettings(1),
      'controller.quorum.voters': `2@${controller}`,
      ...(id === 1
        ? { 'process.roles': 'broker' }
        : { 'process.roles': 'controller', listeners: `CONTROLLER://${controller}`, 'advertised.listeners': '' })
    })
  })
})
afterAll(async () => {
  await cluster.dispose()
  await rm(directory, { recursive: true })
})

async function put(config: Record<string, string>): Promise<unknown[]> {
  const { status, text } = await new ConnectClient(cluster).send('PUT /connectors/probe/config', config)
  return [status, text]
}

test('connect.allowed.hosts: a host that is not listed is refused', async () => {
  const url = new URL(urlOf(cluster))
  url.port = String((await freePorts(1))[0])
  expect(await put({ 'connector.class': 'webhook-sink', topics: 'orders', 'webhook.url': url.href })).toEqual([
    400,
    expect.stringContaining('is not in connect.allowed.hosts')
  ])
})

test('the admin port of a controller-only node is refused', async () => {
  expect(await put({ 'connector.class': 'webhook-sink', topics: 'orders', 'webhook.url': urlOf(cluster, 2) })).toEqual([
    400,
    expect.stringContaining('is a port of this cluster')
  ])
})

test('connect.file.roots: only files inside a root can be read', async () => {
  for (const file of ['outside.txt', 'root/inside.txt']) await writeFile(join(directory, file), 'line\n')
  const source = { 'connector.class': 'FileStreamSource', topic: 'lines' }
  expect(await put({ ...source, file: '../outside.txt' })).toEqual([
    400,
    expect.stringContaining('is outside connect.file.roots')
  ])
  expect((await put({ ...source, file: 'inside.txt' }))[0]).toBe(201)
  expect(await new ConnectClient(cluster).untilRecords('lines', 1)).toHaveLength(1)
})
