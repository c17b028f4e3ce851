import { buffer } from 'node:stream/consumers'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import kafkajs, { type Message, type Producer } from 'kafkajs'
import type { Locator, Page } from 'playwright-core'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { kafkaClient, withAdmin } from '../support/clients/kafka.ts'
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
  const small = [
    'large',
    'hostile',
    'typed',
    'notes',
    'mail',
    'mail.dlq',
    'clicks',
    'payments',
    'refunds',
    'mixed',
    'late'
  ]
  const topics = [
    ...['orders', 'hashed', 'counts', 'copies'].map((topic) => ({ topic, numPartitions: 3 })),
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

    await send(
      'hashed',
      ['x', 'b', 'x'].map((key) => ({ key, value: '', partition: 1 }))
    )
    await goTo(page, '/topics/hashed?from=offset&at=1&partition=1')
    await seeColumn(page, 'Offset', ['1', '2'])
  })

  test('finds a key in whichever partition its producers chose', async () => {
    const messages = numbered(3).map((partition) => ({
      key: 'a',
      value: '',
      partition,
      timestamp: String(firstMs + partition)
    }))
    await send('hashed', messages)
    await seeColumn(await open('hashed?from=key&at=a'), 'Partition', ['2', '1', '0'])
  })

  test('a reload shows the newest records, and an old range says that it is old', async () => {
    await send('late', [{ value: 'early' }])
    const page = await open('late?search=wanted')
    await sees(page, 'No matching records')
    await send('late', [{ value: 'wanted' }])
    await page.reload()
    await seeColumn(page, 'Value', ['wanted'])
    await send('late', [{ value: 'wanted too' }])
    await button(page, 'Refresh').click()
    await seeColumn(page, 'Value', ['wanted too', 'wanted'])

    await goTo(page, '/topics/late?from=oldest&search=wanted&range=0:0-1')
    await sees(page, 'The topic has newer records, which were not read.')
    await checkPage(page, 'records-old-range')
    await button(page, 'Refresh').click()
    await seeColumn(page, 'Value', ['wanted', 'wanted too'])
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

  test('warns that a saved file is incomplete if an open transaction hides some records', async () => {
    await send('refunds', [{ value: 'visible' }])
    const refunding = kafkaClient(cluster.bootstrap).producer({ transactionalId: 'refund' })
    await refunding.connect()
    const transaction = await refunding.transaction()
    await transaction.send({ topic: 'refunds', messages: [{ value: 'hidden' }] })
    const page = await open('refunds')
    await button(page, 'Save').click()
    await field(page, 'Records to save').selectOption('all')
    await button(page, 'Save file').click()
    await sees(page, 'Saved 1 record. Some records of the topic are not included.')
    await transaction.abort()
    await refunding.disconnect()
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

describe('searching and saving', () => {
  const long = (value: bigint): Buffer => Buffer.from(value.toString(16).padStart(16, '0'), 'hex')
  const note = 'x'.repeat(300_000)

  beforeAll(() =>
    send('mixed', [
      { key: '007', value: `{"name":"M\\u00fcller","total":150.50,"note":"${note}"}` },
      { key: long(9007199254740993n), value: Buffer.from('81a5746f74616cccc8', 'hex') },
      { key: '=1+1', value: 'a => b' },
      { key: 'raw', value: Buffer.from('08ff01ff07', 'hex') }
    ])
  )

  test('shows how a filter was interpreted, labels guessed formats, and reports records that it could not search', async () => {
    const page = await open('mixed?from=oldest&search=total>100')
    await seeColumn(page, 'Key', ['007', '9007199254740993 Long (guess)'])
    await seeColumn(page, 'Format', ['JSON', 'MessagePack (guess)'])
    await sees(page, 'Matches if total is greater than 100')
    await checkPage(page, 'records-filter')
    await submit(page, 'Filter', 'Meier')
    await sees(page, 'Nothing found in the records that could be read')
    await sees(page, '1 record could not be decoded (value: not UTF-8)')
    await submit(page, 'Filter', 'a => b')
    await seeColumn(page, 'Key', ['=1+1'])
    await submit(page, 'Filter', 'total => 100')
    await sees(page.getByRole('alert'), 'because => is not an operator')
    await goTo(page, '/topics/orders?search=staus:open')
    await sees(page, 'No record has a field staus.')
  })

  test("finds a Long key in the partition that Java's producer chooses", async () => {
    await send(
      'counts',
      numbered(9).map((id) => ({ key: long(BigInt(id)), value: `count-${id}` }))
    )
    const page = await open('counts?from=key&at=0')
    for (const id of numbered(4)) {
      await submit(page, 'Exact key', String(id))
      await seeColumn(page, 'Value', [`count-${id}`])
    }
    await button(page, 'Options').click()
    await field(page, 'Read keys as').selectOption('Long')
    await seeColumn(page, 'Key', ['3'])
  })

  test('saves the complete records of the page, or of the whole range', async () => {
    async function save(page: Page, format: string, extent: string): Promise<string> {
      await field(page, 'File format').selectOption(format)
      await field(page, 'Records to save').selectOption(extent)
      const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Save file').click()])
      return (await buffer(await download.createReadStream())).toString()
    }
    const page = await open('mixed')
    await button(page, 'Save').click()
    await checkPage(page, 'save-records')
    const lines = (await save(page, 'csv', 'shown')).split('\r\n')
    expect(lines[0]).toMatch(/^\ufefftopic,partition,/)
    expect(lines.slice(1, -1).map((line) => line.split(',')[4])).toEqual([
      `"'007"`,
      `"'9007199254740993"`,
      `"'=1+1"`,
      '"raw"'
    ])
    expect(lines[1]).toContain(note)

    await goTo(page, '/topics/orders?show=10&search=id<12')
    await sees(page, 'Older records')
    for (const [extent, ids] of [
      ['shown', numbered(12).slice(2)],
      ['all', numbered(12)]
    ] as const) {
      await button(page, 'Save').click()
      const saved = (await save(page, 'jsonl', extent)).trim().split('\n')
      expect(saved.map((line): number => JSON.parse(line).value.id).toSorted((a, b) => a - b)).toEqual(ids)
    }

    await button(page, 'Older records').click()
    await seeColumn(page, 'Key', orders(1, 0))
    await page.reload()
    await button(page, 'Save').click()
    expect((await save(page, 'jsonl', 'all')).trim().split('\n')).toHaveLength(12)
  })
})

describe('writing', () => {
  test('copying or resending a record preserves its bytes and its partition', async () => {
    const schema = '{"type":"object"}'
    const registered = await http(`${urlOf(cluster)}/subjects/copies-value/versions`, {
      json: { schemaType: 'JSON', schema }
    })
    const { id } = registered.json as { id: number }
    const tag = Buffer.from([0, 0, 0, 0, id])
    const messages = [
      { key: '', value: '\ufeff a\r\nb\r ', headers: { twice: ['1', ''], raw: Buffer.from([255, 0]) } },
      { key: Buffer.from([0, 0, 0, 7]), value: null },
      { key: null, value: Buffer.concat([tag, Buffer.from('{ "a" : 1.10 }\n')]) },
      { key: 'k', value: '{ "a" : 1 }', headers: { __value_schema_id: tag } }
    ]
    await send(
      'copies',
      messages.map((message) => ({ ...message, partition: 2 }))
    )
    const page = await open('copies?from=oldest')
    for (const offset of numbered(4)) {
      const row = page.getByRole('button', { name: `offset ${offset} of partition 2` })
      await row.click()
      await button(page, 'Copy to form').click()
      await button(page, 'Write to copies').click()
      await sees(page, `Wrote offset ${offset + 4} of copies-2.`)
      await row.click()
      await field(page, `Select offset ${offset} of partition 2`).check()
    }
    await button(page, 'Resend').click()
    await button(page, 'Resend 4 records').click()
    await sees(page, 'Resent 4 records to copies.')
    const response = await page.request.post(`${urlOf(cluster)}/console/api/topics/copies/records/save`, {
      headers: { 'X-Gregor-Console': '1' },
      data: { range: '2:0-12', format: 'exact' }
    })
    const events = [...(await response.text()).matchAll(/^data: (.*)$/gm)]
    const contents = events
      .map(([, data]): string => JSON.parse(data!).text)
      .join('')
      .match(/"key":.*/g)!
    expect(contents).toEqual(numbered(12).map((offset) => contents[offset % 4]))

    await page.getByRole('button', { name: 'offset 0 of partition 2' }).click()
    await button(page, 'Copy to form').click()
    await field(page, 'To topic').fill('notes')
    await sees(page, 'Topic notes has 1 partition, and this topic has 3.')
    await checkPage(page, 'copy-to-smaller-topic')
  })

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
