// The tests of this file run in order, and share the clusters.
import { readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { LinkResults } from '@gregor/link'
import { BATCH, batchesOf, computeCrc } from '@gregor/protocol'
import kafkajs, { type Admin, type Producer } from 'kafkajs'
import { startTestCluster, stopBroker, type TestCluster } from '../support/brokers/cluster.ts'
import { callOperation } from '../support/clients/admin-api.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { ADMIN_TIMEOUT_MS as timeout, kafkaClient, transactionTimeout } from '../support/clients/kafka.ts'
import { run } from '../support/run.ts'
import { repository } from '../support/sources.ts'
import { until } from '../support/until.ts'

const settings = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1'
}
let east: TestCluster
let west: TestCluster
let source: Admin
let standby: Admin
let producer: Producer

const gregor = (command: string) =>
  run(join(repository, 'node_modules/.bin/gregor'), [...command.split(' '), '--bootstrap', west.bootstrap])

async function verify(topics = ''): Promise<LinkResults['verify']> {
  const { code, stdout } = await gregor(`link verify dr --json ${topics}`.trim())
  const result = JSON.parse(stdout) as LinkResults['verify']
  expect(code).toBe(result.ready ? 0 : 1)
  return result
}

const codesOf = (found: readonly { readonly code: string }[]): string[] => found.map(({ code }) => code).sort()
const status = async () => ((await callOperation(west, 'link status')).json as LinkResults['status']).links[0]!
const send = (topic: string, ...values: string[]) =>
  producer.send({ topic, messages: values.map((value) => ({ key: value.split('=')[0]!, value, partition: 0 })) })
const commit = (admin: Admin, offset: number) =>
  admin.setOffsets({ groupId: 'billing', topic: 'orders', partitions: [{ partition: 0, offset: String(offset) }] })
const register = (subject: string) =>
  http(`${urlOf(east)}/subjects/${subject}/versions`, { json: { schema: '"string"' } })
const aclOf = (principal: string, permissionType: kafkajs.AclPermissionTypes) => ({
  resourceType: kafkajs.AclResourceTypes.TOPIC,
  resourceName: 'orders',
  resourcePatternType: kafkajs.ResourcePatternTypes.LITERAL,
  principal,
  host: '*',
  operation: kafkajs.AclOperationTypes.READ,
  permissionType
})
const denial = aclOf('User:alice', kafkajs.AclPermissionTypes.DENY)

/** Returns the path and the contents of the log file that has the text. */
async function findInLogs({ layout }: TestCluster, text: string) {
  const { dataFolder } = layout.brokers[0]!
  for (const name of await readdir(dataFolder, { recursive: true })) {
    const path = join(dataFolder, name)
    const bytes = name.endsWith('.log') ? await readFile(path).catch(() => undefined) : undefined
    if (bytes?.includes(text) === true) return { path, bytes }
  }
  return undefined
}

beforeAll(async () => {
  await Promise.all([
    startTestCluster({ brokers: 1, settings: { ...settings, 'log.cleaner.backoff.ms': '200' } }).then(
      (c) => (east = c)
    ),
    startTestCluster({ brokers: 1, settings: { ...settings, 'log.cleaner.enable': 'false' } }).then((c) => (west = c))
  ])
  source = kafkaClient(east.bootstrap).admin()
  standby = kafkaClient(west.bootstrap).admin()
  producer = kafkaClient(east.bootstrap).producer()
  await Promise.all([source.connect(), standby.connect(), producer.connect()])
  const compacted = { 'cleanup.policy': 'compact', 'segment.ms': '100', 'min.cleanable.dirty.ratio': '0.01' }
  const configEntries = Object.entries(compacted).map(([name, value]) => ({ name, value }))
  const topics = [{ topic: 'orders', numPartitions: 2 }, { topic: 'large' }, { topic: 'prices', configEntries }]
  await source.createTopics({ topics, timeout })
  await send('orders', 'first')
  await send('orders', 'needle')
  await send('prices', 'tea=outdated', 'milk=1')
  for (let index = 0; index < 14; index++) await send('large', 'x'.repeat(25_000))
  await Promise.all([commit(source, 1), register('early')])
  expect(await gregor(`link create dr --source ${east.bootstrap} --schemas ${urlOf(east)}`)).toMatchObject({ code: 0 })
}, 120_000)

afterAll(async () => {
  await Promise.all([source?.disconnect(), standby?.disconnect(), producer?.disconnect()])
  await Promise.all([east?.dispose(), west?.dispose()])
}, 60_000)

test('says yes while clients write and commit, although only the source has compacted', async () => {
  await until('the link has caught up', async () => (await status()).lag === 0)
  await until('the source has compacted', async () => {
    await send('prices', 'tea=2')
    return (await findInLogs(east, 'outdated')) === undefined
  })
  const stop = new AbortController()
  const writing = (async () => {
    for (let offset = 2; !stop.signal.aborted; await pause(20))
      await Promise.all([send('orders', 'more'), send('prices', 'tea=3'), commit(source, offset++)])
  })()
  const result = await verify().finally(() => stop.abort())
  await writing
  expect(result).toMatchObject({ obstacles: [], differences: [], unchecked: [], ready: true, partitions: 4 })
  expect(result.compared).toEqual(expect.arrayContaining(['records', 'topic configs', 'acls', 'schemas', 'offsets']))
  expect(await findInLogs(west, 'outdated')).toBeDefined()
}, 120_000)

test('keeps to a rate over several calls, and lets other commands run', async () => {
  const startMs = performance.now()
  const step = async (continuation?: string | null) =>
    (await callOperation(west, 'link verify', { name: 'dr', topics: ['large'], bytesPerSecond: 100_000, continuation }))
      .json as LinkResults['verify']
  let result = await step()
  expect(result).toMatchObject({ ready: false, continuation: expect.any(String) })
  expect(await gregor('link acknowledge dr')).toMatchObject({ code: 0 })
  while (result.continuation !== null) result = await step(result.continuation)
  expect([result.ready, Math.floor(result.sourceBytes / 10_000)]).toEqual([true, 70])
  expect(performance.now() - startMs).toBeGreaterThan(7000)
  expect((await gregor('link verify nope')).stderr).toContain('no link nope')
}, 60_000)

test('shows what a paused link has not copied', async () => {
  await gregor('link pause dr')
  const configEntries = [{ name: 'retention.ms', value: '999999999' }]
  const resources = [{ type: kafkajs.ConfigResourceTypes.TOPIC, name: 'orders', configEntries }]
  await source.alterConfigs({ validateOnly: false, resources })
  await source.createAcls({ acl: [aclOf('User:bob', kafkajs.AclPermissionTypes.DENY)] })
  await Promise.all([commit(source, 0), register('late')])
  const { obstacles, differences } = await verify()
  expect(codesOf(obstacles)).toEqual(['paused'])
  expect(codesOf(differences)).toEqual(['acls-differ', 'configs-differ', 'offsets-differ', 'schemas-differ'])
  await gregor('link resume dr')
  expect(await verify()).toMatchObject({ obstacles: [], differences: [], unchecked: [] })
}, 120_000)

test('shows changes that were made by hand in this cluster, and a transaction that stays open', async () => {
  await standby.createAcls({ acl: [denial] })
  await commit(standby, 2)
  expect(codesOf((await verify()).differences)).toEqual(['acls-differ', 'group-offsets-differ'])
  await standby.deleteAcls({ filters: [denial] })
  await standby.deleteGroups(['billing'])
  expect(await gregor('topics alter orders -c unclean.leader.election.enable=true')).toMatchObject({ code: 0 })
  expect(codesOf((await verify('orders')).differences)).toEqual(['config-not-copied'])
  expect(await gregor('topics alter orders -c unclean.leader.election.enable=false')).toMatchObject({ code: 0 })
  const writer = kafkaClient(east.bootstrap).producer({ transactionalId: 'slow', idempotent: true, transactionTimeout })
  await writer.connect()
  const transaction = await writer.transaction()
  await transaction.send({ topic: 'large', messages: [{ value: 'open' }] })
  const obstacles = [{ code: 'open-transaction', message: expect.stringContaining('large-0') }]
  expect(await verify('large')).toMatchObject({ obstacles, differences: [] })
  await transaction.abort()
  await writer.disconnect()
}, 120_000)

test('finds a changed record, which stops a promotion until a verification is clean', async () => {
  // A running broker would serve the record from its memory.
  await stopBroker(west, 1)
  const { path, bytes } = (await findInLogs(west, 'needle'))!
  const damaged = Buffer.from(bytes)
  damaged.write('noodle', bytes.indexOf('needle'))
  // The broker itself would notice a wrong CRC, and take the replica offline.
  for (const { position } of batchesOf(damaged))
    damaged.writeUInt32BE(computeCrc(damaged, position), position + BATCH.CRC)
  await writeFile(path, damaged)
  await west.start(1)
  await west.ready(60_000)
  expect((await verify('orders')).records).toMatchObject([{ topic: 'orders', partition: 0, offset: 1 }])
  const refused = await gregor('link promote dr')
  expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining('promote dr --accept records-differ') })
  expect(await gregor('link promote dr large --dry-run')).toMatchObject({ code: 0 })
  await standby.deleteTopics({ topics: ['orders'], timeout })
  await until('the topic is copied again', async () => {
    const { mirrors, lag } = await status()
    return mirrors.length === 3 && lag === 0
  })
  expect(codesOf((await status()).differences)).toEqual(['records-differ'])
  expect(await verify('orders')).toMatchObject({ records: [], differences: [], ready: true })
  expect((await status()).differences).toEqual([])
}, 120_000)

test('a broker that has never reached the source still knows what differed', async () => {
  await standby.createAcls({ acl: [{ ...denial, principal: 'User:carol' }] })
  await until(
    'the difference is stored',
    async () => (await findInLogs(west, 'deny read for User:carol')) !== undefined
  )
  await Promise.all([source.disconnect(), producer.disconnect(), standby.disconnect()])
  await east.stop(15_000)
  await stopBroker(west, 1)
  await west.start(1)
  await west.ready(60_000)
  const result = await verify()
  expect([result.compared, codesOf(result.unchecked)]).toEqual([[], ['not-compared']])
  expect((await gregor('link failover dr')).stdout).toContain('difference (acls-differ)')
}, 120_000)
