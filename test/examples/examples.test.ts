// Runs each example by following its README, and checks the results.
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { blocksOf } from '../docs/blocks.ts'
import { type TestCluster, startTestCluster } from '../support/brokers/cluster.ts'
import { urlOf } from '../support/clients/http.ts'
import { kafkaClient } from '../support/clients/kafka.ts'
import { freePorts } from '../support/brokers/ports.ts'
import { readAll } from '../support/clients/reader.ts'
import { runOk } from '../support/run.ts'
import { repository } from '../support/sources.ts'
import { until } from '../support/until.ts'
import { type Example, type ExampleOptions, messageToPage, startExample } from './example.ts'

let cluster: TestCluster
const started: Example[] = []
/** This example takes 30 seconds, so it runs concurrently with the other examples. */
let exactlyOnce: Example

beforeAll(async () => {
  cluster = await startTestCluster({ settings: { 'group.initial.rebalance.delay.ms': '0' } })
  await followTutorial()
  exactlyOnce = await start('exactly-once')
}, 60_000)
afterAll(async () => {
  await Promise.all(started.map((example) => example.stop()))
  await cluster?.dispose()
}, 60_000)

/** New users run the examples on the cluster that they used for the tutorial. */
async function followTutorial(): Promise<void> {
  const page = await readFile(join(repository, 'docs/start/getting-started.md'), 'utf8')
  const { text } = blocksOf(page.slice(page.indexOf('## Write and read records')))[0]!
  expect(text).toContain('gregor produce')
  const variables = `PATH='${join(repository, 'node_modules/.bin')}':$PATH GREGOR_BOOTSTRAP=${cluster.bootstrap}`
  await runOk('bash', ['-ec', `export ${variables}\n${text}`])
}

async function start(name: string, command?: ExampleOptions['command']): Promise<Example> {
  const [port] = await freePorts(1)
  const options = { name, bootstrap: cluster.bootstrap, adminUrl: urlOf(cluster, 1), port: port! }
  const example = startExample(command === undefined ? options : { ...options, command })
  started.push(example)
  return example
}

/** Starts an example that has a web page, and waits until the page is served. */
async function startPage(name: string, command?: ExampleOptions['command']): Promise<Example> {
  const example = await start(name, command)
  await until(`${name} has a page`, () => example.output().includes('Open http://localhost:'))
  const page = await (await fetch(example.url)).text()
  expect(page).toMatch(/^<!doctype html>/)
  // The page must not load anything from another host.
  expect(page).not.toMatch(/(?:src|href|url)\s*[=(]\s*["']?(?:https?:)?\/\//)
  return example
}

/** Checks that Ctrl-C stops the example promptly and without errors. */
async function expectCleanStop(example: Example): Promise<void> {
  const before = performance.now()
  expect({ code: await example.stop(), output: example.output() }).toEqual({
    code: 0,
    output: expect.not.stringMatching(/error/i)
  })
  expect(performance.now() - before).toBeLessThan(5000)
}

const recordsOf = (topic: string) => readAll(cluster.layout, topic, { partitions: 3 })

interface Recommendations {
  readonly clicks: number
  readonly recommended: readonly {
    readonly film: number
    readonly because: number
    readonly both: number
    readonly of: number
  }[]
}

test('recommendations: suggests other films that the same visitors have viewed', async () => {
  const withVisitors = await startPage('recommendations')
  await messageToPage(`${withVisitors.url}/live?visitor=me`, ({ clicks }: Recommendations) => clicks > 100)
  const click = { method: 'POST', body: JSON.stringify({ visitor: 'me', film: 8 }) }
  expect((await fetch(`${withVisitors.url}/clicks`, click)).status).toBe(204)
  const onNothing = { method: 'POST', body: JSON.stringify({ visitor: 'me', film: 1000 }) }
  expect((await fetch(`${withVisitors.url}/clicks`, onNothing)).status).toBe(400)
  await messageToPage(
    `${withVisitors.url}/live?visitor=me`,
    ({ recommended }: Recommendations) => recommended.length > 0
  )
  await expectCleanStop(withVisitors)

  // If there are no new clicks, a restarted server must compute the same recommendations.
  const site = await startPage('recommendations', ['node', 'server.js'])
  const clicks = await recordsOf('clicks')
  const { recommended } = await messageToPage(
    `${site.url}/live?visitor=me`,
    (message: Recommendations) => message.clicks === clicks.length
  )
  const visitorsOf = (film: number) =>
    new Set(clicks.filter(({ value }) => value === String(film)).map(({ key }) => key))
  for (const { film, because, both, of } of recommended) {
    const visitors = visitorsOf(because)
    const common = [...visitorsOf(film)].filter((visitor) => visitors.has(visitor))
    expect({ film, because, both, of }).toEqual({ film, because: 8, both: common.length, of: visitors.size })
  }
  expect(recommended.length).toBeGreaterThan(0)
  await expectCleanStop(site)
}, 60_000)

test('web-analytics: counts views and visitors, and continues after a restart of the site', async () => {
  const first = await start('web-analytics')
  await until('the site is served', () => first.output().includes('Open http://localhost:'))
  const view = async ({ url }: Example, visitor: string) =>
    (await fetch(`${url}/pricing`, { headers: { cookie: `visitor=${visitor}` } })).text()
  for (const visitor of ['ada', 'ben', 'ada']) expect(await view(first, visitor)).toMatch('Earlier views')
  await expectCleanStop(first)

  const site = await startPage('web-analytics')
  const totals = async () => (await fetch(`${urlOf(cluster, 2)}/v1/tables/visit_totals/pricing`)).text()
  await until('the view has counted the visits', async () => (await totals()).includes('"views":3'))
  expect(await view(site, 'cy')).toMatch('Earlier views: 3. Visitors: 2.')
  expect(await recordsOf('visits')).toHaveLength(5)
  await expectCleanStop(site)
}, 60_000)

test('measurements: shows per-second values from this machine and from other machines', async () => {
  const chart = await startPage('measurements')
  interface Second {
    readonly key: string
    readonly second: number
    readonly low: number
    readonly high: number
    readonly average: number
  }
  const [here] = await messageToPage(`${chart.url}/live`, ([first]: Second[]) => first !== undefined)
  expect(here!.key).toMatch(/\/core \d+$/)
  expect(here!.low).toBeGreaterThanOrEqual(0)
  expect(here!.average).toBeGreaterThanOrEqual(here!.low)
  expect(here!.high).toBeGreaterThanOrEqual(here!.average)
  expect(here!.high).toBeLessThanOrEqual(100)

  const second = Math.floor(Date.now() / 1000)
  const measured = [
    [0, '10'],
    [400, '60'],
    [999, '20'],
    [1000, '5']
  ] as const
  const producer = kafkaClient(cluster.bootstrap).producer()
  await producer.connect()
  await producer.send({
    topic: 'measurements',
    messages: measured.map(([ms, value]) => ({ key: 'mill/core 1', value, timestamp: String(second * 1000 + ms) }))
  })
  await producer.disconnect()
  const ofMill = (row: Second) => row.key === 'mill/core 1' && row.second === second
  const seconds = await messageToPage(`${chart.url}/live`, (some: Second[]) => some.some(ofMill))
  expect(seconds.find(ofMill)).toEqual({ key: 'mill/core 1', second, low: 10, high: 60, average: 30 })
  await expectCleanStop(chart)
}, 60_000)

test('event-sourcing: derives state from events, and the table survives a restart', async () => {
  type Order = {
    readonly state: string
    readonly cents: number
    readonly history: readonly { readonly state: string }[]
  }
  type Message = readonly (readonly [string, Order])[]
  const shop = await startPage('event-sourcing')
  const happen = async (state: string, details = {}) =>
    (await fetch(`${shop.url}/orders/T-1/${state}`, { method: 'POST', body: JSON.stringify(details) })).status
  const becomes = async (state: string) => {
    const isIt = ([id, order]: readonly [string, Order]) => id === 'T-1' && order.state === state
    return (await messageToPage(`${shop.url}/live`, (orders: Message) => orders.some(isIt))).find(isIt)![1]
  }

  expect(await happen('paid')).toBe(409)
  expect(await happen('placed', { item: 'Milk jug', cents: 2200 })).toBe(202)
  await becomes('placed')
  expect(await happen('shipped')).toBe(409)
  // Two concurrent `paid` events for the same order must result in one payment.
  await Promise.all([happen('paid'), happen('paid')])
  await becomes('paid')
  expect(await happen('packed')).toBe(202)
  const packed = await becomes('packed')
  expect(packed).toMatchObject({ item: 'Milk jug', cents: 2200 })
  expect(packed.history.map(({ state }) => state)).toEqual(['placed', 'paid', 'packed'])
  const otherOrders = async () =>
    (await messageToPage(`${shop.url}/live`, (orders: Message) => orders.length > 0)).length > 5
  await until('others have ordered too', otherOrders)
  await expectCleanStop(shop)

  const again = await startPage('event-sourcing', ['node', 'server.js'])
  const shownStates = async () => {
    const orders = await messageToPage(`${again.url}/live`, (message: Message) => message.length > 0)
    return new Map(orders.map(([id, { state }]) => [id, state]))
  }
  expect((await shownStates()).get('T-1')).toBe('packed')
  const events = await recordsOf('order-events')
  const lastStates = new Map(events.map(({ key, value }) => [key, JSON.parse(value!).state as string]))
  // An event that was written just before the stop is applied only after the restart.
  await until('the table matches the events', async () => isDeepStrictEqual(await shownStates(), lastStates))
  await expectCleanStop(again)
}, 60_000)

test('logs: collects every line of every program, and supports search and alerts', async () => {
  const logs = await start('logs')
  const greet = 'for (let i = 0; i < 500; i++) console.log(`greeting ${i}`); console.error("ready to go")'
  const greeter = await start('logs', ['node', 'collect.js', 'greeter', process.execPath, '-e', greet])
  expect(await greeter.ended).toBe(0)
  const search = await start('logs', ['node', 'search.js', 'greeting 49'])
  expect(await search.ended).toBe(0)
  const found = search.output().match(/greeter +greeting \d+/g)
  const numbers = [49, ...Array.from({ length: 10 }, (_, index) => 490 + index)]
  expect(found).toEqual(numbers.map((number) => `greeter    greeting ${number}`))
  expect(search.output()).toMatch(/11 of [\d,]+ lines contain "greeting 49"/)

  await until('there is an alert', () => logs.output().includes('ALERT'))
  const [, last] = / ALERT {2}payments  5 errors within 10 seconds, the last one: (.*)/.exec(logs.output())!
  const errors = [...logs.output().matchAll(/payments +(ERROR .*)/g)].map(([, error]) => error)
  expect(errors.indexOf(last)).toBe(4)
  expect(await logs.stop()).toBe(0)
}, 60_000)

test('work-queue: every email is sent or dead-lettered even if a worker is killed', async () => {
  const queue = await start('work-queue')
  expect(await queue.ended).toBe(0)
  const output = queue.output()
  expect(output).toContain('worker 1 is dead')
  expect(new Set(output.match(/sent to \S+/g)).size).toBe(13)
  expect(output).toMatch(/^outbox-0@1 .* no tries left .*ben@down.example/m)
  expect(output).toMatch(/^outbox-0@2 .* rejected .*carl/m)
  expect(output).toContain('2 dead letters in dlq.outbox.')
}, 90_000)

test('exactly-once: no record is lost or processed twice when workers are killed', async () => {
  expect(await exactlyOnce.ended).toBe(0)
  const output = exactlyOnce.output()
  expect(output.match(/kill -9 \d+/g)).toHaveLength(4)
  expect(output).toContain('1000 placed, 1000 charged, 1000 shipped')
  expect(output).toContain('0 charged, 0 shipped')
  const [, ordered, charged] = /Money +(.*) ordered, (.*) charged/.exec(output)!
  expect(charged).toBe(ordered)
  expect(output).toContain('Every step happened exactly once.')
}, 90_000)
