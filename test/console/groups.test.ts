import { join } from 'node:path'
import { ErrorCode } from '@gregor/protocol'
import { ConsumerGroupHeartbeatApi } from '@gregor/protocol/messages/consumer-group-heartbeat'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { Curl } from '../cluster/rest/client.ts'
import { callOperation } from '../support/clients/admin-api.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { kafkaClient } from '../support/clients/kafka.ts'
import { Queues } from '../support/clients/queues.ts'
import { runOk } from '../support/run.ts'
import { repository } from '../support/sources.ts'
import { until } from '../support/until.ts'
import { consoleUrl, goTo, useBrowser } from './support/browser.ts'
import { checkPage } from './support/check-page.ts'
import { button, cellsOf, chooseNext, enter, follow, press, sees } from './support/find.ts'
import { hostileName, hostileNameShown, Orders } from './support/orders.ts'

const bin = join(repository, 'node_modules/.bin/gregor')
const browser = useBrowser()
let cluster: TestCluster
let orders: Orders

beforeAll(async () => {
  cluster = await startTestCluster({
    brokers: 1,
    settings: {
      'offsets.topic.num.partitions': '1',
      'share.coordinator.state.topic.num.partitions': '1',
      'group.share.max.record.lock.duration.ms': '600000',
      'group.initial.rebalance.delay.ms': '0',
      'group.consumer.session.timeout.ms': '600000',
      'group.consumer.max.session.timeout.ms': '600000'
    }
  })
  orders = await Orders.create(cluster)
  await orders.commit('billing', [4, 8])
  await orders.commit(hostileName, [10, 10])
})
afterAll(() => cluster.dispose())

test('the page of a consumer-protocol group shows its lag, its members and the reason why the last member left', async () => {
  await orders.commit('shipping', [1, 9])
  const coordinator = await orders.coordinator('shipping')
  const member = { groupId: 'shipping', memberId: 'Nn1c0W3dQ0aT7eTqfQx5Zg' }
  const joining = {
    ...member,
    memberEpoch: 0,
    rebalanceTimeoutMs: 600_000,
    subscribedTopicNames: ['orders'],
    topicPartitions: []
  }
  expect(await coordinator.request(ConsumerGroupHeartbeatApi, 1, joining)).toMatchObject({ errorCode: ErrorCode.NONE })

  const page = await browser.open(consoleUrl(cluster, '/groups'))
  expect(await cellsOf(page, 'orders')).toEqual([
    'shipping',
    'Stable',
    'consumer',
    'orders',
    '10',
    expect.stringMatching(/^9 h/)
  ])
  await checkPage(page, 'groups')
  await enter(page, 'Find a group or topic', 'SHIP')
  await sees(page, '1 of 3 groups')
  await follow(page, 'shipping')
  expect(await cellsOf(page, 'orders-1')).toEqual([
    'orders-1',
    'raw 127.0.0.1',
    '9',
    '10',
    '1',
    expect.stringMatching(/^1 h/),
    'Move'
  ])
  await checkPage(page, 'group')
  await follow(page, 'Members')
  expect((await cellsOf(page, member.memberId)).slice(1)).toEqual([
    '127.0.0.1',
    'orders 0, 1',
    '10',
    expect.stringMatching(/ago|now/)
  ])
  await checkPage(page, 'group-members')

  await coordinator.request(ConsumerGroupHeartbeatApi, 1, { ...member, memberEpoch: -1 })
  await follow(page, 'History')
  await page.reload()
  await sees(page, 'The last member left')
  await sees(page, 'Was assigned orders-0 at 1, orders-1 at 9')
  await checkPage(page, 'group-history')
})

test('an offset reset can be previewed and undone, but is rejected if the offsets have changed since the preview', async () => {
  const page = await browser.open(consoleUrl(cluster, '/groups/billing'))
  const dialog = page.getByRole('dialog')
  await press(page, 'Move offsets')
  await sees(dialog, 'The group reads 12 records again.')
  await chooseNext(dialog)
  await chooseNext(dialog)
  await enter(dialog, 'First record at or after', new Date(orders.timeOf(6)).toISOString().slice(0, 19))
  await sees(dialog, 'The group reads 2 records again and skips 2 records.')
  await sees(dialog, '{"order":6,"note":"<b>rush</b>"}')
  await checkPage(page, 'group-move')

  await orders.commit('billing', [5])
  await press(dialog, 'Move offsets')
  await sees(dialog, 'the offset in orders-0 was 4 and is now 5')
  expect(await orders.offsets('billing')).toEqual([5, 8])
  await sees(dialog, 'and skips 1 record.')
  await press(dialog, 'Move offsets')
  await sees(page, 'Group billing reads')
  expect(await orders.offsets('billing')).toEqual([6, 6])

  await press(page, 'Restore')
  await sees(page, 'The change was undone.')
  expect(await orders.offsets('billing')).toEqual([5, 8])
  await follow(page, 'Undo')
  expect(await cellsOf(page, 'Before an offset change')).toContain('User:ANONYMOUS')
})

test('a reset of all topics includes the partitions without a commit, and reads times as the other pages do', async () => {
  await orders.commit('audit', [3])
  const { json } = await callOperation(cluster, 'groups reset-offsets', { group: 'audit', target: { kind: 'latest' } })
  expect(json).toMatchObject({
    partitions: [
      { from: 3, to: 10 },
      { from: null, to: 10 }
    ]
  })

  const page = await browser.open(consoleUrl(cluster, '/groups/audit'))
  const dialog = page.getByRole('dialog')
  await press(page, 'Move offsets')
  await dialog.getByRole('radio', { name: 'Time' }).check()
  await enter(dialog, 'First record at or after', '2026-02-30 10:00')
  await sees(dialog, 'This is not a valid time.')
  await checkPage(page, 'group-move-invalid-time')
  await enter(dialog, 'First record at or after', '4h 30min ago')
  await sees(dialog, 'The group skips 3 records and gets 1 offset.')
  await press(dialog, 'Move offsets')
  await sees(page, 'Group audit skips')
  expect(await orders.offsets('audit')).toEqual([6, 6])
})

test('resets one partition of a classic group as soon as the consumer has stopped', async () => {
  await orders.commit('search', [10, 10])
  const consumer = kafkaClient(cluster.bootstrap).consumer({ groupId: 'search', maxWaitTimeInMs: 100 })
  const page = await browser.open(consoleUrl(cluster, '/groups'))
  const dialog = page.getByRole('dialog')
  try {
    await consumer.subscribe({ topic: 'orders' })
    await consumer.run({ eachMessage: () => Promise.resolve() })
    await follow(page, 'search')
    await press(page, 'Move orders-1')
    await sees(dialog, 'Stop its consumers first.')
    await sees(dialog, 'The group reads 10 records again.')
    expect(await button(dialog, 'Move offsets').isDisabled()).toBe(true)
  } finally {
    await consumer.disconnect()
  }
  await sees(dialog, 'gregor groups reset-offsets --topic orders:1 --to-earliest --execute search')
  await press(dialog, 'Move offsets')
  await sees(page, 'Group search reads')
  expect(await orders.offsets('search')).toEqual([10, 0])
})

test('a group with HTML markup in its name can be deleted and then restored in a later session', async () => {
  const page = await browser.open(consoleUrl(cluster, '/groups'))
  const dialog = page.getByRole('dialog')
  await follow(page, hostileNameShown)
  await press(page, 'Delete group')
  await checkPage(page, 'group-delete')
  await press(dialog, hostileNameShown)
  await sees(page, 'Deleted groups')
  expect(await orders.offsets(hostileName)).toEqual([-1, -1])

  await page.reload()
  await press(page, 'Restore')
  await sees(dialog, 'The group gets 2 offsets.')
  await checkPage(page, 'group-put-back')
  await press(dialog, 'Restore offsets')
  await page.getByRole('link', { name: hostileNameShown }).waitFor()
  expect(await orders.offsets(hostileName)).toEqual([10, 10])
})

test("a topic's groups are shown on its page and in its delete dialog, and a group's offsets can be deleted for a topic that it no longer subscribes to", async () => {
  await new Curl(cluster).createTopic('refunds', 1)
  await orders.commit('moved-on', [1, 1])
  await orders.join('moved-on', 'refunds')
  await orders.join('newcomer', 'orders')
  const page = await browser.open(consoleUrl(cluster, '/topics/orders/groups'))
  const dialog = page.getByRole('dialog')
  expect((await cellsOf(page, 'newcomer')).slice(3)).toEqual(['Up to 20', expect.stringMatching(/^Up to 10 h/)])
  expect((await cellsOf(page, 'moved-on')).at(-1)).toBe('Not subscribed')
  await checkPage(page, 'topic-groups')
  await press(page, 'Delete topic')
  expect(await cellsOf(dialog, 'newcomer')).toEqual(['newcomer', 'Stable', 'Up to 20'])
  expect(await dialog.innerText()).not.toContain('moved-on')
  await checkPage(page, 'topic-delete-with-readers')
  await press(dialog, 'Close')

  await follow(page, 'newcomer')
  await sees(page, 'The position of the group is unknown.')
  await checkPage(page, 'group-uncommitted')

  await goTo(page, '/groups/moved-on')
  await sees(page, 'offsets in 1 topic that no member subscribes to')
  await checkPage(page, 'group-unsubscribed')
  await press(page, 'Delete offsets')
  await sees(dialog, 'gregor groups delete-offsets --topic orders moved-on')
  await checkPage(page, 'group-delete-offsets')
  await press(dialog, 'Delete 2 offsets')
  await sees(page, 'Deleted the offsets of group moved-on in orders.')
  expect(await orders.offsets('moved-on')).toEqual([-1, -1])
})

describe('a share group', () => {
  const hourAgo = `timestamp=${Date.now() - 3_600_000}`
  let curl: Curl
  let held: unknown
  const write = (query: string) => curl.post(`/v1/topics/mails?${hourAgo}&${query}`, 'Hello', 'text/plain')
  const mailers = async () => (await curl.get('/console/api/group?id=mailers')).json
  const problems = async () => (await curl.get('/console/api/overview')).text

  beforeAll(async () => {
    curl = new Curl(cluster)
    await curl.createTopic('mails', 2)
    await curl.createTopic('dlq.mails', 1, { 'errors.deadletterqueue.group.enable': 'true' })
    await new Queues(cluster.bootstrap).configureGroup('mailers', {
      'share.ordering': 'key',
      'share.record.lock.duration.ms': '600000',
      'share.release.backoff.mode': 'fixed',
      'share.release.backoff.ms': '600000',
      'share.release.backoff.max.ms': '600000',
      'errors.deadletterqueue.topic.name': 'dlq.mails'
    })
    for (const query of ['key=a', 'key=a', 'key=b']) await write(`partition=0&${query}`)
    await write('partition=1&delay=1d')
    const taken = await curl.take('mailers', 'topic=mails', 2)
    held = taken[0]
    await curl.tell('mailers', 'release', taken[1])
    await curl.post('/v1/queues/mailers/take?topic=mails&wait=0')
  })

  test('shows why records are waiting and does not count them as lag', async () => {
    const page = await browser.open(consoleUrl(cluster, '/topics/mails'))
    await follow(page, 'mailers')
    expect(await cellsOf(page, 'mails-0')).toEqual([
      'mails-0',
      expect.stringMatching(/^1 in flight\s1 in backoff\s1 blocked by key$/),
      '0',
      '3',
      '3',
      'No backlog',
      'Move'
    ])
    await sees(page, 'This is attempt 1 of 5.')
    await sees(page, 'If this attempt fails, the record is delivered again.')
    await sees(page, 'According to its deliver-at header, it is due')
    await sees(page, 'Records are not copied to the dead-letter topic.')
    expect(await page.getByRole('link', { name: 'dlq.mails' }).getAttribute('href')).toBe('#/topics/dlq.mails')
    await checkPage(page, 'share-group')

    await follow(page, 'Look up a record')
    await enter(page, 'Offset', '1')
    await sees(page, 'It is waiting for an earlier record with the same key.')
    await sees(page, 'gregor why mails-0@1 --group mailers')
    await checkPage(page, 'share-group-record')
    await follow(page, 'Members')
    await sees(page, 'Any (HTTP workers)')

    await goTo(page, '/groups')
    expect((await cellsOf(page, 'mailers')).slice(2)).toEqual([
      'share',
      'mails',
      expect.stringMatching(/^4\s+1 scheduled$/),
      'No backlog'
    ])
    await until('the first screen has checked it', async () => /\d groups|group \w+ is/.test(await problems()))
    expect(await problems()).not.toContain('mailers')
  })

  test('is reported as lagging only when a record is due and no worker has taken it', async () => {
    await write('partition=1&delay=1d')
    expect(await mailers()).toMatchObject({ lag: '5', lagSeconds: 0 })
    await write('partition=0&key=c')
    expect((await mailers()).lagSeconds).toBeGreaterThanOrEqual(3600)
  })

  test('can be configured, reset, deleted and restored', async () => {
    await curl.tell('mailers', 'accept', held)
    const page = await browser.open(consoleUrl(cluster, '/groups/mailers?view=configs'))
    const dialog = page.getByRole('dialog')
    const starts = async () => (await mailers()).partitions.map(({ committed }: { committed: string }) => committed)
    await press(page, 'Edit share.delivery.count.limit')
    await enter(dialog, 'Value', '3')
    await press(dialog, 'Set share.delivery.count.limit')
    await sees(page, 'Changed share.delivery.count.limit of group mailers.')

    await sees(page, 'This group has no members.')
    await press(page, 'Move offsets')
    await chooseNext(dialog)
    await sees(dialog, 'The group skips 5 records.')
    await sees(dialog, 'even if they were already acknowledged')
    await press(dialog, 'Move offsets')
    await sees(page, 'Group mailers skips')
    expect(await starts()).toEqual(['4', '2'])
    await press(page, 'Restore')
    await sees(page, 'The change was undone.')
    expect(await starts()).toEqual(['1', '0'])

    await press(page, 'Delete group')
    await press(dialog, 'Delete mailers')
    await sees(page, 'Deleted groups')
    await page.reload()
    await press(page, 'Restore')
    await sees(dialog, '--to-offset 1 --share --execute mailers')
    await press(dialog, 'Restore offsets')
    await page.getByRole('link', { name: 'mailers' }).waitFor()
    expect([(await mailers()).type, await starts()]).toEqual(['share', ['1', '0']])
  })

  test("lists its dead letters with the worker's error", async () => {
    const [job] = await curl.take('mailers', 'topic=mails')
    const reason = 'SmtpError: 552 the mailbox of <ben@example.com> is full\n    at send (mail.js:17:9)'
    await curl.post('/v1/queues/mailers/reject', { receipt: job.receipt, reason })
    await until('the dead letter is written', async () => (await curl.records('dlq.mails')).length === 1)
    const page = await browser.open(consoleUrl(cluster, '/groups/mailers?view=dead-letters'))
    await sees(page, 'SmtpError: 552 the mailbox of <ben@example.com> is full')
    expect((await cellsOf(page, `mails-0@${job.offset}`)).slice(1, 4)).toEqual(['a', 'Hello', 'rejected'])
    await checkPage(page, 'share-group-dead-letters')
  })
})

describe('dead letters', () => {
  const jobs = Array.from({ length: 53 }, (_, offset) => ({ key: `user-${offset}`, value: `{"report":${offset}}` }))
  let curl: Curl
  const post = (path: string, json: object) =>
    http(`${urlOf(cluster)}/console/api/${path}`, { json, headers: { 'x-gregor-console': '1' } })
  const redrive = (...records: string[]) => post('group/redrive?id=reports', { records })
  const resent = async () => (await curl.records('reports')).slice(jobs.length).map(({ key }): string => key)

  beforeAll(async () => {
    curl = new Curl(cluster)
    await callOperation(cluster, 'queue setup', { topics: ['reports'] })
    const producer = kafkaClient(cluster.bootstrap).producer()
    await producer.connect()
    await producer.send({ topic: 'reports', messages: jobs })
    await producer.disconnect()
    await curl.tell('reports', 'reject', ...(await curl.take('reports', 'topic=reports', jobs.length)))
    await until('all are dead letters', async () => (await curl.records('dlq.reports')).length === jobs.length)
  })

  test('are counted in the summary and listed in pages, and each has its own Redrive button', async () => {
    const page = await browser.open(consoleUrl(cluster, '/groups/reports'))
    const dialog = page.getByRole('dialog')
    await follow(page, '53 pending')
    await sees(page, '1 to 50 of 53')
    await button(page, 'Next').click()
    await sees(page, '51 to 53 of 53')
    expect((await cellsOf(page, 'reports-0@51')).slice(1, 3)).toEqual(['user-51', '{"report":51}'])
    await checkPage(page, 'dead-letters-page-2')
    await press(page, 'Redrive reports-0@51')
    await sees(dialog, 'gregor queue redrive reports reports-0@51 --execute')
    await checkPage(page, 'redrive')
    await press(dialog, 'Redrive 1 message')
    await sees(page, '52 pending')
    await sees(page, '51 to 52 of 52')
    expect(await resent()).toEqual(['user-51'])
  })

  test('are redriven, not resent, from the page of their topic', async () => {
    const page = await browser.open(consoleUrl(cluster, '/topics/dlq.reports?from=oldest&show=10'))
    const dialog = page.getByRole('dialog')
    await page.getByLabel('Select offset 2 of partition 0').check()
    await button(page, 'Resend').click()
    for (const to of ['reports', 'dlq.reports']) {
      const records = [{ partition: 0, offset: 2 }]
      expect(await post('topics/dlq.reports/records/resend', { to, records })).toMatchObject({
        status: 409,
        text: expect.stringContaining('Use Redrive')
      })
    }
    await checkPage(page, 'resend-dead-letter')
    await button(dialog, 'Close').click()
    await button(page, 'Redrive').click()
    await button(dialog, 'Redrive 1 message').click()
    await sees(page, 'Redrove 1 message of reports.')
    expect(await resent()).toEqual(['user-51', 'user-2'])
  })

  test('run once each, even if buttons and commands race', async () => {
    const presses = await Promise.all([1, 2, 3, 4].map(() => redrive('reports-0@7')))
    expect(presses.map(({ status }) => status).toSorted((a, b) => a - b)).toEqual([200, 409, 409, 409])
    const environment = { GREGOR_BOOTSTRAP: cluster.bootstrap }
    const all = () => runOk(bin, ['queue', 'redrive', 'reports', '--execute'], { environment })
    await Promise.all([all(), all(), redrive('reports-0@9')])
    expect((await resent()).toSorted()).toEqual(jobs.map(({ key }) => key).toSorted())
    expect((await curl.get('/console/api/groups')).text).not.toContain('.lock')
  })
})
