import { mkdtempSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { until } from '../sql/support/patience.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { ConnectClient } from './support/connect.ts'
import { type FileServer, startFileServer } from './support/file-servers.ts'

let cluster: TestCluster
let server: FileServer
beforeAll(async () => {
  ;[cluster, server] = await Promise.all([startTestCluster({ brokers: 1 }), startFileServer('sftp')])
})
afterAll(() => Promise.all([cluster.dispose(), server.stop()]))

test('a broker reads CSV over SFTP, stops at a bad row, and resumes at that row once dead letters are enabled', async () => {
  const connect = new ConnectClient(cluster)
  const config = {
    ...server.config,
    'connector.class': 'file-source',
    topic: 'orders',
    format: 'csv',
    'key.field': 'id',
    'csv.column.types': 'amount:decimal(2)',
    'poll.interval.ms': '50',
    'file.quiet.ms': '50'
  }
  const unconfirmed = await connect.send('POST /connectors', {
    name: 'orders',
    config: { ...config, 'sftp.host.key.fingerprint': '' }
  })
  expect([unconfirmed.status, unconfirmed.text]).toEqual([
    400,
    expect.stringContaining(server.config['sftp.host.key.fingerprint']!)
  ])

  writeFileSync(join(server.directory, 'may.csv'), '\ufeffid;amount\r\n01;1.234,50\r\n02;n/a\r\n03;2\r\n')
  await connect.create('orders', config)
  await connect.until('orders', (status) => JSON.stringify(status).includes('may.csv: line 3'))
  await connect.ok('PUT /connectors/orders/config', {
    ...config,
    'errors.tolerance': 'all',
    'errors.deadletterqueue.topic.name': 'bad'
  })
  await until('the file is moved', () => !readdirSync(server.directory).includes('may.csv'))
  expect(await connect.untilRecords('orders', 2)).toMatchObject([
    { key: '01', value: { id: '01', amount: 1234.5 } },
    { key: '03', value: { id: '03', amount: 2 } }
  ])
  expect(await connect.untilRecords('bad', 1)).toMatchObject([{ value: '02;n/a\r\n' }])
})

test('a mistyped mask stops the task before the value is written, and the status shows a name that never matches', async () => {
  const connect = new ConnectClient(cluster)
  const directory = mkdtempSync(join(server.directory, 'users-'))
  const config = (fields: string) => ({
    ...server.config,
    'connector.class': 'file-source',
    directory,
    topic: 'users',
    format: 'csv',
    'poll.interval.ms': '50',
    transforms: 'hide',
    'transforms.hide.type': 'MaskField$Value',
    'transforms.hide.fields': fields
  })
  writeFileSync(join(directory, 'a.csv'), 'id,Email\n1,ada@example.com\n')
  await connect.create('users', config('email'))
  await connect.until('users', (status) => JSON.stringify(status).includes('no field email, but it has Email'))
  await connect.ok('PUT /connectors/users/config', config('Email,phone'))
  await connect.until('users', (status) => JSON.stringify(status).includes('"unmatchedFields":"phone"'))
  expect(await connect.untilRecords('users', 1)).toMatchObject([{ value: { id: '1', Email: '' } }])
})
