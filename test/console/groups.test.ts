import { ErrorCode } from '@gregor/protocol'
import { ConsumerGroupHeartbeatApi } from '@gregor/protocol/messages/consumer-group-heartbeat'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { startTestCluster, type TestCluster } from '../support/cluster.ts'
import { kafkaClient } from '../support/kafka.ts'
import { consoleUrl, useBrowser } from './support/browser.ts'
import { checkPage } from './support/check-page.ts'
import { button, cellsOf, chooseNext, enter, follow, press, sees } from './support/find.ts'
import { hostileName, hostileNameShown, Orders } from './support/orders.ts'

const browser = useBrowser()
let cluster: TestCluster
let orders: Orders

beforeAll(async () => {
  cluster = await startTestCluster({
    brokers: 1,
    settings: {
      'offsets.topic.num.partitions': '1',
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

test('a group of the consumer protocol shows its lag, its members, and why the last one left', async () => {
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
  await sees(page, 'The last one left')
  await sees(page, 'Had orders-0 at 1, orders-1 at 9')
  await checkPage(page, 'group-history')
})

test('a move shows the record that comes next, is refused if the group moved meanwhile, and can be put back', async () => {
  const page = await browser.open(consoleUrl(cluster, '/groups/billing'))
  const dialog = page.getByRole('dialog')
  await press(page, 'Move offsets')
  await sees(dialog, 'The group reads 12 records again.')
  await chooseNext(dialog)
  await chooseNext(dialog)
  await enter(dialog, 'First record from', new Date(orders.timeOf(6)).toISOString().slice(0, 19))
  await sees(dialog, 'The group reads 2 records again and skips 2 records.')
  await sees(dialog, '{"order":6,"note":"<b>rush</b>"}')
  await checkPage(page, 'group-move')

  await orders.commit('billing', [5])
  await press(dialog, 'Move offsets')
  await sees(dialog, 'its offset in orders-0 was 4 and is 5 now')
  expect(await orders.offsets('billing')).toEqual([5, 8])
  await sees(dialog, 'and skips 1 record.')
  await press(dialog, 'Move offsets')
  await sees(page, 'Group billing reads')
  expect(await orders.offsets('billing')).toEqual([6, 6])

  await press(page, 'Put back')
  await sees(page, 'The change was taken back.')
  expect(await orders.offsets('billing')).toEqual([5, 8])
  await follow(page, 'Undo')
  expect(await cellsOf(page, 'Before a move')).toContain('User:ANONYMOUS')
})

test('one partition of a classic group is moved as soon as its consumer has stopped', async () => {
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

test('a group with a hostile name is deleted, and put back in a later visit', async () => {
  const page = await browser.open(consoleUrl(cluster, '/groups'))
  const dialog = page.getByRole('dialog')
  await follow(page, hostileNameShown)
  await press(page, 'Delete group')
  await checkPage(page, 'group-delete')
  await press(dialog, hostileNameShown)
  await sees(page, 'Deleted groups')
  expect(await orders.offsets(hostileName)).toEqual([-1, -1])

  await page.reload()
  await press(page, 'Put back')
  await sees(dialog, 'The group gets 2 offsets.')
  await checkPage(page, 'group-put-back')
  await press(dialog, 'Put offsets back')
  await page.getByRole('link', { name: hostileNameShown }).waitFor()
  expect(await orders.offsets(hostileName)).toEqual([10, 10])
})
