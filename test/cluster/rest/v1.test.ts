// Tests the /v1 API of a real broker with curl.
import { describe, expect, test } from '@jest/globals'
import kafkajs from 'kafkajs'
import { http } from '../../support/clients/http.ts'
import { kafkaClient, withAdmin } from '../../support/clients/kafka.ts'
import { until } from '../../support/until.ts'
import { lines, type Parsed, refused } from './client.ts'
import { cluster, curl, withOneBroker } from './one-broker.ts'

withOneBroker()

const write = (path: string, body: string, type = 'text/plain') => curl.post(`/v1/topics/${path}`, body, type)
const values = async (topic: string, query?: string) => (await curl.records(topic, query)).map(({ value }) => value)
const numbered = (count: number) => Array.from({ length: count }, (_, n) => `[${n}]\n`).join('')

const deleteBefore = (topic: string, offset: number) =>
  withAdmin(kafkaClient(cluster.bootstrap), async (admin) => {
    await admin.fetchTopicOffsets(topic)
    await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: String(offset) }] })
  })

describe('writing', () => {
  test('preserves the key, headers and timestamp, and distinguishes null from empty', async () => {
    await curl.createTopic('one')
    expect(
      (await write('one?key=%C3%A4&header=a:b:c&header=a:&timestamp=2024-01-01T01:00+01:00', 'hello\n\nid: 1')).json
    ).toEqual({ partition: 0, offset: 0 })
    await write('one?key=', '')
    await write('one?tombstone=true', '')
    expect(await curl.records('one')).toMatchObject([
      {
        key: 'ä',
        value: 'hello\n\nid: 1',
        timestamp: Date.UTC(2024, 0),
        headers: [
          { key: 'a', value: 'b:c' },
          { key: 'a', value: '' }
        ]
      },
      { key: '', value: '' },
      { key: null, value: null }
    ])
  })

  test('checks JSON without building it, but rejects as many values where they have to be parsed', async () => {
    await curl.createTopic('wide', 1, { 'max.message.bytes': String(4 << 20) })
    const wide = `[${'{},'.repeat(1 << 20)}0]`
    const responses = [
      await write('wide', wide, 'application/json'),
      await write('wide', wide, 'application/x-ndjson'),
      await write('wide', wide.slice(0, -1), 'application/json'),
      await write('wide?lines=records', `{"value":${wide}}`, 'application/x-ndjson')
    ]
    expect(responses.map(({ status }) => status)).toEqual([200, 200, 400, 413])
  })

  test('stores JSON so that it can be read back as one line, with the original numbers and keys', async () => {
    await curl.createTopic('exact')
    await write('exact', '{\n  "b":9007199254740993,\r\n  "1":1.10,"b":0\n}', 'application/json')
    expect((await curl.get('/v1/topics/exact?limit=1')).text).toContain('"value":{"b":9007199254740993,"1":1.10,"b":0}')
  })

  test('accepts lines that were read from another topic', async () => {
    await Promise.all([curl.createTopic('original', 3), curl.createTopic('copy', 3)])
    await write(
      'original?lines=records',
      '{"key":"k","value":{"base64":"/wA="},"headers":[{"key":"h"}]}\r\n\n{"key":"k","value":{"a":1}}',
      lines
    )
    await write(
      'copy?lines=records',
      (await curl.get('/v1/topics/original?follow=false', { accept: lines })).text,
      lines
    )
    expect(await values('copy')).toEqual([{ base64: '/wA=' }, { a: 1 }])
    expect(await values('copy', 'format=base64')).toEqual(['/wA=', btoa('{"a":1}')])
    expect(await curl.records('copy')).toEqual(await curl.records('original'))
  })

  test('the value on each line keeps its type when a schema is used', async () => {
    await curl.createTopic('mixed')
    await curl.post('/subjects/mixed-value/versions', { schema: '["int","string"]' })
    await write('mixed?lines=records&schema=latest', '{"value":"42"}\n{"value":42}\n{"value":null}', lines)
    expect(await values('mixed')).toEqual(['42', 42, null])
  })

  test('reports which lines must be resent after a failed upload', async () => {
    await curl.createTopic('small', 1, { 'max.message.bytes': '200' })
    const broken = await write('small', '[1]\n[2\n', lines)
    expect(broken).toMatchObject(refused(400, 400, 'Line 2 is not JSON'))
    expect(broken.json).toMatchObject({ records: 0, nextLine: 1 })
    expect(await write('small', `[1]\n"${'x'.repeat(300)}"\n[3]\n`, lines)).toMatchObject({
      status: 413,
      json: { records: 2, failedLines: [2], nextLine: 4 }
    })
    expect(await values('small')).toEqual([[1], [3]])
  })

  test('returns the correct HTTP status for each error', async () => {
    await curl.createTopic('keyed', 1, { 'cleanup.policy': 'compact' })
    expect(await write('absent', 'a')).toMatchObject(refused(404, 40401, 'gregor topics create absent'))
    expect(await write('keyed?partition=1', 'a')).toMatchObject(refused(404, 40402, 'Valid partitions are 0 to 0'))
    expect(await write('keyed?kye=1', 'a')).toMatchObject(refused(400, 400, '"kye" is not a known field'))
    expect(await write('keyed', 'a')).toMatchObject(refused(422, 422, 'key'))
    expect(await write('keyed', '{', 'application/json')).toMatchObject(refused(400, 400, 'not JSON'))
    for (const type of ['text/plain', lines])
      expect((await write('keyed', 'a'.repeat(1_100_000), type)).status).toBe(413)
    expect(await curl.get('/v1/topics/keyed?from=yesterday')).toMatchObject(refused(400, 400, 'earliest, latest'))
    expect((await curl.get('/v1/topics/keyed', { accept: 'text/csv' })).status).toBe(406)
    expect((await curl.get('/v1/topics/keyed?from=0:9')).text).toMatch(/event: error\n.*ends at offset 0/)
  })
})

describe('reading', () => {
  test('can resume from the id of any event', async () => {
    await curl.createTopic('resumed', 3)
    for (const partition of [0, 1, 2]) await write(`resumed?partition=${partition}`, numbered(2), lines)
    const names = (events: Parsed[]) => events.map(({ data }) => `${data.partition}:${data.offset}`).sort()
    const all = await curl.stream('/v1/topics/resumed?follow=false').wait('record', 6)
    for (const [index, { id }] of all.entries()) {
      const rest = curl.stream('/v1/topics/resumed?follow=false&from=latest', { headers: [`Last-Event-ID: ${id}`] })
      await rest.wait('end')
      expect(names(rest.named('record'))).toEqual(names(all.slice(index + 1)))
    }
  })

  test('starts at a timestamp and reports deleted records', async () => {
    await curl.createTopic('aged', 1, { 'retention.ms': '-1' })
    for (const year of [2021, 2022, 2023]) await write(`aged?timestamp=${year}-01-01`, String(year))
    expect(await values('aged', 'from=2021-06-01')).toEqual(['2022', '2023'])
    expect(await values('aged', 'from=2024-06-01')).toEqual([])
    await deleteBefore('aged', 2)
    expect(await curl.records('aged', 'from=0:1')).toMatchObject([
      { event: 'gap', partition: 0, from: 1, to: 2 },
      { value: '2023' }
    ])
  })

  test('follows new records and new partitions until the topic is deleted', async () => {
    await curl.createTopic('live')
    await write('live', 'old')
    const stream = curl.stream('/v1/topics/live?from=latest')
    expect(await stream.wait('start')).toMatchObject([{ id: '0:1' }])
    const topic = `${await curl.v3()}/topics/live`
    await curl.call('PATCH', topic, { body: { partitions_count: 2 } })
    await write('live?partition=1', 'new')
    expect(await stream.wait('record')).toMatchObject([{ id: '0:1,1:1', data: { value: 'new' } }])
    await curl.call('DELETE', topic)
    await stream.ended
    expect(stream.events.at(-1)).toMatchObject({ event: 'error', data: { error_code: 40401 } })
  })

  test('skips aborted transactions but stops at a batch that is too large to decompress', async () => {
    await curl.createTopic('packed')
    const producer = kafkaClient(cluster.bootstrap).producer({ transactionalId: 'packer' })
    await producer.connect()
    for (const [value, end] of [
      ['no', 'abort'],
      ['yes', 'commit'],
      [Buffer.alloc(17 << 20), 'commit'],
      ['after', 'commit']
    ] as const) {
      const transaction = await producer.transaction()
      await transaction.send({ topic: 'packed', compression: kafkajs.CompressionTypes.GZIP, messages: [{ value }] })
      await transaction[end]()
    }
    await producer.disconnect()
    expect(await curl.records('packed', 'isolation=read_committed')).toMatchObject([
      { value: 'yes' },
      { event: 'error', message: expect.stringContaining('continue at offset 5') }
    ])
    expect(await values('packed', 'from=0:5')).toEqual(['after'])
    expect(await values('packed', 'limit=1')).toEqual(['no'])
  })

  test('applies backpressure when the client reads slowly', async () => {
    await curl.createTopic('long')
    // JSON escaping makes the value six times larger, so the response does not fit in the socket buffers.
    const line = `{"value":{"base64":"${Buffer.alloc(100_000).toString('base64')}"}}\n`
    const count = 50
    expect((await write('long?lines=records', line.repeat(count), lines)).json.records).toBe(count)
    const url = `${curl.url}/v1/topics/long?follow=false`
    const slow = await fetch(url)
    // Meanwhile, a second reader reaches the end. The slow reader then finds that the last records have been deleted.
    expect((await (await fetch(url)).text()).match(/^event: record$/gm)).toHaveLength(count)
    await deleteBefore('long', count)
    expect((await slow.text()).slice(-1000)).toContain('event: gap')
  })
})

describe('a group', () => {
  test('resumes from the committed position and never moves it backward', async () => {
    await curl.createTopic('work')
    await write('work', numbered(3), lines)
    const [first, second] = await curl.records('work', 'group=a%2Fb')
    expect(await values('work', 'group=a%2Fb')).toEqual([[0], [1], [2]])
    expect((await write('work/commit', second.id)).json).toEqual({
      group: 'a/b',
      committed: [{ partition: 0, offset: 2 }]
    })
    expect((await curl.post('/v1/topics/work/commit', first)).json.committed).toEqual([])
    expect(await values('work', 'group=a%2Fb')).toEqual([[2]])
  })

  test('distributes its partitions among members, and each member commits only its own partitions', async () => {
    await curl.createTopic('shared', 2)
    for (const partition of [0, 1]) await write(`shared?partition=${partition}`, 'a')
    const first = curl.stream('/v1/topics/shared?group=team')
    const { id } = (await first.wait('record', 2))[1]
    const second = curl.stream('/v1/topics/shared?group=team')
    const [moved] = await second.wait('record')
    expect((await write('shared/commit', id)).json.committed).toEqual([
      { partition: 1 - moved.data.partition, offset: 1 }
    ])
    second.stop()
    expect((await first.wait('record', 3))[2].data).toEqual(moved.data)
    expect(await write('shared/commit', moved.id)).toMatchObject(refused(409, 40903, 'not one of them'))
    first.stop()
    const group = `${await curl.v3()}/consumer-groups/team`
    await until('the group is empty', async () => (await curl.get(group)).json.state === 'EMPTY')
  })
})

describe('a queue', () => {
  const take = (group: string, query: string) => curl.post(`/v1/queues/${group}/take?${query}`)
  const groupOf = async (id: string) => (await curl.get(`/console/api/group?id=${id}`)).json
  const voided = refused(410, 41001, 'The receipt is no longer valid')

  test('delivers each record to one worker, oldest first, and counts delivery attempts', async () => {
    await curl.createTopic('jobs', 2)
    await write('jobs?partition=0&key=k&header=h:v', numbered(3), lines)
    const [first, second, third] = await curl.take('crew', 'topic=jobs', 3)
    expect(first).toEqual({
      receipt: expect.stringMatching(/^[\w-]{32}$/),
      lockMs: 30_000,
      deliveryCount: 1,
      topic: 'jobs',
      partition: 0,
      offset: 0,
      timestamp: expect.any(Number),
      key: 'k',
      value: [0],
      headers: [{ key: 'h', value: 'v' }]
    })
    expect(await take('crew', 'topic=jobs&wait=0')).toMatchObject({ status: 204, text: '' })
    expect((await curl.tell('crew', 'renew', first, third)).json).toEqual({ records: 2, lockMs: 30_000 })
    // Instead of the receipt, a client can also send the whole JSON line that it received for the record.
    expect((await curl.post('/v1/queues/crew/accept', first)).json).toEqual({ records: 1 })
    expect((await curl.tell('crew', 'reject', second)).json).toEqual({ records: 1 })
    expect((await curl.tell('crew', 'release', third)).json).toEqual({ records: 1 })
    const [again] = await curl.take('crew', 'topic=jobs')
    expect(again).toMatchObject({ offset: 2, deliveryCount: 2 })
    expect(await curl.tell('crew', 'accept', first, third, again)).toMatchObject({
      status: 410,
      json: { error_code: 41001, records: 1, failedReceipts: [first.receipt, third.receipt] }
    })
    await until('all is done', async () => (await groupOf('crew')).lag === '0')
  })

  test('rejects a receipt after its lock has expired, even if the record has been redelivered', async () => {
    await curl.createTopic('slow')
    await write('slow', 'job')
    await curl.setGroupConfig('slow', 'share.record.lock.duration.ms', '1000')
    const [stale] = await curl.take('slow', 'topic=slow')
    const [fresh] = await curl.take('slow', 'topic=slow')
    expect(fresh).toMatchObject({ offset: 0, deliveryCount: 2 })
    for (const verdict of ['renew', 'accept', 'release', 'reject'])
      expect(await curl.tell('slow', verdict, stale)).toMatchObject(voided)
    expect(await curl.tell('crew', 'accept', fresh)).toMatchObject(voided)
    await curl.setGroupConfig('slow', 'share.renew.acknowledge.enable', 'false')
    expect(await curl.tell('slow', 'renew', fresh)).toMatchObject(refused(409, 409, 'does not allow lock renewals'))
    expect((await groupOf('slow')).lag).toBe('1')
  })

  test('waiting workers share one group member; that member has no partitions, and it leaves the group after the workers disconnect', async () => {
    await curl.createTopic('rush', 2)
    const url = `${curl.url}/v1/queues/rush/take?topic=rush&wait=60s`
    const takes = Array.from({ length: 12 }, () => http(url, { method: 'POST' }))
    await until('the member has given up its partitions', async () => {
      const { members = [], partitions = [] } = await groupOf('rush')
      return partitions.length === 2 && members.length === 1 && members[0].assignment.length === 0
    })
    for (const partition of [0, 1]) await write(`rush?partition=${partition}`, numbered(6), lines)
    const taken: Parsed[] = (await Promise.all(takes)).map(({ text }) => JSON.parse(text))
    expect(new Set(taken.map(({ partition, offset }) => `${partition}:${offset}`)).size).toBe(12)
    expect(taken.map(({ deliveryCount }) => deliveryCount)).toEqual(Array(12).fill(1))
    expect((await curl.tell('rush', 'accept', ...taken)).json).toEqual({ records: 12 })

    await expect(fetch(url, { method: 'POST', signal: AbortSignal.timeout(200) })).rejects.toThrow('abort')
    await until('the group is empty', async () => (await groupOf('rush')).state === 'Empty')
  })

  test('delivers every message of a large compressed batch on its first attempt', async () => {
    await curl.createTopic('scans')
    await curl.setGroupConfig('scans', 'share.delivery.count.limit', '1')
    const messages = Array.from({ length: 200 }, (_, n) => ({ value: `${n} `.padEnd(100_000, '.') }))
    const producer = kafkaClient(cluster.bootstrap).producer()
    await producer.connect()
    await producer.send({ topic: 'scans', compression: kafkajs.CompressionTypes.GZIP, messages })
    await producer.disconnect()
    const jobs = await curl.take('scans', 'topic=scans', 200)
    expect(jobs.map(({ value, deliveryCount }) => [Number.parseInt(value), deliveryCount])).toEqual(
      messages.map((_, n) => [n, 1])
    )
    expect((await curl.tell('scans', 'accept', ...jobs)).json).toEqual({ records: 200 })
  })

  test("honors each record's delivery time and expiry time", async () => {
    await curl.createTopic('timed', 1, { 'retention.ms': '-1' })
    await write('timed?deliver-at=2999-01-01T00:00:00Z&expires-at=2999-01-02', 'later')
    await write('timed?expires-at=2024-01-01', 'stale')
    await write('timed?delay=300ms&expires-in=1h', 'soon')
    const [later, , soon] = await curl.records('timed')
    expect(later.headers).toEqual([
      { key: 'deliver-at', value: String(Date.UTC(2999, 0, 1)) },
      { key: 'expires-at', value: String(Date.UTC(2999, 0, 2)) }
    ])
    expect(soon.headers[1].value - soon.headers[0].value).toBe(3_600_000 - 300)
    expect(await curl.take('timed', 'topic=timed')).toMatchObject([{ value: 'soon' }])
    expect(Date.now()).toBeGreaterThanOrEqual(Number(soon.headers[0].value))
    expect((await take('timed', 'topic=timed&wait=0')).status).toBe(204)
  })

  test.each([
    ['/v1/queues/crew/take', undefined, refused(400, 400, '?topic=mail')],
    ['/v1/queues/crew/take?topic=jobs,absent', undefined, refused(404, 40401, 'absent')],
    ['/v1/queues/crew/take?topic=jobs&limit=0', undefined, refused(400, 400, 'from 1 to 500')],
    ['/v1/queues/crew/take?topic=jobs&wait=5', undefined, refused(400, 400, 'a number and a unit')],
    ['/v1/queues/crew/take?topic=jobs&max=5', undefined, refused(400, 400, '"max" is not a known field')],
    ['/v1/queues/a%2Fb/take?topic=jobs', undefined, refused(409, 409, 'is a consumer group')],
    ['/v1/queues/crew/accept', undefined, refused(400, 400, 'receipts from a take')],
    ['/v1/queues/crew/accept', 'A'.repeat(32), refused(410, 41001, 'broker 0')],
    ['/v1/topics/jobs?delay=30d', 'a', refused(422, 422, 'longer than the retention of jobs')],
    ['/v1/topics/jobs?deliver-at=2999-01-01', 'a', refused(422, 422, 'longer than the retention of jobs')],
    ['/v1/topics/jobs?deliver-at=2000000000', 'a', refused(400, 400, 'rather than seconds')],
    ['/v1/topics/jobs?expires-at=2000000000', 'a', refused(400, 400, 'rather than seconds')],
    ['/v1/topics/jobs?delay=1h&expires-in=1m', 'a', refused(400, 400, 'expire before')],
    ['/v1/topics/jobs?delay=1h&deliver-at=2999-01-01', 'a', refused(400, 400, 'cannot be combined')]
  ])('rejects POST %s with %j', async (path, body, refusal) => {
    expect(await curl.post(path, body, 'text/plain')).toMatchObject(refusal)
  })

  test('does not deliver a message to a cross-site request or a GET request', async () => {
    const path = '/v1/queues/crew/take?topic=jobs&wait=0'
    expect((await curl.call('POST', path, { headers: ['Origin: https://example.com'] })).status).toBe(403)
    expect((await curl.get(path)).status).toBe(405)
  })
})
