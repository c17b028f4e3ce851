import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import kafkajs, { type Admin } from 'kafkajs'
import type { Page } from 'playwright-core'
import { authorizer } from '../../packages/broker/kafka-api/test/support/acls.ts'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { kafkaClient, sendByPartition, withAdmin } from '../support/clients/kafka.ts'
import { until } from '../support/until.ts'
import { consoleUrl, goTo, useBrowser } from './support/browser.ts'
import { checkPage } from './support/check-page.ts'
import { seeColumn } from './support/columns.ts'
import { button, enter, field, press, sees } from './support/find.ts'
import { pressOn } from './support/keyboard.ts'

const { AclOperationTypes, AclPermissionTypes, AclResourceTypes, ResourcePatternTypes } = kafkajs
const browser = useBrowser()
let cluster: TestCluster

const markup = '<img src=x onerror=alert(1)>'
const open = (address: string): Promise<Page> => browser.open(consoleUrl(cluster, address))
const ask = (method: string, path: string, json?: object) =>
  http(new URL(path, `${urlOf(cluster)}/console/api/`).href, { method, json, headers: { 'x-gregor-console': '1' } })
const asAdmin = (work: (admin: Admin) => Promise<unknown>) =>
  withAdmin(kafkaClient(cluster.bootstrap.split(',')[0]!), work)
const placed = (topic: string, ...all: number[][]) => ({
  topic,
  replicaAssignment: all.map((replicas, partition) => ({ partition, replicas }))
})

beforeAll(async () => {
  const settings = {
    'authorizer.class.name': authorizer,
    'allow.everyone.if.no.acl.found': 'true',
    'log.retention.hours': '48',
    'min.insync.replicas': '1',
    'offsets.topic.num.partitions': '1'
  }
  // Broker 1 is the only voter, so broker 2 can be killed.
  cluster = await startTestCluster({ brokers: 2, later: [2], settings })
  await cluster.start(2)
  await cluster.ready(60_000)
  const kafka = kafkaClient(cluster.bootstrap)
  const admin = kafka.admin()
  await admin.connect()
  const configEntries = [
    { name: 'retention.ms', value: '86400000' },
    { name: 'retention.bytes', value: '9007199254740993' }
  ]
  await admin.createTopics({
    topics: [
      { ...placed('orders', [1], [1], [2]), configEntries },
      placed('stock', [1, 2]),
      placed('salaries', [1]),
      placed('secret', [1])
    ]
  })
  const producer = kafka.producer()
  await producer.connect()
  const timestamp = String(Date.now() - 7_200_000)
  await sendByPartition(producer, {
    topic: 'orders',
    messages: [0, 0, 0, 1, 2].map((partition) => ({ partition, value: 'order', timestamp }))
  })
  await producer.disconnect()
  await admin.setOffsets({ groupId: markup, topic: 'orders', partitions: [{ partition: 0, offset: '1' }] })
  await admin.disconnect()
})
afterAll(() => cluster.dispose())

describe('topics', () => {
  test('finds a topic, shows its statistics and reads it from both brokers, using only the keyboard', async () => {
    const page = await open('/topics')
    await seeColumn(page, 'Groups', [markup, 'none', 'none', 'none'])
    await checkPage(page, 'topics')
    await page.keyboard.type('/ord')
    // The group has 2 unread records in partition 0, and no offset in the other partitions, which have 1 record each.
    await seeColumn(page, 'Worst lag', ['Up to 4'])
    expect(await page.locator('[data-row]').innerText()).toMatch(/\d{3} B.*2 h.* ago/s)
    for (const key of ['ArrowDown', 'Enter']) await page.keyboard.press(key)
    await seeColumn(page, 'Partition', ['0', '0', '0', '1', '2'])
  })

  test('creates a topic, adds partitions, empties the topic and deletes it, using only the keyboard', async () => {
    const page = await open('/topics')
    await press(page, 'Create topic')
    await enter(page, 'Name', 'orders')
    await enter(page, 'Partitions', '1')
    await page.keyboard.press('Enter')
    await sees(page, 'already exists')
    await checkPage(page, 'create-topic')
    await enter(page, 'Name', 'drafts')
    await page.keyboard.press('Enter')
    await sees(page, 'No records yet')
    await ask('POST', 'topics/drafts/records', { key: { isNull: true }, value: { isNull: true } })

    await pressOn(page.getByRole('link', { name: 'Partitions' }))
    await seeColumn(page, 'End', ['1'])
    await press(page, 'Delete records')
    await sees(page, 'This deletes 1 record,')
    await enter(page, 'Type drafts to confirm', 'drafts')
    await checkPage(page, 'delete-records')
    await press(page, 'Delete permanently')
    await seeColumn(page, 'Start', ['1'])

    await press(page, 'Add partitions')
    await checkPage(page, 'add-partitions')
    await press(page, 'Add 1 partition')
    await seeColumn(page, 'Partition', ['0', '1'])

    await press(page, 'Delete topic')
    expect(await button(page, 'Delete drafts permanently').isDisabled()).toBe(true)
    await enter(page, 'Type drafts to confirm', 'drafts')
    await checkPage(page, 'delete-topic')
    await page.keyboard.press('Enter')
    await seeColumn(page, 'Topic', ['orders', 'salaries', 'secret', 'stock'])
  })
})

describe('configs', () => {
  test('previews a change to one key, undoes the change and resets the key to its default, using only the keyboard', async () => {
    const page = await open('/topics/orders/configs?search=retention.&set=true')
    const dialog = page.getByRole('dialog')
    const seeRetention = (ms: string) => seeColumn(page, 'Value', ['9007199254740993 Default: -1 (no limit)', ms])
    await press(page, 'Edit retention.ms')
    expect(await field(dialog, 'Value').inputValue()).toBe('86400000')
    await enter(dialog, 'Value', markup)
    await dialog.locator('.problem', { hasText: markup }).waitFor()
    await enter(dialog, 'Value', '3m')
    await sees(dialog, 'could mean minutes or months')
    await enter(dialog, 'Value', '1w')
    await sees(dialog, 'retention.ms=604800000')
    await enter(dialog, 'Value', '1 h')
    await sees(dialog, /deletes up to 5 records \(about \d+ B\) within 5 min/)
    await checkPage(page, 'edit-config')
    await enter(dialog, 'Value', '3 h')
    await sees(dialog, 'deletes no records now')
    await press(dialog, 'Set retention.ms')
    await seeRetention('10800000 (3 h) Default: 172800000 (2 d)')
    await checkPage(page, 'configs')
    await until('the old value is logged', () =>
      cluster.output.some(({ line }) => line.includes('retention.ms was 86400000'))
    )

    await press(page, 'Undo')
    await seeRetention('86400000 (1 d) Default: 172800000 (2 d)')
    await press(page, 'Edit retention.ms')
    await pressOn(field(dialog, 'Reset to default'), 'Space')
    await press(dialog, 'Reset retention.ms')
    await seeRetention('172800000 (2 d)')
  })

  test.each([
    ['topic/stock', 'segment.ms'],
    ['broker/1', 'log.roll.ms']
  ])("a change to %s does not overwrite another user's concurrent change", async (owner, key) => {
    const change = (from: string | null, to: string | null) => ask('PATCH', `configs/${owner}`, { key, from, to })
    expect((await change(null, ' 600000')).json).toEqual({ undo: { key, from: ' 600000', to: null } })
    expect(await change(null, '700000')).toMatchObject({
      status: 409,
      text: expect.stringContaining('is now 600000')
    })
    expect((await change(' 600000', null)).status).toBe(200)
  })
})

test('the partitions tab shows which replica is missing and why, and the records tab reports what it could not read', async () => {
  await killBroker(cluster, 2)
  await until('broker 2 is fenced', async () => (await ask('GET', 'topics/stock/partitions')).text.includes('is down'))
  const page = await open('/topics/stock/partitions')
  await page.getByRole('cell', { name: /Under-replicated since .* Broker 2 is down/ }).waitFor()
  await checkPage(page, 'partitions')
  await press(page, 'Explain partition 0')
  await sees(page, 'start broker 2; it will catch up automatically')
  await checkPage(page, 'partition-why')

  await goTo(page, '/topics/orders')
  await sees(page, 'No leader responded for orders-2')
  await seeColumn(page, 'Partition', ['0', '0', '0', '1'])
  // kafkajs fails every request while a partition has no leader.
  await ask('DELETE', '/admin/v1/topics/orders', {})
})

test('a user with a single permission can do what that permission allows, and sees which permissions are missing', async () => {
  const rule = {
    principal: 'User:ANONYMOUS',
    host: '*',
    resourcePatternType: ResourcePatternTypes.LITERAL,
    permissionType: AclPermissionTypes.ALLOW,
    operation: AclOperationTypes.DESCRIBE,
    resourceType: AclResourceTypes.TOPIC
  }
  await asAdmin((admin) =>
    admin.createAcls({
      acl: [
        { ...rule, resourceName: 'salaries' },
        { ...rule, resourceName: 'secret', principal: 'User:other' },
        { ...rule, resourceName: 'kafka-cluster', resourceType: AclResourceTypes.CLUSTER, principal: 'User:other' }
      ]
    })
  )
  const page = await open('/topics')
  await seeColumn(page, 'Topic', ['salaries', 'stock'])
  await seeColumn(page, 'Size', ['missing permission: Describe', 'missing permission: Describe'])
  await page.getByRole('link', { name: 'salaries' }).click()
  for (const permission of ['Read', 'Write', 'Delete'])
    await sees(page, `Missing permission: ${permission} on topic salaries`)
  await checkPage(page, 'topic-denied')

  const records = 'topics/salaries/records'
  const refused = [
    ...[
      'topics/secret',
      'topics/secret/figures',
      'topics/secret/partitions',
      'configs/topic/salaries',
      `${records}/0/0`,
      `${records}/0/0/bytes`
    ].map((path) => ask('GET', path)),
    ...['', '/range', '/scan', '/tail', '/resend'].map((path) => ask('POST', records + path, {})),
    ask('DELETE', '/admin/v1/topics/salaries', {}),
    ask('POST', '/admin/v1/topics/salaries/trim', { before: 'latest' }),
    ask('POST', 'topics/stock/records/resend', { to: 'salaries' }),
    ask('PATCH', 'configs/topic/salaries', {})
  ]
  expect((await Promise.all(refused)).map(({ status }) => status)).toEqual(refused.map(() => 403))
  expect((await ask('GET', 'topic-figures')).text).not.toContain('secret')
})

test('paginates 5,000 topics and searches all of them', async () => {
  for (let first = 0; first < 5000; first += 2500) {
    const topics = Array.from({ length: 2500 }, (_, index) => placed(`many-${first + index}`, [1]))
    await asAdmin((admin) => admin.createTopics({ topics, waitForLeaders: false, timeout: 60_000 }))
  }
  const page = await open('/topics?search=many')
  await sees(page, '1 to 200 of 5,000')
  await page.locator('input[type=search]').fill('4999')
  await seeColumn(page, 'Topic', ['many-4999'])
  // A clean shutdown of this many logs would take longer than the test itself.
  await killBroker(cluster, 1)
})
