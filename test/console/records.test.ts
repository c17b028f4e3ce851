import { buffer } from 'node:stream/consumers'
import { crc32 } from 'node:zlib'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import kafkajs, { type Message, type Producer } from 'kafkajs'
import type { Locator, Page } from 'playwright-core'
import { killBroker, startTestCluster, type TestCluster } from '../support/cluster.ts'
import { http, urlOf } from '../support/http.ts'
import { kafkaClient, withAdmin } from '../support/kafka.ts'
import { consoleUrl, goTo, useBrowser } from './support/browser.ts'
import { checkPage } from './support/check-page.ts'
import { seeColumn } from './support/columns.ts'
import { button, enter, field, press, sees } from './support/find.ts'
import { pressOn } from './support/keyboard.ts'

const browser = useBrowser()
let cluster: TestCluster
let producer: Producer

const firstMs = Date.parse('2026-03-01T12:00Z')
const markup = '<img src=x onerror=alert(1)>'
const numbered = (length: number): number[] => Array.from({ length }, (_, index) => index)
const orders = (...ids: number[]): string[] => ids.map((id) => `order-${id}`)
const send = (topic: string, messages: Message[]) =>
  producer.send({ topic, messages, compression: kafkajs.CompressionTypes.GZIP })
const open = (address: string): Promise<Page> => browser.open(consoleUrl(cluster, `/topics/${address}`))
const opener = (page: Page, offset: number): Locator =>
  page.getByRole('button', { name: `offset ${offset} of partition 0` })
const shown = (page: Page, name: string) => page.getByRole('group', { name, exact: true }).textContent()

async function submit(page: Page, label: string, text: string): Promise<void> {
  await field(page, label).fill(text)
  await page.keyboard.press('Enter')
}

beforeAll(async () => {
  cluster = await startTestCluster({
    brokers: 1,
    settings: { 'message.max.bytes': '30000000', 'log.retention.ms': '-1', 'transaction.state.log.num.partitions': '1' }
  })
  const kafka = kafkaClient(cluster.bootstrap)
  const small = ['large', 'hostile', 'typed', 'notes', 'mail', 'mail.dlq', 'clicks', 'payments']
  const topics = [
    ...['orders', 'hashed'].map((topic) => ({ topic, numPartitions: 3 })),
    ...small.map((topic) => ({ topic, numPartitions: 1 }))
  ]
  await withAdmin(kafka, (admin) => admin.createTopics({ topics }))
  producer = kafka.producer()
  await producer.connect()
  await send(
    'orders',
    numbered(14).map((id) => ({
      key: `order-${id}`,
      value: JSON.stringify({
        id,
        status: id % 4 === 0 ? 'open' : 'paid',
        to: { city: id % 5 === 0 ? 'Oslo' : 'Lyon' },
        items: ['tea', 'cup']
      }),
      headers: { source: 'shop' },
      timestamp: String(firstMs + id * 60_000)
    }))
  )
})
afterAll(async () => {
  await producer.disconnect()
  await cluster.dispose()
})

describe('reading', () => {
  test('filters records, opens a record and goes to the next page, using only the keyboard', async () => {
    const page = await open('orders?show=10')
    await seeColumn(page, 'Key', orders(13, 12, 11, 10, 9, 8, 7, 6, 5, 4))
    await press(page, 'Older records')
    await seeColumn(page, 'Key', orders(3, 2, 1, 0))
    await page.keyboard.type('/to.city = Oslo\n')
    await seeColumn(page, 'Key', orders(10, 5, 0))
    for (const key of ['ArrowDown', 'j', 'Enter']) await page.keyboard.press(key)
    expect(await shown(page, 'Value')).toContain('{\n  "id": 5,')
    expect(await shown(page, 'Headers')).toBe('source: shop')
  })

  test('jumps to a time, a key or an offset, and keeps the offset range until the user presses Refresh', async () => {
    const page = await open('orders?from=time')
    await submit(page, 'From (local time)', '2026-03-01 12:12')
    await seeColumn(page, 'Key', orders(12, 13))
    await send('orders', [{ key: 'order-14', value: '{}' }])
    await page.reload()
    await seeColumn(page, 'Key', orders(12, 13))
    await button(page, 'Refresh').click()
    await seeColumn(page, 'Key', orders(12, 13, 14))

    await page.getByRole('radio', { name: 'Key' }).check()
    await submit(page, 'Exact key', 'order-1')
    await seeColumn(page, 'Key', orders(1))

    const partition = crc32('a') % 3
    await send(
      'hashed',
      ['a', 'b', 'a'].map((key) => ({ key, value: '', partition }))
    )
    await goTo(page, '/topics/hashed?from=key&at=a&hash=crc32')
    await seeColumn(page, 'Offset', ['2', '0'])
    await goTo(page, `/topics/hashed?from=offset&at=1&partition=${partition}`)
    await seeColumn(page, 'Offset', ['1', '2'])
  })

  test('a search pauses at the scan limit and can be resumed without losing its matches', async () => {
    for (const key of ['needle', 'hay', 'hay', 'needle'])
      await send('large', [{ key, value: Buffer.alloc(1_100_000, 'x') }])
    const page = await open('large?search=needle&look=1')
    await sees(page, 'read 2 of 4')
    await seeColumn(page, 'Offset', ['3'])
    await button(page, 'Continue').click()
    await seeColumn(page, 'Offset', ['3', '0'])
  })

  test('hides open and aborted transactions by default', async () => {
    const paying = kafkaClient(cluster.bootstrap).producer({ transactionalId: 'pay' })
    await paying.connect()
    const transaction = await paying.transaction()
    await transaction.send({ topic: 'payments', messages: [{ value: 'aborted' }] })
    await send('payments', [{ value: 'plain' }])
    const page = await open('payments')
    await sees(page, 'An open transaction is hiding the newest records of payments-0')
    await transaction.abort()
    await paying.disconnect()
    await page.reload()
    await seeColumn(page, 'Value', ['plain'])
    await button(page, 'Options').click()
    await page.getByLabel('Include uncommitted').check()
    await seeColumn(page, 'Value', ['plain', 'aborted'])
  })

  test('shows markup in records as literal text, and truncates a huge record', async () => {
    const huge = Buffer.alloc(20_000_000, 'x')
    await send('hostile', [
      { key: markup, value: '{"n":9007199254740993,"n":1.10}', headers: { [markup]: '<script>alert(1)</script>' } },
      { key: null, value: '' },
      { key: '', value: null },
      { key: 'a\u202Eb\u0007', value: Buffer.from([0, 0, 0, 0, 42]) }
    ])
    await producer.send({ topic: 'hostile', messages: [{ key: 'huge', value: huge }] })
    const page = await open('hostile?from=oldest')
    await seeColumn(page, 'Key', [markup, 'null', 'empty', 'a⟨U+202E⟩b␇', 'huge'])
    await sees(page, 'id 42 is not in the registry')
    await opener(page, 0).click()
    expect(await shown(page, 'Value')).toBe('{\n  "n": 9007199254740993,\n  "n": 1.10\n}')
    expect(await shown(page, 'Headers')).toBe(`${markup}: <script>alert(1)</script>`)
    await button(page, 'Options').click()
    await checkPage(page, 'records-hostile')

    await opener(page, 0).click()
    await opener(page, 4).click()
    expect((await shown(page, 'Value'))?.length).toBe(256 * 1024 + 1)
    const [download] = await Promise.all([page.waitForEvent('download'), page.getByLabel('Download value').click()])
    expect((await buffer(await download.createReadStream())).equals(huge)).toBe(true)

    await field(page, 'Read keys as').selectOption('hex')
    await page.reload()
    await sees(page, '68 75 67 65')
  })
})

describe('writing', () => {
  test('writes a record, then copies it to write a tombstone, using only the keyboard', async () => {
    const page = await open('notes')
    const dialog = page.getByRole('dialog')
    await sees(page, 'No records yet')
    await press(page, 'Write record')
    await enter(dialog, 'Key', 'note-1')
    await enter(dialog, 'Value', "it's here")
    await press(dialog, 'Add header')
    await enter(dialog, 'Name of header 1', 'by')
    await enter(dialog, 'Timestamp (local time)', '2026-03-01 12:00')
    await checkPage(page, 'write-record')
    await press(dialog, 'Write to notes')
    await sees(page, '2026-03-01 12:00:00')
    await page.keyboard.type('j\n')
    expect(await shown(page, 'Headers')).toBe('by: empty')

    await press(page, 'Copy to form')
    await pressOn(field(dialog, 'Null value'), 'Space')
    await page.keyboard.press('Enter')
    await seeColumn(page, 'Value', ['null', "it's here"])
    await seeColumn(page, 'Key', ['note-1', 'note-1'])
  })

  test('encodes records with the schema of any subject, and decodes Avro and Protobuf records', async () => {
    const schemas = {
      AVRO: '{"type":"record","name":"Sale","fields":[{"name":"id","type":"long"}]}',
      PROTOBUF: 'syntax = "proto3"; message Sale { int64 id = 1; }'
    }
    const page = await open('typed?search=id = 9007199254740993')
    const dialog = page.getByRole('dialog')
    for (const [schemaType, schema] of Object.entries(schemas)) {
      await http(`${urlOf(cluster)}/subjects/shop.${schemaType}/versions`, { json: { schemaType, schema } })
      await button(page, 'Write record').click()
      await field(dialog, 'Value encoding').selectOption('schema')
      await field(dialog, 'Value').fill('{"id":"many"}')
      await submit(page, 'Value subject', `shop.${schemaType}`)
      await sees(dialog, 'The value does not match schema')
      await field(dialog, 'Value').fill('{"id":9007199254740993}')
      await button(dialog, 'Write to typed').click()
    }
    await seeColumn(page, 'Format', ['Protobuf', 'Avro'])
  })

  test('resends dead letters byte for byte and oldest first, using only the keyboard', async () => {
    await send('mail.dlq', [
      { value: Buffer.from([255, 0]), headers: { why: 'late' } },
      { value: null },
      { value: 'third' }
    ])
    const page = await open('mail.dlq')
    await pressOn(field(page, 'Select offset 2 of partition 0'), 'Space')
    await press(page, 'Select all')
    await press(page, 'Resend')
    await checkPage(page, 'resend')
    await press(page, 'Resend 3 records')
    await sees(page, 'Resent 3 records to mail.')
    await goTo(page, '/topics/mail?from=oldest')
    await seeColumn(page, 'Value', ['ff 00 not UTF-8', 'null', 'third'])
    await opener(page, 0).click()
    expect(await shown(page, 'Headers')).toBe('why: late')
  })
})

test('a live tail misses no records when it is paused or hidden, when a broker fails, or when a burst of records arrives', async () => {
  const page = await open('clicks?from=live')
  const setHidden = (isHidden: boolean) =>
    page.evaluate(`Object.defineProperty(document, 'hidden', { value: ${isHidden}, configurable: true })
      document.dispatchEvent(new Event('visibilitychange'))`)
  await sees(page, 'Following')
  await send('clicks', [{ value: 'first' }])
  await seeColumn(page, 'Value', ['first'])
  await press(page, 'Pause')
  await send('clicks', [{ value: 'paused' }])
  await checkPage(page, 'records-live')
  await seeColumn(page, 'Value', ['first'])
  await press(page, 'Resume')
  await seeColumn(page, 'Value', ['paused', 'first'])

  await Promise.all([page.waitForEvent('requestfailed', (request) => request.url().endsWith('/tail')), setHidden(true)])
  await send('clicks', [{ value: 'hidden' }])
  await setHidden(false)
  await killBroker(cluster, 1)
  await sees(page, 'Connecting')
  await cluster.start(1)
  await cluster.ready(60_000)
  await seeColumn(page, 'Value', ['hidden', 'paused', 'first'])

  await send(
    'clicks',
    numbered(52).map((index) => ({ value: `burst-${index}` }))
  )
  await page.getByRole('link', { name: '2 more were skipped here' }).click()
  await seeColumn(page, 'Value', ['burst-1', 'burst-0'])
})
