import { afterAll, beforeAll, expect, test } from '@jest/globals'
import kafkajs from 'kafkajs'
import type { Page } from 'playwright-core'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, type HttpReply, urlOf } from '../support/clients/http.ts'
import { settingsFor } from '../support/brokers/server-with-users.ts'
import { until } from '../support/until.ts'
import { consoleUrl, goTo, logIn, useBrowser } from './support/browser.ts'
import { checkPage } from './support/check-page.ts'
import { button, cellsOf, chooseNext, enter, follow, press, sees } from './support/find.ts'
import { hostileName, hostileNameShown } from './support/orders.ts'

const browser = useBrowser()
let cluster: TestCluster
let rootPassword: string

function post(path: string, json: object, user = 'admin:secret'): Promise<HttpReply> {
  return http(new URL(path, `${urlOf(cluster)}/console/api/`).href, {
    json,
    user,
    headers: { 'x-gregor-console': '1' }
  })
}

const addUser = async (name: string): Promise<string> =>
  ((await post('users', { name })).json as { password: string }).password

function kafkaAs(username: string, password: string) {
  const sasl = { mechanism: 'scram-sha-512', username, password } as const
  return new kafkajs.Kafka({
    brokers: cluster.bootstrap.split(','),
    sasl,
    logLevel: kafkajs.logLevel.NOTHING,
    connectionTimeout: 30_000
  })
}

async function writeAs(user: string, password: string): Promise<void> {
  const producer = kafkaAs(user, password).producer()
  try {
    await producer.connect()
    await producer.send({ topic: 'orders', messages: [{ value: 'confidential' }] })
  } finally {
    await producer.disconnect()
  }
}

async function openAs(user: string, password: string, path: string): Promise<Page> {
  const page = await browser.open(consoleUrl(cluster, path))
  await logIn(page, user, password)
  return page
}

async function takePassword(page: Page): Promise<string> {
  const dialog = page.getByRole('dialog', { name: 'Password for' })
  const password = await dialog.locator('code').innerText()
  await press(dialog, 'I have saved it')
  return password
}

beforeAll(async () => {
  const settings = {
    ...settingsFor([]),
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512',
    'super.users': 'User:admin;User:root',
    'offsets.topic.num.partitions': '1'
  }
  cluster = await startTestCluster({ brokers: 2, settings })
  rootPassword = await addUser('root')
  const admin = kafkaAs('root', rootPassword).admin()
  // Broker 1 serves the pages, so it has to ask broker 2 for the topic's producers.
  await admin.createTopics({ topics: [{ topic: 'orders', replicaAssignment: [{ partition: 0, replicas: [2] }] }] })
  await admin.disconnect()
  await post('/admin/v1/acls', {
    acls: [{ principal: hostileName, operation: 'Read', resource: 'group', name: hostileName, deny: true }]
  })
})
afterAll(() => cluster.dispose())

test('adds a user, grants write permission, warns before revoking the permission, and grants it again', async () => {
  const page = await openAs('root', rootPassword, '/access')
  const dialog = page.getByRole('dialog')
  await press(page, 'Add user')
  await enter(dialog, 'Name', 'alice')
  await press(dialog, 'Add alice')
  await sees(page, 'The password is shown only once.')
  await checkPage(page, 'access-password')
  const password = await takePassword(page)
  expect(await page.content()).not.toContain(password)

  await enter(page, 'User', 'alice')
  await enter(page, 'Name', 'orders')
  await sees(page, 'No. User:alice does not have the permission Write on topic orders.')
  await checkPage(page, 'access-users')
  await press(page, 'Grant access')
  await enter(dialog, 'User', 'alice')
  await chooseNext(dialog)
  await enter(dialog, 'Topic', 'ord*')
  await sees(dialog, 'gregor acls add User:alice Write --topic ord --prefix')
  await dialog.getByRole('button', { name: 'Add ACL', disabled: false }).waitFor()
  await checkPage(page, 'access-grant')
  await press(dialog, 'Add ACL')
  await sees(page, 'The deciding ACL: Allow User:alice: Write on topics that begin with ord.')
  await press(page, 'Dismiss')
  await writeAs('alice', password)

  await follow(page, 'ACLs')
  expect(await cellsOf(page, 'User:alice')).toContain('prefixed')
  await sees(page, hostileNameShown)
  await checkPage(page, 'access')
  await press(page, /^Delete: Allow User:alice/)
  expect((await cellsOf(dialog, 'Write on topic orders'))[0]).toMatch(/User:alice\s+127\.0\.0\.1/)
  await checkPage(page, 'access-delete')
  await press(dialog, 'Delete 1 ACL')
  await sees(page, 'No ACL allows it.')
  await expect(writeAs('alice', password)).rejects.toThrow(/authoriz/i)
  await press(page, 'Undo')
  await sees(page, 'Yes. User:alice has')
  await writeAs('alice', password)
})

test('a user who changes their own password can still see the new password after being logged out, and a deleted user can be recreated', async () => {
  const old = await addUser('bob')
  await post('/admin/v1/acls', { acls: [{ principal: 'bob', operation: 'Write', resource: 'topic', name: 'orders' }] })
  expect((await post('users', { name: 'bob' })).status).toBe(409)
  const page = await openAs('root', rootPassword, '/access?view=users')
  const dialog = page.getByRole('dialog')
  await press(page, 'Delete root')
  await sees(dialog, 'You would lock yourself out.')
  await page.keyboard.press('Escape')
  await press(page, 'Delete bob')
  await sees(dialog, 'No user loses a permission')
  await press(dialog, 'Delete bob')
  await dialog.waitFor({ state: 'detached' })
  await press(page, 'Restore')
  await writeAs('bob', await takePassword(page))
  await expect(writeAs('bob', old)).rejects.toThrow(/authentication failed/i)

  await press(page, 'New password for root')
  const [response] = await Promise.all([page.waitForResponse('**/api/users'), press(dialog, 'Replace password')])
  expect(await response.json()).toMatchObject({ name: 'root' })
  await sees(page, /^Log in$/)
  rootPassword = await takePassword(page)
  await logIn(page, 'root', rootPassword)
})

test('a user with a single permission can do only what that permission allows, and sees which permissions are missing', async () => {
  const password = await addUser('carol')
  const carol = `carol:${password}`
  const moves = [{ topic: 'orders', partition: 0, from: null, to: '0' }]
  await writeAs('root', rootPassword)
  for (const id of ['billing', 'hidden'])
    await until(`${id} exists`, async () => (await post(`group/offsets?id=${id}`, { moves })).status !== 503)
  await post('/admin/v1/acls', {
    acls: [{ principal: 'carol', operation: 'Describe', resource: 'group', name: 'billing' }]
  })

  const page = await openAs('carol', password, '/groups')
  await sees(page, '1 group')
  await follow(page, 'billing')
  await sees(page, 'Missing permission: Read on group billing')
  expect(await button(page, 'Delete group').isDisabled()).toBe(true)
  expect(await page.content()).not.toContain('orders')
  await checkPage(page, 'group-one-right')
  const missing = {
    '/groups/hidden': 'Describe permission on group hidden',
    '/access': 'Describe permission on the cluster',
    '/transactions': 'Describe permission on a transactional id',
    '/schemas': 'Describe permission on a subject'
  }
  for (const [path, permission] of Object.entries(missing)) {
    await goTo(page, path)
    await sees(page, permission)
  }

  const body = { moves, name: 'root', id: 'pay', startMs: 0, kept: '1' }
  for (const path of [
    'group/offsets?id=billing',
    'group/preview?id=hidden',
    'users',
    'access/check',
    'access/losses',
    'transactions/abort'
  ])
    expect([path, (await post(path, body, carol)).status]).toEqual([path, 403])
  const acls = [{ principal: 'carol', operation: 'All', resource: 'cluster' }]
  for (const path of ['/admin/v1/acls', '/admin/v1/acls/remove'])
    expect([path, (await post(path, { acls }, carol)).status]).toEqual([path, 403])
  expect((await http(`${urlOf(cluster)}/admin/v1/users/root`, { method: 'DELETE', user: carol })).status).toBe(403)
  const { text } = await http(`${urlOf(cluster)}/console/api/kept-offsets`, { user: carol })
  expect([text.includes('billing'), text.includes('hidden')]).toEqual([true, false])
  await post('/admin/v1/acls', {
    acls: [{ principal: 'carol', operation: 'Describe', resource: 'topic', name: 'orders' }]
  })
  expect((await post('group/preview?id=billing', { to: 'earliest' }, carol)).json).toMatchObject({
    moves: [{ to: '0', next: null }]
  })
})

test("SQL runs with the user's permissions, and another user's job cannot be changed without Alter", async () => {
  const created = await post('sql', { sql: 'CREATE STREAM order_keys AS SELECT _key AS id FROM orders' })
  expect(created.text).toMatch('"end"')
  const acl = { principal: 'watcher', operation: 'Describe', resource: 'cluster' }
  await post('/admin/v1/acls', { acls: [acl, { ...acl, resource: 'topic', name: 'orders' }] })
  const page = await openAs('watcher', await addUser('watcher'), '/sql?q=FROM+orders')
  await press(page, 'Run')
  await sees(page.getByRole('alert'), /Read.*orders/)
  await goTo(page, '/jobs/order_keys')
  await sees(page, 'Missing permission: Alter on the cluster')
  for (const action of ['Pause', 'Restart', 'Delete job'])
    expect(await button(page, action).getAttribute('aria-disabled')).toBe('true')
})
