// Runs `gregor migrate --live`. An in-process cluster without an admin port plays the role of Kafka. The cut-over is
// tested in test/links/forward.test.ts. The tests run in order.
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals'
import { createCluster } from '@gregor/testing'
import { callOperation } from '../../support/clients/admin-api.ts'
import { startTestCluster, type TestCluster } from '../../support/brokers/cluster.ts'
import { kafkaClient, transactionTimeout, withAdmin } from '../../support/clients/kafka.ts'
import { readAll } from '../../support/clients/reader.ts'
import { run } from '../../support/run.ts'
import { repository } from '../../support/sources.ts'
import { until } from '../../support/until.ts'

const WAIT_MS = 60_000
jest.setTimeout(2 * WAIT_MS)

let kafka: Awaited<ReturnType<typeof createCluster>>
let target: TestCluster

beforeAll(async () => {
  const config = { 'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1 }
  kafka = await createCluster({ brokers: 1, config })
  target = await startTestCluster({ brokers: 1, settings: { 'offsets.topic.num.partitions': '1' } })
  await kafka.createTopic('orders', { partitions: 1 })
}, 90_000)
afterAll(() => Promise.all([kafka?.stop(), target?.dispose()]), 60_000)

const gregor = (...args: string[]) => run(join(repository, 'node_modules/.bin/gregor'), args, { timeoutMs: WAIT_MS })
const live = (...args: string[]) =>
  gregor('migrate', '--live', '--from', kafka.bootstrapServers, '-b', target.bootstrap, ...args)
const progress = async (...args: string[]) => JSON.parse((await live('--json', ...args)).stdout)
const links = async () => (await callOperation(target, 'link status')).json
const copiedOffsets = () =>
  withAdmin(kafkaClient(target.bootstrap), (admin) => admin.fetchOffsets({ groupId: 'billing' }))
const orders = (value: string) => ({ topic: 'orders', messages: [{ value }] })

test('refuses to copy a cluster to itself', async () => {
  for (const address of [kafka.bootstrapServers, target.bootstrap]) {
    const { code, stderr } = await live('--from', address, '-b', address)
    expect(code).not.toBe(0)
    expect(stderr).toContain("Gregor's address with --bootstrap")
  }
})

test.each([['--link'], ['--link', 'kafka'], ['--link-client', 'secure']])('%s needs --live', async (...flags) => {
  expect(await gregor('migrate', '--from', 'server.properties', ...flags)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(`${flags[0]} needs --live`)
  })
})

test('changes nothing if another tool has begun to copy a topic', async () => {
  await callOperation(target, 'topics create', { topic: 'orders', partitions: 1 })
  const producer = kafkaClient(target.bootstrap).producer()
  await producer.connect()
  await producer.send(orders('copied'))
  await producer.disconnect()

  expect(await live()).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/already has topics with these names: orders\. .*nothing was changed.*MirrorMaker/)
  })
  expect(await links()).toMatchObject({ links: [] })
  expect(await readAll(target.layout, 'orders', { partitions: 1 })).toMatchObject([{ value: 'copied' }])
  await callOperation(target, 'topics delete', { topic: 'orders' })
})

test("a dry run finds Kafka's address in server.properties, and creates no link", async () => {
  const file = join(target.layout.folder, 'kafka.properties')
  await writeFile(file, `listeners=PLAINTEXT://${kafka.bootstrapServers}\n`)
  expect(await progress('--from', file, '--dry-run')).toMatchObject({ link: 'kafka', topics: ['orders'] })
  expect(await progress('--link', 'old', '--dry-run')).toMatchObject({ link: 'old', stage: 'dry-run' })
  expect(await links()).toMatchObject({ links: [] })
})

test('the link has caught up only when the records and group offsets have been copied', async () => {
  const source = kafkaClient(kafka.bootstrapServers)
  const producer = source.producer({ transactionalId: 't', maxInFlightRequests: 1, transactionTimeout })
  await producer.connect()
  try {
    const transaction = await producer.transaction()
    await transaction.send(orders('first'))
    await withAdmin(source, (admin) =>
      admin.setOffsets({ groupId: 'billing', topic: 'orders', partitions: [{ partition: 0, offset: '1' }] })
    )
    expect(await progress()).toMatchObject({ link: 'kafka', stage: 'created', caughtUp: false })
    await until('the link has caught up', async () => (await progress()).caughtUp, WAIT_MS)
    // The open transaction does not delay the offsets.
    expect(await copiedOffsets()).toMatchObject([{ topic: 'orders', partitions: [{ offset: '1' }] }])
    await callOperation(target, 'link pause', { name: 'kafka' })
    expect(await progress('--link')).toMatchObject({ link: 'kafka', stage: 'copying', caughtUp: false })
    await callOperation(target, 'link resume', { name: 'kafka' })
    await transaction.commit()
  } finally {
    await producer.disconnect()
  }
  await until('the link has caught up', async () => (await progress()).caughtUp, WAIT_MS)
  const first = await until(
    'the commit is copied',
    async () => (await readAll(target.layout, 'orders', { partitions: 1 }))[0],
    WAIT_MS
  )
  expect(first).toMatchObject({ offset: 0, value: 'first' })
})
