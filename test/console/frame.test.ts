import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { Page } from 'playwright-core'
import { authorizer } from '../../packages/broker/kafka-api/test/support/acls.ts'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { consoleUrl, goTo, logIn, useBrowser } from './support/browser.ts'
import { checkPage } from './support/check-page.ts'
import { pressOn, typeInto } from './support/keyboard.ts'
import { startPrefixProxy } from './support/prefix-proxy.ts'

const browser = useBrowser()
const password = 'correct-horse'
let cluster: TestCluster

beforeAll(async () => {
  cluster = await startTestCluster({
    brokers: 1,
    settings: {
      'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
      'gregor.bootstrap.scram': ['admin', 'guest']
        .map((name) => `SCRAM-SHA-256=[name=${name},password=${password}]`)
        .join(','),
      'authorizer.class.name': authorizer,
      'super.users': 'User:admin',
      'stopped.process.kill.ms': '0',
      'console.read.only': 'true'
    }
  })
})
afterAll(() => cluster.dispose())

async function openAs(user: string): Promise<Page> {
  const page = await browser.open(consoleUrl(cluster))
  await logIn(page, user, password)
  return page
}

test.each([
  ['no headers', {}],
  ['the client address', { 'x-forwarded-for': '127.0.0.1' }],
  ['its prefix', { 'x-forwarded-prefix': '/tools/kafka' }]
])(
  'behind a proxy that adds %s, the path prefix opens the console, with or without a trailing slash',
  async (_, added) => {
    const proxy = await startPrefixProxy(urlOf(cluster), '/tools/kafka', added)
    try {
      const page = await browser.open(proxy.url)
      for (const path of ['/', '/console', '']) {
        await page.getByLabel('User').waitFor()
        expect(page.url().split('#')[0]).toBe(`${proxy.url}/console/`)
        if (path !== '') await page.goto(proxy.url + path)
      }
      await page.close()
    } finally {
      proxy.close()
    }
  }
)

test('a login redirects to the requested page, and a read-only console disables its buttons', async () => {
  const page = await browser.open(consoleUrl(cluster, '/brokers/1'))
  await typeInto(page.getByLabel('User'), 'admin')
  await typeInto(page.getByLabel('Password'), 'wrong')
  await page.keyboard.press('Enter')
  await page.locator('form').getByRole('alert').waitFor()
  await checkPage(page, 'login')

  await logIn(page, 'admin', password)
  await page.getByText('The console is read-only').waitFor()
  await page.getByRole('button', { name: 'Drain' }).press('Enter')
  expect(await page.getByRole('dialog').count()).toBe(0)
  await goTo(page, `/sql?q=${encodeURIComponent('/* why */ drop STREAM s')}`)
  await pressOn(page.getByRole('button', { name: 'Run' }))
  await page.getByRole('alert').getByText('so it runs only queries').waitFor()
  const pause = `fetch('../connect/connectors/a/pause', { method: 'PUT', headers: { 'X-Gregor-Console': '1' } })`
  expect(await page.evaluate(`${pause}.then((response) => response.text())`)).toContain('console.read.only')
  await page.getByRole('button', { name: 'Log out' }).click()
  await page.getByRole('heading', { name: 'Log in' }).waitFor()
})

test('a user without permissions sees which permission is missing, and does not see a healthy status', async () => {
  const page = await openAs('guest')
  await page.getByText('No problems found, but some checks are incomplete').waitFor()
  await page.getByRole('link', { name: /Disks: not checked Missing permission: Describe/ }).waitFor()
  await goTo(page, '/quorum')
  await page.getByRole('alert').getByText('Describe').waitFor()
  for (const path of [
    'console/api/charts',
    'console/api/brokers',
    'console/api/brokers/1',
    'admin/v1/brokers/1/drain',
    'console/api/links',
    'console/api/reassignments',
    'console/api/reassignments/a/0',
    'admin/v1/balance'
  ]) {
    const { status } = await http(`${urlOf(cluster)}/${path}`, { user: `guest:${password}` })
    expect([path, status]).toEqual([path, 403])
  }
})

test('the theme setting and the keyboard shortcut setting persist, and small screens get a menu', async () => {
  const page = await openAs('admin')
  await page.keyboard.press('?')
  await page.getByRole('dialog').waitFor()
  await checkPage(page, 'settings')
  await page.getByLabel('Dark').check()
  await pressOn(page.getByLabel('Use single-letter keys'), 'Space')
  await page.reload()
  await page.getByRole('heading', { name: 'Overview' }).waitFor()
  expect(await page.evaluate('getComputedStyle(document.body).colorScheme')).toBe('dark')
  await page.keyboard.press('?')
  expect(await page.getByRole('dialog').count()).toBe(0)

  await page.setViewportSize({ width: 320, height: 640 })
  await pressOn(page.getByRole('button', { name: 'Menu' }))
  await pressOn(page.getByRole('link', { name: 'Quorum', exact: true }))
  await page.getByRole('heading', { name: 'Quorum' }).waitFor()
  expect(await page.getByRole('navigation').count()).toBe(0)
  await goTo(page, '/nowhere/%')
  await page.getByRole('heading', { name: 'No such page' }).waitFor()
})

test('if the broker hangs or dies, the page shows the outage and later recovers automatically', async () => {
  const page = await openAs('admin')
  const healthy = page.getByText('The cluster is healthy')
  const notice = page.getByText('Broker 1 has not responded since')
  await healthy.waitFor()
  await checkPage(page, 'overview-new')

  cluster.process(1).signal('SIGSTOP')
  await notice.waitFor().finally(() => cluster.process(1).signal('SIGCONT'))
  await notice.waitFor({ state: 'detached' })

  await killBroker(cluster, 1)
  await notice.waitFor()
  await page.getByText('Out of date').waitFor()
  expect(await healthy.count()).toBe(0)
  await checkPage(page, 'overview-lost')
  await cluster.start(1)
  await healthy.waitFor()
})
