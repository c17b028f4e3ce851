// Takes two clusters through a promotion, a reverse, a failover and a failback. The tests run in order, and each one
// continues from the state that the previous one left.
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { LinkStatus, Refusal } from '@gregor/admin/links'
import type { LinkResults } from '@gregor/link'
import { callOperation } from '../support/clients/admin-api.ts'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { fetchOffsets, kafkaClient, transactionTimeout, withAdmin } from '../support/clients/kafka.ts'
import { run } from '../support/run.ts'
import { repository } from '../support/sources.ts'
import { until } from '../support/until.ts'

const WAIT_MS = 120_000

let east: TestCluster
let west: TestCluster
beforeAll(async () => {
  const settings = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true'
  }
  await Promise.all([
    startTestCluster({ brokers: 1, settings }).then((cluster) => (east = cluster)),
    startTestCluster({ brokers: 3, settings }).then((cluster) => (west = cluster))
  ])
  await callOperation(east, 'topics create', { topic: 'orders', partitions: 2 })
  await callOperation(east, 'topics create', { topic: 'payments', partitions: 1 })
  const acl = { principal: 'User:*', operation: 'All', resource: 'topic', name: '*' }
  expect((await callOperation(east, 'acls add', { acls: [acl] })).text).toContain('"acls"')
})
afterAll(() => Promise.all([east?.dispose(), west?.dispose()]), 60_000)

const gregor = async (cluster: TestCluster, command: string) => {
  const args = [...command.split(' '), '-b', cluster.bootstrap]
  const result = await run(join(repository, 'node_modules/.bin/gregor'), args, { timeoutMs: 180_000 })
  if (process.env['SHOW'])
    process.stderr.write(`$ gregor ${command}\n${result.stdout}${result.stderr}[${result.code}]\n`)
  return result
}

/** Calls the admin API, which is faster than starting a command. The response is checked against the OpenAPI file. */
async function link<Kind extends keyof LinkResults>(cluster: TestCluster, kind: Kind, input: object = {}) {
  const { status, json, text } = await callOperation(cluster, `link ${kind}`, { name: 'dr', ...input })
  if (status !== 200) throw new Error(`${status} ${text}`)
  return json as LinkResults[Kind]
}

const statusOf = async (cluster: TestCluster): Promise<LinkStatus> => (await link(cluster, 'status')).links[0]!
const statesOf = async (cluster: TestCluster) => (await statusOf(cluster)).mirrors.map(({ state }) => state)

async function caughtUp(cluster: TestCluster): Promise<void> {
  const sinceMs = performance.now()
  let last: LinkStatus | undefined
  const isCaughtUp = async () => {
    const elapsedMs = performance.now() - sinceMs
    last = await statusOf(cluster)
    return last.lag === 0 && (last.recoveryPointSeconds ?? Infinity) * 1000 < elapsedMs
  }
  await until('the link has caught up', isCaughtUp, WAIT_MS).catch((cause: unknown) => {
    throw new Error(JSON.stringify(last), { cause })
  })
}

async function write(cluster: TestCluster, topic: string, ...values: string[]): Promise<void> {
  const producer = kafkaClient(cluster.bootstrap).producer({ createPartitioner: () => () => 0 })
  await producer.connect()
  try {
    await producer.send({ topic, messages: values.map((value) => ({ value })) })
  } finally {
    await producer.disconnect()
  }
}

const read = async (cluster: TestCluster, topic: string): Promise<string[]> =>
  (await gregor(cluster, `consume ${topic} --partition 0 --isolation read_committed`)).stdout
    .split('\n')
    .filter(Boolean)

const offsetOf = (cluster: TestCluster, groupId: string): Promise<string> =>
  withAdmin(kafkaClient(cluster.bootstrap), async (admin) => {
    const [orders] = await fetchOffsets(admin, groupId, ['orders'])
    return orders!.partitions.find(({ partition }) => partition === 0)!.offset
  })

const deniedTopics = async (cluster: TestCluster): Promise<boolean> =>
  /"deny":\s*true/.test((await callOperation(cluster, 'acls list')).text)

test('create refuses an unusable source, and stores nothing', async () => {
  const create = (input: object) => link(west, 'create', { bootstrap: [east.bootstrap], ...input })
  await expect(create({ bootstrap: west.bootstrap.split(',') })).rejects.toThrow(/409.*belongs to this cluster/)
  await expect(create({ bootstrap: ['east'] })).rejects.toThrow(/400.*expected host:port/)
  await expect(create({ client: 'east' })).rejects.toThrow(/409.*no client file named east.*Correct the settings/)
  await expect(create({ topics: ['ordres'] })).rejects.toThrow(/409.*do not exist at the source.*ordres/)
  await callOperation(west, 'topics create', { topic: 'payments' })
  const { code, stdout } = await gregor(west, `link create dr --source ${east.bootstrap} --json`)
  expect([code, (JSON.parse(stdout) as Refusal).problems.map((one) => one.code)]).toEqual([1, ['topic-exists']])
  await callOperation(west, 'topics delete', { topic: 'payments' })
  expect(await create({ dryRun: true, topics: ['*', 'logs.*'] })).toMatchObject({
    topics: ['orders', 'payments'],
    warnings: [{ code: 'no-matching-topic' }]
  })
  expect((await callOperation(west, 'link status')).json).toEqual({ links: [] })
})

test('while a link copies topics, it cannot be deleted or reversed, and no link can copy them back', async () => {
  await write(east, 'orders', 'a', 'b')
  expect((await gregor(west, `link create dr --source ${east.bootstrap} --groups billing`)).stdout).toContain(
    '2 topics (orders, payments)'
  )
  await caughtUp(west)
  await until('the link is healthy', async () => (await statusOf(west)).healthy)
  expect(await gregor(west, 'link status dr')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/orders +copying +2 +0 /)
  })
  expect((await gregor(west, 'topics describe orders')).stdout).toContain('read-only mirror of link dr')
  await expect(link(west, 'delete')).rejects.toThrow(/409.*still has read-only mirrors/)
  const bootstrap = west.bootstrap.split(',')
  await expect(link(east, 'reverse', { bootstrap })).rejects.toThrow(/409.*still read-only mirrors/)
  await expect(link(east, 'create', { bootstrap })).rejects.toThrow(/409.*mirrors of this cluster's topics/)
})

test('promote reports a producer that is still writing, and succeeds if it fences the source', async () => {
  const producer = kafkaClient(east.bootstrap).producer({ idempotent: true, createPartitioner: () => () => 1 })
  await producer.connect()
  let acknowledged = 0
  const writing = (async () => {
    for (; ; acknowledged++) await producer.send({ topic: 'orders', messages: [{ value: 'x' }] })
  })().catch((error: unknown) => error)
  await until('the producer writes', () => acknowledged > 0)
  const refused = await gregor(west, 'link promote dr')
  expect(refused).toMatchObject({ code: 1, stderr: expect.stringMatching(/writes to orders-1, from producer \d+/) })
  expect(await statesOf(west)).toEqual(['copying', 'copying'])

  const { partitions } = await link(west, 'promote', { fence: true })
  expect(await writing).toMatchObject({ type: 'TOPIC_AUTHORIZATION_FAILED' })
  await producer.disconnect()
  expect(partitions.map(({ offset }) => offset)).toEqual([2, acknowledged, 0])
  expect([await deniedTopics(east), await deniedTopics(west)]).toEqual([true, false])
  await write(west, 'orders', 'c')
})

test('reverse removes the fence, and copies what was written after the promotion', async () => {
  const first = { bootstrap: west.bootstrap.split(','), topics: ['orders'] }
  expect(await link(east, 'reverse', first)).toMatchObject({ topics: ['orders'], diverged: [], warnings: [] })
  // Reversing the remaining topics restores the link's original topic pattern, which also matches new topics.
  await callOperation(west, 'topics create', { topic: 'refunds' })
  await until('the new topic would be copied', async () =>
    (await link(east, 'reverse', { dryRun: true })).warnings.some(({ code }) => code === 'topics-added')
  )
  await callOperation(west, 'topics delete', { topic: 'refunds' })
  await until('the topic is gone', async () => (await link(east, 'reverse', { dryRun: true })).warnings.length === 0)
  expect(await link(east, 'reverse')).toMatchObject({
    topics: ['payments'],
    diverged: [],
    warnings: []
  })
  expect(await deniedTopics(east)).toBe(false)
  await caughtUp(east)
  await expect(write(east, 'orders', 'refused')).rejects.toMatchObject({ type: 'POLICY_VIOLATION' })
})

test('a failover undoes a partially copied transaction, and reverse saves the lost records', async () => {
  const producer = kafkaClient(west.bootstrap).producer({
    transactionalId: 'checkout',
    maxInFlightRequests: 1,
    transactionTimeout
  })
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'orders', messages: [{ partition: 0, value: 'torn' }] })
  await transaction.send({ topic: 'payments', messages: [{ value: 'paid' }] })
  await caughtUp(east)
  await link(east, 'pause', { topics: ['orders'] })
  await transaction.commit()
  await producer.disconnect()
  await write(west, 'orders', 'lost')
  await expect(link(east, 'promote')).rejects.toThrow(/409.*topics are paused: orders/)
  await until('the commit marker is copied', () =>
    withAdmin(
      kafkaClient(east.bootstrap),
      async (admin) => (await admin.fetchTopicOffsets('payments'))[0]!.offset === '2'
    )
  )

  expect(await gregor(east, 'link failover dr')).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/source still answers.*gregor link promote dr.*--yes/s)
  })
  expect((await gregor(east, 'link failover dr --dry-run --allow-torn')).stdout).toMatch(
    /aborted in orders-0, but COMMITTED in payments-0/
  )
  const removed = [{ topic: 'payments', partition: 0, offset: 1, records: 1, savedIn: 'payments.diverged' }]
  expect(await link(east, 'failover', { dryRun: true })).toMatchObject({ removed, unproven: [] })
  expect(await read(east, 'payments')).toEqual(['paid'])
  const { stdout } = await gregor(east, 'link failover dr --yes')
  expect(stdout).toMatch(/Recovery point: [\d.]+ m?s\. /)
  expect(stdout).toMatch(/payments +1 +payments\.diverged.*aborted in orders-0, payments-0\n/s)
  expect([await read(east, 'payments'), await read(east, 'payments.diverged')]).toEqual([[], ['paid']])
  await write(east, 'orders', 'd')

  await expect(link(east, 'reverse')).rejects.toThrow(/409.*was the last to take over these topics/)
  const reset = { topics: ['orders'], target: { kind: 'latest' }, execute: true }
  for (const group of ['billing', 'audit'])
    expect(await callOperation(west, 'groups reset-offsets', { group, ...reset })).toMatchObject({ status: 200 })
  expect((await gregor(west, 'link reverse dr')).stdout).toMatch(
    /orders +1 +orders\.diverged.*back to the start.*: billing\..*reset to the truncation point: audit\./s
  )
  expect([await offsetOf(west, 'billing'), await offsetOf(west, 'audit')]).toEqual(['0', '4'])
  await caughtUp(west)
  expect(await read(west, 'orders.diverged')).toContain('lost')
})

test('the next link manager rolls back an interrupted promotion, which can then be repeated', async () => {
  // The promotion waits for this transaction, so it cannot finish before the manager is killed.
  const producer = kafkaClient(east.bootstrap).producer({
    transactionalId: 'slow',
    maxInFlightRequests: 1,
    transactionTimeout
  })
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'payments', messages: [{ value: 'open' }] })
  const interrupted = link(west, 'promote', { fence: true }).catch(() => 'interrupted')
  await until('the fence is in place', () => deniedTopics(east))
  await killBroker(west, 1)
  west = { ...west, layout: { ...west.layout, brokers: west.layout.brokers.slice(1) } }
  expect(await interrupted).toBe('interrupted')
  await until('the fence is removed', async () => !(await deniedTopics(east)), WAIT_MS)
  expect(await statesOf(west)).toEqual(['copying', 'copying'])
  await transaction.abort()
  await producer.disconnect()

  expect((await gregor(west, 'link promote dr --wait 2m')).stdout).toContain('Promoted 2 topics')
  expect(await link(west, 'delete')).toMatchObject({ topics: ['orders', 'payments'], warnings: [] })
  expect(await read(west, 'orders')).toEqual(['a', 'b', 'c', 'd'])
})
