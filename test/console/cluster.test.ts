import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { DeleteTopicsApi } from '@gregor/protocol/messages/delete-topics'
import type { Page } from 'playwright-core'
import { callOperation } from '../support/clients/admin-api.ts'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { kafkaClient, withAdmin } from '../support/clients/kafka.ts'
import { rawClient } from '../support/clients/raw-client.ts'
import { until } from '../support/until.ts'
import { consoleUrl, goTo, useBrowser } from './support/browser.ts'
import { checkPage } from './support/check-page.ts'
import { button, press } from './support/find.ts'
import { pressOn, typeInto } from './support/keyboard.ts'

const browser = useBrowser()
let cluster: TestCluster

const topicOn = (topic: string, replicas: number[], minIsr = 1) => ({
  topic,
  replicaAssignment: [{ partition: 0, replicas }],
  configEntries: [{ name: 'min.insync.replicas', value: String(minIsr) }]
})

async function create(...topics: ReturnType<typeof topicOn>[]): Promise<void> {
  await withAdmin(kafkaClient(cluster.bootstrap), (admin) => admin.createTopics({ topics, timeout: 30_000 }))
}

/**
 * Creates a topic on broker 1. The replication throttle is so low that no other broker can finish copying the topic.
 */
async function createThrottled(topic: string): Promise<void> {
  await create({
    ...topicOn(topic, [1]),
    configEntries: [{ name: 'leader.replication.throttled.replicas', value: '*' }]
  })
  const producer = kafkaClient(cluster.bootstrap).producer({ createPartitioner: () => () => 0 })
  await producer.connect()
  for (let batch = 0; batch < 8; batch++) await producer.send({ topic, messages: [{ value: Buffer.alloc(900_000) }] })
  await producer.disconnect()
}

async function replicasOf(topic: string): Promise<string> {
  const { topics } = await withAdmin(kafkaClient(cluster.bootstrap), (admin) =>
    admin.fetchTopicMetadata({ topics: [topic] })
  )
  return topics[0]!.partitions[0]!.replicas.join()
}

const confirm = (page: Page, name: string) => pressOn(page.getByRole('dialog').getByRole('button', { name }))
const problems = (page: Page) => page.getByRole('list', { name: 'Problems' }).getByRole('listitem')

beforeAll(async () => {
  cluster = await startTestCluster({
    settings: { 'gregor.balance.enable': 'false', 'leader.replication.throttled.rate': '1' }
  })
  await create(topicOn('orders', [1, 3]))
})
afterAll(() => cluster.dispose())

describe('a healthy cluster', () => {
  test('a broker can be drained and undrained with the keyboard', async () => {
    const page = await browser.open(consoleUrl(cluster, '/brokers'))
    await page.getByRole('link', { name: 'Broker 3' }).waitFor()
    for (const key of ['j', 'j', 'k', 'j', 'j', 'Enter']) await page.keyboard.press(key)
    await page.getByText(cluster.layout.brokers[2]!.dataFolder).waitFor()
    await checkPage(page, 'broker')

    // The dialog requests the preview only once, and a broker that has just started may not have reported yet.
    await until('all brokers have reported their disk usage', async () => {
      const { status, text } = await callOperation(cluster, 'brokers drain preview', { id: 3 })
      return status === 200 && !text.includes('"warning"')
    })
    await press(page, 'Drain')
    await page.getByText('Other brokers have space for the 1 replica').waitFor()
    await page.getByText('gregor brokers drain 3').waitFor()
    await confirm(page, 'Drain broker 3')
    await page.getByText('Broker 3 has no replicas left').waitFor()
    await until('orders has left broker 3', async () => (await replicasOf('orders')) === '1,2')

    await press(page, 'Return to service')
    await confirm(page, 'Return broker 3')
    await button(page, 'Drain').waitFor()
    await goTo(page, '/brokers/3/configs?search=gregor.balance')
    await page.getByText('gregor.balance.enable').first().waitFor()
  })

  test('a voter can be removed and added again', async () => {
    const page = await browser.open(consoleUrl(cluster, '/quorum'))
    const margin = page.getByRole('status')
    await margin.getByText('3 of 3 voters up: 1 may fail').waitFor()
    await checkPage(page, 'quorum')
    await press(page, 'Remove voter 3')
    await page.getByRole('dialog').getByText('2 of 2 voters up: one failure would stop metadata changes').waitFor()
    await confirm(page, 'Remove voter 3')
    await margin.getByText('2 of 2 voters up').waitFor()
    await page.getByRole('dialog').waitFor({ state: 'detached' })

    await press(page, 'Add voter 3')
    await confirm(page, 'Add voter 3')
    await margin.getByText('3 of 3 voters up').waitFor()
  })

  test('the charts have a line for each broker', async () => {
    const page = await browser.open(consoleUrl(cluster, '/charts'))
    await page.getByRole('img', { name: /^Memory: (?:broker \d at most [\d.]+ MiB(?:, )?){3}$/ }).waitFor()
    await checkPage(page, 'charts')
  })
})

describe('with broker 3 down', () => {
  beforeAll(async () => {
    await create(topicOn('single', [3]), topicOn('payments', [1, 3], 2), topicOn('clicks', [1, 2, 3]))
    await createThrottled('audit')
    await killBroker(cluster, 3)
  })

  test('the overview shows the dead broker first, and lists each consequence with its start time and runbook', async () => {
    const page = await browser.open(consoleUrl(cluster))
    const titles = [
      `Broker 3 at 127.0.0.1:${cluster.layout.brokers[2]!.kafkaPort} is down`,
      '1 partition has no leader',
      '1 partition rejects writes with acks=all',
      'One more failure will stop the quorum',
      '1 partition is under-replicated'
    ]
    const card = problems(page).first()
    await until('the problems are listed in order', async () => {
      const shown = await card.locator('h3').allTextContents()
      return shown.filter((title) => titles.includes(title)).join() === titles.join()
    })
    await page.getByText('1 problem needs attention').waitFor()
    await checkPage(page, 'overview-cause')
    await pressOn(card.locator('summary'))
    const refusing = card.locator('.finding').filter({ hasText: 'rejects writes' })
    expect(await refusing.innerText()).toMatch(/since [\d: -]+\n.*Broker 3 is down.*which is 2.*payments-0/s)
    await checkPage(page, 'overview-problems')

    await pressOn(refusing.getByRole('link', { name: 'What to do' }))
    await page.getByRole('dialog').getByText('NOT_ENOUGH_REPLICAS').waitFor()
    await checkPage(page, 'runbook')
    await pressOn(page.getByRole('link', { name: 'broker-down' }))
    await page.getByRole('dialog', { name: 'Runbook: broker-down' }).waitFor()

    await goTo(page, '/brokers')
    await page.getByRole('row', { name: /Broker 3.*Fenced since/ }).waitFor()
    await checkPage(page, 'brokers')
  })

  test('a slow reassignment shows its progress and can be cancelled', async () => {
    const page = await browser.open(consoleUrl(cluster, '/reassignments'))
    await press(page, 'Move a partition')
    await typeInto(page.getByLabel('Topic'), 'audi')
    await page.getByText('There is no topic audi.').waitFor()
    await page.keyboard.type('t')
    expect(await page.getByLabel('Broker 3 · fenced').isDisabled()).toBe(true)
    await pressOn(page.getByLabel('Broker 2'), 'Space')
    await page.getByText('"replicas":[1,2]').waitFor()
    await checkPage(page, 'move-dialog')
    await confirm(page, 'Move audit-0')
    await page.getByText(/Broker 2 has .* of [\d.]+ MiB/).waitFor()
    await checkPage(page, 'reassignments')

    await press(page, 'Stop moving audit-0')
    await confirm(page, 'Stop moving audit-0')
    await page.getByText('No partition is moving').waitFor()
    await until('audit is where it was', async () => (await replicasOf('audit')) === '1')
  })

  test('the broker can be removed once it has no replicas and the user has typed the broker id', async () => {
    const page = await browser.open(consoleUrl(cluster, '/brokers/3'))
    await page.getByText('Drain it first').waitFor()
    // The kafkajs admin client fails while any partition has no leader.
    const client = await rawClient(cluster.layout.brokers[0]!.kafkaPort)
    await client.request(DeleteTopicsApi, 4, { topicNames: ['single', 'payments', 'clicks'], timeoutMs: 30_000 })
    client.close()
    await press(page, 'Remove')
    expect(await button(page, 'Remove broker 3').isDisabled()).toBe(true)
    await page.keyboard.type('3')
    await confirm(page, 'Remove broker 3')
    await page.getByText('2 of 2 brokers up').waitFor()
  })

  test('without a quorum, the last running broker still serves the overview and shows the cause of the lost quorum', async () => {
    await killBroker(cluster, 2)
    const page = await browser.open(consoleUrl(cluster))
    const card = problems(page).first()
    await card.getByText(/^Broker 2 at .* does not respond$/).waitFor()
    await pressOn(card.locator('summary', { hasText: 'the metadata quorum has no reachable leader' }))
    await page.getByText('Partitions: not checked').waitFor()
    await checkPage(page, 'overview-no-quorum')
    await pressOn(card.locator('.finding', { hasText: 'no reachable leader' }).getByRole('link', { name: 'Why' }))
    await page.getByText('This broker cannot reach the quorum leader').waitFor()
    expect(await button(page, 'Remove voter 2').isDisabled()).toBe(true)
    // A graceful stop would wait for a controller.
    await killBroker(cluster, 1)
  })
})
