// Follows one link from its creation to a failover. The tests run in order.
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { callOperation } from '../support/clients/admin-api.ts'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { consoleUrl, goTo, useBrowser } from './support/browser.ts'
import { checkPage } from './support/check-page.ts'
import { button, follow, sees } from './support/find.ts'

const browser = useBrowser()
let source: TestCluster
let standby: TestCluster

beforeAll(async () => {
  await Promise.all([
    startTestCluster({ brokers: 1 }).then((cluster) => (source = cluster)),
    startTestCluster({ brokers: 1, settings: { 'broker.rack': 'west/a' } }).then((cluster) => (standby = cluster))
  ])
  await callOperation(source, 'topics create', { topic: 'orders', partitions: 2 })
}, 120_000)
afterAll(() => Promise.all([source?.dispose(), standby?.dispose()]), 60_000)

async function link(command: string, input: object = {}): Promise<void> {
  expect(await callOperation(standby, `link ${command}`, { name: 'dr', ...input })).toMatchObject({ status: 200 })
}

test('a link shows its recovery point, and its mirror topics explain why they cannot be changed', async () => {
  const page = await browser.open(consoleUrl(standby, '/links'))
  await sees(page, `gregor link create NAME --source HOST:9092 --bootstrap ${standby.bootstrap}`)
  await link('create', { bootstrap: [source.bootstrap] })
  await page.reload()
  await sees(page, /^Recovery point\s*\d+\.\d s$/)
  await sees(page, /^orders\s*Copying\s*2\s*0\s*\d\.\d s$/)

  await goTo(page, '/topics')
  await sees(page, /^orders\s+mirror$/)
  await goTo(page, '/topics/orders/partitions')
  for (const action of ['Write record', 'Delete records', 'Add partitions'])
    expect(await button(page, action).getAttribute('title')).toBe('Read-only mirror of link dr')
  await goTo(page, '/topics/orders/configs')
  expect(await button(page, 'Edit retention.ms').getAttribute('title')).toMatch('Link dr copies this config')
  expect(await button(page, 'Edit min.insync.replicas').getAttribute('aria-disabled')).toBeNull()
  await follow(page, 'dr')
  await sees(page, 'Fail over if the source is lost')

  await goTo(page, '/brokers')
  await sees(page, /^Site west\s*1 of 1 broker up$/)
  const trimmed = await callOperation(standby, 'topics trim', { topic: 'orders', before: 'latest' })
  expect(trimmed.text).toMatch('orders was not trimmed: it is a read-only mirror of link dr.')
}, 120_000)

test('a paused link shows the command that resumes it, and a failover shows what was lost', async () => {
  await link('pause')
  await killBroker(source, 1)
  const page = await browser.open(consoleUrl(standby, '/links'))
  await sees(page, `gregor link resume dr --bootstrap ${standby.bootstrap}`)
  await checkPage(page, 'links-paused')

  await link('failover')
  await page.reload()
  await sees(page, /The failover of 1 topic lost up to [\d.]+ s/)
  await sees(page, `gregor link reverse dr --dry-run --source ${standby.bootstrap} --bootstrap ${source.bootstrap}`)
  await follow(page, 'orders')
  expect(await button(page, 'Write record').getAttribute('aria-disabled')).toBeNull()
}, 120_000)
