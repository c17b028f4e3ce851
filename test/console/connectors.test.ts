// Tests the connector pages with a webhook sink. The tests run in order.
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals'
import type { Page } from 'playwright-core'
import * as permissions from '../../packages/broker/kafka-api/src/access/permissions.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { ServerWithUsers, settingsFor } from '../support/brokers/server-with-users.ts'
import { until } from '../support/until.ts'
import { consoleUrl, goTo, logIn, useBrowser } from './support/browser.ts'
import { checkPage } from './support/check-page.ts'
import { button, cellsOf, field, sees } from './support/find.ts'

jest.setTimeout(300_000)

const browser = useBrowser()
const users = [{ name: 'viewer', permissions: [permissions.cluster.describe] }]
const token = 'Bearer t0ps3cret'
const authorizations: (string | undefined)[] = []
const receiver = createServer((request, response) => {
  if (request.method === 'POST') authorizations.push(request.headers.authorization)
  response.end()
})
let cluster: TestCluster

const post = (path: string, json: object) => http(urlOf(cluster) + path, { json, user: 'admin:secret' })

beforeAll(async () => {
  await once(receiver.listen(0, '127.0.0.1'), 'listening')
  cluster = await startTestCluster({ brokers: 1, settings: settingsFor(users) })
  await ServerWithUsers.allow(Number(cluster.bootstrap.split(':')[1]), users)
  await post('/admin/v1/topics', { topic: 'orders', partitions: 1 })
  await post('/v1/topics/orders', { id: 1 })
})
afterAll(async () => {
  await cluster?.dispose()
  receiver.close()
})

async function openAs(user: string, path: string): Promise<Page> {
  const page = await browser.open(consoleUrl(cluster, path))
  await logIn(page, user, 'secret')
  return page
}

const noteOf = async (page: Page, label: string) =>
  page.locator(`[id="${await field(page, label).getAttribute('aria-describedby')}"]`)

test('the form shows errors beside their fields, and creates a connector that runs', async () => {
  const page = await openAs('admin', '/connectors')
  await button(page, 'Create connector').click()
  await page.getByRole('link', { name: 'webhook-sink' }).click()
  await field(page, 'name (required)').fill('hook')
  await field(page, 'topics').fill('orders')
  await button(page, 'Create connector').click()
  await sees(page.getByRole('alert'), 'The config has 1 error')
  await sees(await noteOf(page, 'webhook.url (required)'), /required/)
  await page.keyboard.type(`http://127.0.0.1:${(receiver.address() as AddressInfo).port}/`)
  await field(page, 'webhook.authorization').fill(token)
  expect(await field(page, 'webhook.authorization').getAttribute('type')).toBe('password')

  await page.getByText('Other keys').click()
  await field(page, 'New key').fill('webhook.colour=red')
  await page.keyboard.press('Enter')
  await page.locator('[aria-invalid=true]').and(field(page, 'webhook.colour')).waitFor()
  await checkPage(page, 'connector-form')
  await field(page, 'webhook.colour').clear()
  await field(page, 'topics').fill('ordrs')
  await button(page, 'Test connection').click()
  await sees(page, 'The config has 1 warning.')
  await sees(await noteOf(page, 'topics'), /Topic ordrs does not exist. Did you mean orders\?/)
  await checkPage(page, 'connector-form-warning')
  await field(page, 'topics').fill('orders')
  await button(page, 'Test connection').click()
  await sees(page, 'The config is valid.')
  await button(page, 'Create connector').click()
  await sees(page, /^Running$/)
  await sees(page, 'webhook.authorization=********')
  await until('the first request', () => authorizations.length > 0)
  expect(authorizations).toEqual([token])
  await checkPage(page, 'connector')
})

test('an edit adds a transform and keeps the masked secret', async () => {
  const page = await openAs('admin', '/jobs')
  await page.getByRole('link', { name: 'hook' }).click()
  await button(page, 'Edit').click()
  await page.locator('summary', { hasText: 'Transforms' }).click()
  await field(page, 'transforms').fill('hide')
  await field(page, 'transforms.hide.type (required)').fill('MaskField$Value')
  await field(page, 'transforms.hide.fields (required)').fill('id')
  await button(page, 'Save').click()
  await sees(page, 'transforms.hide.fields=id')
  await post('/v1/topics/orders', { id: 2 })
  await until('the second request', () => authorizations.length > 1)
  expect(new Set(authorizations)).toEqual(new Set([token]))
})

test('typing inside the mask replaces the whole secret', async () => {
  const page = await openAs('admin', '/connectors/hook')
  await button(page, 'Edit').click()
  await field(page, 'webhook.authorization').focus()
  for (const key of ['End', 'ArrowLeft', 'ArrowLeft', 'ArrowLeft']) await page.keyboard.press(key)
  await page.keyboard.type('*new*')
  await button(page, 'Save').click()
  await sees(page, 'webhook.authorization=********')
  await post('/v1/topics/orders', { id: 3 })
  await until('a request with another secret', () => authorizations.at(-1) !== token)
  expect(authorizations.at(-1)).toBe('*new*')
})

test('a user who may only describe the cluster sees the connector, but cannot change it', async () => {
  const page = await openAs('viewer', '/connectors')
  expect(await cellsOf(page, 'hook')).toEqual([
    'hook',
    expect.any(String),
    'sink',
    'webhook-sink',
    'Broker 1',
    expect.any(String)
  ])
  await goTo(page, '/jobs/hook')
  await sees(page, 'webhook.url=')
  await sees(page, 'Missing permission: Alter on the cluster')
  for (const name of ['Delete', 'Edit', 'Restart', 'Stop', 'Pause'])
    expect(await button(page, name).getAttribute('aria-disabled')).toBe('true')
})

test('a connector can be paused, stopped, reset and deleted', async () => {
  const page = await openAs('admin', '/connectors/hook')
  await button(page, 'Pause').click()
  await sees(page, /^Paused$/)
  await button(page, 'Stop').click()
  await sees(page, /^Stopped$/)
  await button(page, 'Reset offsets').click()
  await field(page, 'Type hook to confirm').fill('hook')
  await page.keyboard.press('Enter')
  await sees(page, 'no committed offsets')
  await button(page, 'Delete').click()
  await field(page, 'Type hook to confirm').fill('hook')
  await page.keyboard.press('Enter')
  await sees(page, 'There are no connectors')
})
