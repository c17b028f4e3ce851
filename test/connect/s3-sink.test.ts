import { logicalTypes, type Schema } from '@gregor/data'
import { bodyOf, listAll } from '@gregor/s3'
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals'
import { startTestStore, type TestStore } from '../support/servers/seaweed.ts'
import { bucketKeys, type Content, loadSink, runSink } from './support/file-sink.ts'
import { type Intercept, startStoreProxy } from './support/store-proxy.ts'

const CONFLUENT = 'io.confluent.connect.s3.S3SinkConnector'
let store: TestStore
let prefixes = 0
const cleanUps: (() => void)[] = []

beforeAll(async () => void (store = await startTestStore()))
afterEach(() => cleanUps.splice(0).forEach((cleanUp) => cleanUp()))
afterAll(() => store.dispose())

const numbers: Content[] = [0, 1, 2].map((value) => ({ value }))
const path = 'orders/orders+0+0000000000.json'

async function load(more: Record<string, string> = {}, name = 's3-sink') {
  const prefix = `run${prefixes++}`
  const own = name === CONFLUENT ? { 'flush.size': '3' } : { format: 'json', 'file.max.records': '3' }
  const { sink, context } = await loadSink(name, { ...bucketKeys(store), 'topics.dir': prefix, ...own, ...more })
  cleanUps.push(() => context.stop())
  async function objects() {
    const keys = (await listAll(store.bucket, `${prefix}/`)).map(({ key }) => key)
    const texts = await Promise.all(keys.map(async (key) => String(await store.bucket.get(key))))
    return Object.fromEntries(keys.map((key, at) => [key.slice(prefix.length + 1), texts[at]]))
  }
  return { sink, context, prefix, objects }
}

async function proxy(intercept: Intercept) {
  const { url, close } = await startStoreProxy(store.port, intercept)
  cleanUps.push(close)
  return { 'store.url': url }
}

describe("under Confluent's class name", () => {
  const format = (name: string) => ({ 'format.class': `io.confluent.connect.s3.format.${name}Format` })
  const fields = [
    {
      name: 'price',
      schema: { type: 'bytes', optional: false, name: logicalTypes.decimal, parameters: { scale: '2' } }
    },
    { name: 'day', schema: { type: 'int32', optional: false, name: logicalTypes.date } },
    { name: 'city', schema: { type: 'string', optional: false } }
  ] as const
  const valueSchema: Schema = { type: 'struct', optional: false, fields }
  const order = {
    valueSchema,
    value: [Buffer.from([1, 0]), 3, 'São Paulo & <more>+?#%'],
    timestamp: Date.parse('2026-01-02T03:00Z')
  }
  const partitioner = (name: string) => ({
    'partitioner.class': `io.confluent.connect.storage.partitioner.${name}Partitioner`
  })

  test.each([
    [format('avro.Avro'), 'partition=0/orders+0+0000000000.avro'],
    [format('parquet.Parquet'), 'partition=0/orders+0+0000000000.snappy.parquet'],
    [
      {
        ...format('json.Json'),
        's3.compression.type': 'gzip',
        'file.delim': '-',
        'filename.offset.zero.pad.width': '2'
      },
      'partition=0/orders-0-00.json.gz'
    ],
    [
      { ...format('json.Json'), ...partitioner('Field'), 'partition.field.name': 'city,day' },
      'city=São Paulo & <more>+?#%/day=3/orders+0+0000000000.json'
    ],
    [
      {
        ...format('json.Json'),
        ...partitioner('Daily'),
        'timestamp.extractor': 'Record',
        timezone: 'America/Los_Angeles'
      },
      'year=2026/month=01/day=01/orders+0+0000000000.json'
    ]
  ])('the config %j creates the object %s, which a second run recognizes', async (config, name) => {
    const { sink, context, objects } = await load(config, CONFLUENT)
    expect(await runSink(sink, context, [order, order, order, order])).toBe(3)
    expect(await runSink(sink, { ...context, id: 'reset' }, [order, order, order])).toBe(3)
    expect(Object.keys(await objects())).toEqual([`orders/${name}`])
  })

  test.each([
    [format('json.Json'), order, '{"price":"AQA=","day":3,"city":"São Paulo & <more>+?#%"}\n'],
    [
      { ...format('json.Json'), 'json.decimal.format': 'NUMERIC' },
      order,
      '{"price":2.56,"day":3,"city":"São Paulo & <more>+?#%"}\n'
    ],
    [
      { ...format('bytearray.ByteArray'), 'format.bytearray.separator': '\r\n' },
      { value: Buffer.from('raw') },
      'raw\r\n'
    ]
  ])("%j writes values in the same form as Confluent's connector", async (config, content, text) => {
    const { sink, context, objects } = await load(config, CONFLUENT)
    await runSink(sink, context, [content, content, content])
    expect(Object.values(await objects())).toEqual([text.repeat(3)])
  })
})

test('does not overwrite an object that appears just before the upload', async () => {
  const task = await load(
    await proxy(async ({ method }) => {
      if (method === 'PUT') await store.bucket.put(`${task.prefix}/${path}`, bodyOf(Buffer.from('7\n8\n9\n')))
      return false
    })
  )
  await expect(runSink(task.sink, task.context, numbers)).rejects.toThrow('already exists with other content')
  expect(await task.objects()).toEqual({ [path]: '7\n8\n9\n' })
})

test('recognizes its own object if the response to the upload is lost', async () => {
  let isLost = false
  const { sink, context, objects } = await load(
    await proxy(({ method }, response) => {
      if (method !== 'PUT' || isLost) return false
      isLost = true
      response.writeHead = () => response.destroy()
      return false
    })
  )
  expect(await runSink(sink, context, numbers)).toBe(3)
  expect([isLost, await objects()]).toEqual([true, { [path]: '0\n1\n2\n' }])
})

test('writes to a store that rejects If-None-Match', async () => {
  const { sink, context, objects } = await load(
    await proxy(({ headers }, response) => 'if-none-match' in headers && Boolean(response.writeHead(501).end()))
  )
  expect(await runSink(sink, context, numbers)).toBe(3)
  expect(await objects()).toEqual({ [path]: '0\n1\n2\n' })
})

describe('validation', () => {
  test.each([
    [{}, []],
    [
      { 's3.bucket.name': 'missing' },
      [{ key: 's3.bucket.name', message: expect.stringContaining('correct s3.bucket.name') }]
    ],
    [
      { 'aws.secret.access.key': 'wrong' },
      [{ key: 'aws.access.key.id', message: expect.stringMatching(/Check aws.access.key.id and its secret\.$/) }]
    ]
  ])("of %j reports problems under the connector's own keys", async (config, problems) => {
    const { sink, context } = await load(config)
    expect(await sink.validate(context)).toEqual(problems)
  })

  test('does not follow redirects', async () => {
    let requests = 0
    const elsewhere = await proxy(() => ++requests < 0)
    const { sink, context } = await load(
      await proxy(({ url }, response) =>
        Boolean(response.writeHead(307, { location: elsewhere['store.url'] + url! }).end())
      )
    )
    expect(await sink.validate(context)).toEqual([{ key: 'store.url', message: expect.stringContaining('307') }])
    expect(requests).toBe(0)
  })
})

describe('the guard', () => {
  test('can block access to the store before any request is sent, even if its host is an IP address', async () => {
    let requests = 0
    const config = await proxy(() => ++requests < 0)
    const { sink, context } = await load(config)
    const guard = {
      ...context.guard,
      address: (host: string, port: number) => Promise.reject(new Error(`denied http://${host}:${port}`))
    }
    await expect(sink.open({ ...context, guard })).rejects.toThrow(`denied ${config['store.url']}`)
    expect(requests).toBe(0)
  })

  test('decides which address the connector connects to', async () => {
    const { sink, context, objects } = await load({ 'store.url': `http://store.invalid:${store.port}` })
    await runSink(sink, { ...context, guard: { ...context.guard, address: async () => '127.0.0.1' } }, numbers)
    expect(await objects()).toEqual({ [path]: '0\n1\n2\n' })
  })
})
