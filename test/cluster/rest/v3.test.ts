// Tests Confluent's REST API v3 on a real broker.
import { once } from 'node:events'
import { request } from 'node:http'
import { createInterface } from 'node:readline'
import { beforeAll, describe, expect, test } from '@jest/globals'
import { lines, parseLines, refused } from './client.ts'
import { curl, withOneBroker } from './one-broker.ts'

withOneBroker()
let v3: string
beforeAll(async () => {
  v3 = await curl.v3()
})

describe('writing', () => {
  const write = async (topic: string, ...records: unknown[]) => {
    const { status, text } = await curl.post(
      `${v3}/topics/${topic}/records`,
      records.map((record) => JSON.stringify(record, null, 1)).join('')
    )
    expect(status).toBe(200)
    return parseLines(text)
  }

  test('returns a separate result for each record', async () => {
    await curl.createTopic('each')
    const timestamp = '2024-02-03T04:05:06.000Z'
    const first = {
      key: { type: 'BINARY', data: btoa('k') },
      value: { type: 'STRING', data: '}"' },
      headers: [{ name: 'h', value: btoa('v') }],
      timestamp
    }
    expect(await write('each', first, { partition_id: 4 }, { value: { type: 'JSON', data: [1, 2] } })).toMatchObject([
      {
        error_code: 200,
        topic_name: 'each',
        partition_id: 0,
        offset: 0,
        timestamp,
        value: { type: 'STRING', size: 2 }
      },
      { error_code: 40402 },
      { error_code: 200, offset: 1 }
    ])
    expect(await curl.records('each')).toMatchObject([
      { key: 'k', value: '}"', headers: [{ key: 'h', value: 'v' }] },
      { value: [1, 2] }
    ])
  })

  test('responds while the request body is still streaming', async () => {
    await curl.createTopic('open')
    const upload = request(`${curl.url}${v3}/topics/open/records`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' }
    })
    upload.flushHeaders()
    const [response] = await once(upload, 'response')
    const responses = createInterface(response)[Symbol.asyncIterator]()
    for (const offset of [0, 1]) {
      upload.write('{"value":{"type":"JSON","data":1}}')
      expect(JSON.parse((await responses.next()).value)).toMatchObject({ error_code: 200, offset })
    }
    upload.end('{"value":')
    expect((await responses.next()).value).toContain('in the middle of a record')
  })

  test('the error for a common mistake names the invalid field or the correct URL path', async () => {
    await curl.createTopic('traps')
    expect(
      (await write('traps', { records: [{ value: 1 }] }, { value: [1, 2] }, [{}, {}])).map(({ message }) => message)
    ).toEqual([
      expect.stringMatching(/"records" is a field of the v2 API.* \/topics\/traps /),
      expect.stringMatching(/"value" must be an object.*is written as a single record.*records:batch/),
      expect.stringMatching(/is a list.*records:batch/)
    ])
  })

  test('finds schemas by text, id, version and subject', async () => {
    await curl.createTopic('typed')
    const schema = '{"type":"enum","name":"shop.Size","symbols":["S"]}'
    const ways = [
      { type: 'AVRO', schema },
      {},
      { schema_id: 1 },
      { schema_version: 1 },
      { schema, subject_name_strategy: 'TOPIC_RECORD_NAME' },
      { subject: 'typed-shop.Size' },
      { schema_version: 2 },
      { type: 'PROTOBUF', schema_id: 1 },
      { schema: '"int"' }
    ]
    const responses = await write('typed', ...ways.map((way) => ({ value: { ...way, data: 'S' } })))
    expect(responses[0].value).toEqual({
      type: 'AVRO',
      subject: 'typed-value',
      schema_id: 1,
      schema_version: 1,
      size: 6
    })
    expect(responses.slice(1).map((answer) => answer.value?.subject ?? answer.error_code)).toEqual([
      'typed-value',
      'typed-value',
      'typed-value',
      'typed-shop.Size',
      'typed-shop.Size',
      42205,
      42205,
      40801
    ])
  })

  test('accepts a batch of up to ten entries', async () => {
    await curl.createTopic('batch')
    const post = (entries: object[]) => curl.post(`${v3}/topics/batch/records:batch`, { entries })
    expect(await post([{ id: 'a', key: 1 }, { id: 'b' }])).toMatchObject({
      status: 207,
      json: { successes: [{ id: 'b', offset: 0 }], failures: [{ id: 'a', error_code: 400 }] }
    })
    expect(await post([{ id: 'a' }, { id: 'a' }])).toMatchObject(refused(400, 400, 'unique ids'))
    expect(await post(Array.from({ length: 11 }, (_, id) => ({ id })))).toMatchObject(refused(400, 400, '1 to 10'))
  })
})

test('a topic can be created, changed and deleted', async () => {
  const topic = `${v3}/topics/managed`
  const retention = `${topic}/configs/retention.ms`
  const create = (more = {}) =>
    curl.post(`${v3}/topics`, {
      topic_name: 'managed',
      replicas_assignments: [{ partition_id: 0, broker_ids: [1] }],
      ...more
    })
  expect((await create({ validate_only: true })).status).toBe(200)
  expect(await create()).toMatchObject({
    status: 201,
    json: { kind: 'KafkaTopic', partitions_count: 1, replication_factor: 1 }
  })
  expect(await create()).toMatchObject(refused(400, 40002, 'already exists'))
  expect((await curl.call('PUT', retention, { body: { value: '5000' } })).status).toBe(204)
  expect(await curl.call('PUT', retention, { body: { value: 'long' } })).toMatchObject(
    refused(400, 40002, 'retention.ms')
  )
  const data = [{ name: 'retention.ms', operation: 'DELETE' }]
  await curl.post(`${topic}/configs:alter`, { data, validate_only: true })
  expect((await curl.get(retention)).json).toMatchObject({
    value: '5000',
    source: 'DYNAMIC_TOPIC_CONFIG',
    is_default: false
  })
  await curl.post(`${topic}/configs:alter`, { data })
  expect((await curl.get(retention)).json).toMatchObject({ is_default: true })
  expect((await curl.call('DELETE', topic)).status).toBe(204)
  expect((await curl.get(topic)).status).toBe(404)
  expect(await curl.get('/v3/clusters/other/topics')).toMatchObject(refused(404, 404, 'GET /v3/clusters'))
})

describe('with a lagging group', () => {
  beforeAll(async () => {
    await curl.createTopic('behind', 2)
    await curl.post('/v1/topics/behind?partition=0', '1\n2', lines)
    await curl.post('/v1/topics/behind?partition=1', '1\n2\n3', lines)
    const instance = await curl.instance('s%2Flow', { name: 'worker', 'auto.commit.enable': false })
    await curl.post(`${instance}/subscription`, { topics: ['behind'] })
    await curl.poll(instance, 5)
    await curl.post(`${instance}/offsets`, {
      offsets: [0, 1].map((partition) => ({ topic: 'behind', partition, offset: 0 }))
    })
  })

  test('partitions are listed in descending order of lag, and the summary names the slowest member', async () => {
    const group = `${v3}/consumer-groups/s%2Flow`
    expect((await curl.get(`${group}/lags`)).json.data).toMatchObject([
      { partition_id: 1, current_offset: 1, log_end_offset: 3, lag: 2 },
      { lag: 1 }
    ])
    expect((await curl.get(`${group}/lag-summary`)).json).toMatchObject({
      total_lag: 3,
      max_lag: 2,
      max_lag_client_id: 'worker'
    })
    expect((await curl.get(`${v3}/consumer-groups/absent/lags`)).status).toBe(404)
  })

  test('every kind of hyperlink resolves to the correct resource', async () => {
    const links = new Set([`${curl.url}/v3/clusters`])
    const kinds = new Set<string>()
    for (const link of links) {
      const { data, ...resource } = JSON.parse(await (await fetch(link)).text())
      expect(resource).toMatchObject({ metadata: { self: link } })
      kinds.add(resource.kind)
      for (const [url] of JSON.stringify([resource, data?.[0]]).matchAll(/http:[^"]+/g)) links.add(url)
    }
    expect([...kinds]).toEqual(
      expect.arrayContaining(['KafkaBrokerConfig', 'KafkaTopicConfig', 'KafkaReplica', 'KafkaConsumerLag'])
    )
  })
})
