// Tests Confluent's REST API v2 on a real broker with curl.
import { describe, expect, test } from '@jest/globals'
import { until } from '../../support/until.ts'
import { type Parsed, refused, v2 } from './client.ts'
import { curl, withOneBroker } from './one-broker.ts'

withOneBroker()

const write = (topic: string, ...values: unknown[]) =>
  curl.post(`/topics/${topic}`, { records: values.map((value) => ({ value })) }, v2('json'))
const valuesOf = (records: Parsed[]) => records.map(({ value }) => value)
const read = (instance: string, query = '') => curl.get(`${instance}/records?timeout=30000&${query}`)

async function assigned(topic: string, settings?: object): Promise<string> {
  const instance = await curl.instance(topic, settings)
  expect((await curl.post(`${instance}/assignments`, { partitions: [{ topic, partition: 0 }] })).status).toBe(204)
  return instance
}

test('describes topics, partitions and brokers', async () => {
  await curl.createTopic('shown', 2, { 'retention.ms': '1000000' })
  await write('shown/partitions/1', 1, 2)
  const partition = { partition: 1, leader: 1, replicas: [{ broker: 1, leader: true, in_sync: true }] }
  expect((await curl.get('/brokers')).json).toEqual({ brokers: [1] })
  expect((await curl.get('/topics')).json).toContain('shown')
  expect((await curl.get('/topics/shown')).json).toMatchObject({
    configs: { 'retention.ms': '1000000' },
    partitions: [{}, partition]
  })
  expect((await curl.get('/topics/shown/partitions/1')).json).toEqual(partition)
  expect((await curl.get('/topics/shown/partitions/1/offsets')).json).toEqual({ beginning_offset: 0, end_offset: 2 })
  expect(await curl.get('/topics/shown/partitions/2')).toMatchObject(refused(404, 40402, 'no partition 2'))
  expect((await read('/topics/shown/partitions/1', 'offset=1')).json).toMatchObject([
    { offset: 1, key: null, value: btoa('2') }
  ])
  expect(await read('/topics/shown/partitions/1', 'offset=5')).toMatchObject(refused(400, 40002, 'ends at offset 2'))
})

describe('writing', () => {
  test.each([
    ['avro', '{"type":"record","name":"R","fields":[{"name":"n","type":"long"}]}', '{"n":9007199254740993}'],
    ['jsonschema', '{"type":"object","properties":{"n":{"type":"integer"}}}', '{"n":9007199254740993}'],
    ['protobuf', 'syntax = "proto3"; message R { int64 n = 1; }', '{"n":"9007199254740993"}']
  ])('%s round-trips unchanged, including when it is read through /v1', async (format, schema, value) => {
    await curl.createTopic(format)
    const post = (fields: string, given = value) =>
      curl.post(`/topics/${format}`, `{${fields}"records":[{"value":${given}},{"value":null}]}`, v2(format))
    const { json } = await post(`"value_schema":${JSON.stringify(schema)},`)
    expect(json).toMatchObject({ key_schema_id: null, offsets: [{ offset: 0, error: null }, { offset: 1 }] })
    expect(await post(`"value_schema_id":${json.value_schema_id},`, '{"n":"x"}')).toMatchObject(
      refused(422, 42203, 'records[0].value')
    )
    expect(await post('')).toMatchObject(refused(422, 42202, 'value_schema_id'))
    expect(await post('"value_schema":"{",')).toMatchObject(refused(422, 42205, `${format}-value`))
    expect(await post('"value_schema_id":999,')).toMatchObject(refused(422, 42205, '999'))
    expect((await curl.post(`/v1/topics/${format}?schema=latest&key=plain`, value)).json.offset).toBe(2)
    const records = await read(await assigned(format, { format }))
    expect(records.json).toMatchObject([{}, { value: null }, { key: btoa('plain'), value: JSON.parse(value) }])
    expect(records.text).toContain(`"value":${value}`)
    expect((await curl.get(`/v1/topics/${format}?limit=1`)).text).toContain('"value":{"n":9007199254740993}')
  })

  test("returns the leader's error for a rejected record but still writes the other records", async () => {
    await curl.createTopic('typed', 1, { 'confluent.value.schema.validation': 'true' })
    const reply = await curl.post(
      '/topics/typed',
      { records: [{ key: 'AA==' }, { value: btoa('\0\0\0\0\x63a') }, {}] },
      v2('binary')
    )
    expect(reply).toMatchObject({
      status: 200,
      json: {
        offsets: [
          { offset: 0 },
          { offset: null, error_code: 50002, error: expect.stringMatching(/id 99 .*typed-value/) },
          { offset: 1 }
        ]
      }
    })
  })

  test('rejects an invalid body, names the invalid field, and writes nothing', async () => {
    await curl.createTopic('untouched')
    const post = (body: unknown, type = v2('binary')) => curl.post('/topics/untouched', body, type)
    expect(await post({ records: [{}, { value: 'a b' }] })).toMatchObject(
      refused(400, 400, '"records[1].value" must be a string in base64')
    )
    expect(await post({ records: [{}, { partition: 7 }] })).toMatchObject(refused(404, 40402, 'partition 7'))
    expect(await post({ value: { type: 'JSON', data: 1 } })).toMatchObject(refused(422, 422, '/v3/clusters'))
    expect(await post('hello', 'text/plain')).toMatchObject(refused(415, 415, '/v1/topics'))
    expect(await curl.records('untouched')).toEqual([])
  })
})

describe('a consumer instance', () => {
  test('returns records on the first read, and commits their offsets on the next read or when the instance is deleted', async () => {
    await curl.createTopic('first')
    await write('first', 1, 2, 3)
    const subscribed = async () => {
      const instance = await curl.instance('readers', { name: 'a b' })
      await curl.post(`${instance}/subscription`, { topics: ['first'] })
      return instance
    }
    const instance = await subscribed()
    const committed = async () =>
      (await curl.get(`${instance}/offsets`, { body: { partitions: [{ topic: 'first', partition: 0 }] } })).json
        .offsets[0].offset
    expect(valuesOf((await read(instance, 'max_bytes=1')).json)).toEqual([1])
    expect(await committed()).toBe(0)
    expect(valuesOf((await read(instance, 'max_bytes=1')).json)).toEqual([2])
    expect(await committed()).toBe(1)
    expect((await curl.call('DELETE', instance)).status).toBe(204)
    expect(await read(instance)).toMatchObject(refused(404, 40403, 'Create it again'))
    expect(valuesOf((await read(await subscribed())).json)).toEqual([3])
  })

  test('waits for its assignment during the first read if the group already has an idle member', async () => {
    await curl.createTopic('halves', 2)
    for (const partition of [0, 1]) await write(`halves/partitions/${partition}`, partition)
    const both = [await curl.instance('pair'), await curl.instance('pair')]
    for (const instance of both) await curl.post(`${instance}/subscription`, { topics: ['halves'] })
    const records = [...(await read(both[1]!)).json, ...(await read(both[0]!)).json]
    expect(valuesOf(records).sort((a, b) => a - b)).toEqual([0, 1])
  })

  test('follows a pattern subscription as topics are created and deleted', async () => {
    await curl.createTopic('log-a')
    await write('log-a', 'a')
    const instance = await curl.instance('logs')
    await curl.post(`${instance}/subscription`, { topic_pattern: 'log-.*' })
    expect(valuesOf((await read(instance)).json)).toEqual(['a'])
    await curl.call('DELETE', `${await curl.v3()}/topics/log-a`)
    await curl.createTopic('log-b')
    await write('log-b', 'b')
    expect(valuesOf((await read(instance)).json)).toEqual(['b'])
    expect((await curl.get(`${instance}/subscription`)).json).toEqual({ topics: ['log-b'] })
  })

  test('supports explicit seeks and commits', async () => {
    await curl.createTopic('moved')
    await write('moved', 'aa', 'bb', 'cc')
    const place = { topic: 'moved', partition: 0 }
    const instance = await assigned('moved', { 'auto.commit.enable': 'false', 'auto.offset.reset': 'latest' })
    const after = async (path: string, body: object) => {
      await curl.post(`${instance}/${path}`, body)
      return valuesOf((await read(instance, 'max_bytes=9')).json)
    }
    expect(await after('positions/beginning', { partitions: [place] })).toEqual(['aa', 'bb'])
    expect(valuesOf((await read(instance)).json)).toEqual(['cc'])
    expect(await after('positions', { offsets: [{ ...place, offset: 1 }] })).toEqual(['bb', 'cc'])
    expect(await after('positions', { timestamps: [{ ...place, timestamp: '2020-01-01T00:00:00Z' }] })).toEqual([
      'aa',
      'bb'
    ])
    expect((await curl.get(`${instance}/offsets`)).json).toEqual({ offsets: [] })
    await curl.post(`${instance}/offsets`, { offsets: [{ ...place, offset: 0, metadata: 'note' }] })
    expect((await curl.get(`${instance}/offsets`)).json.offsets).toEqual([{ ...place, offset: 1, metadata: 'note' }])
    await curl.post(`${instance}/positions/end`, { partitions: [place] })
    await curl.post(`${instance}/offsets`)
    expect((await curl.get(`${instance}/offsets`)).json.offsets).toMatchObject([{ offset: 3 }])
  })

  test('stops at a value in the wrong format instead of skipping it', async () => {
    await curl.createTopic('mixed')
    for (const value of ['1', 'oops', '3']) await curl.post('/v1/topics/mixed', value, 'text/plain')
    const instance = await assigned('mixed')
    expect(valuesOf((await read(instance)).json)).toEqual([1])
    for (let times = 0; times < 2; times++)
      expect(await read(instance)).toMatchObject(refused(422, 42203, 'continue at offset 2'))
  })

  test('does not lose records if the client disconnects during a read', async () => {
    await curl.createTopic('kept')
    await write('kept', 1)
    const instance = await assigned('kept', { 'fetch.min.bytes': 2 })
    const waiting = curl.stream(`${instance}/records?timeout=60000`)
    const lags = `${await curl.v3()}/consumer-groups/kept/lag-summary`
    await until('the read has begun, by committing', async () => (await curl.get(lags)).status === 200)
    waiting.stop()
    await curl.get(`${instance}/assignments`)
    await write('kept', 2)
    expect(valuesOf((await read(instance)).json)).toEqual([1, 2])
  })

  test('does not consume records on a HEAD request', async () => {
    await curl.createTopic('peeked')
    await write('peeked', 1)
    const instance = await assigned('peeked')
    expect((await fetch(`${curl.url}${instance}/records?timeout=30000`, { method: 'HEAD' })).status).toBe(405)
    expect(valuesOf((await read(instance)).json)).toEqual([1])
  })

  test('rejects calls that are invalid in its current state', async () => {
    await curl.createTopic('states')
    const instance = await assigned('states', { name: 'only' })
    expect(await curl.post('/consumers/states', { name: 'only' })).toMatchObject(refused(409, 40902, 'exists'))
    expect(await curl.post('/consumers/states', { format: 'xml' })).toMatchObject(refused(422, 42204, 'binary, json'))
    expect(await curl.get(`${instance}/records`, { accept: v2('avro') })).toMatchObject(refused(406, 40601, v2('json')))
    expect(await curl.post(`${instance}/subscription`, { topics: ['states'] })).toMatchObject(
      refused(409, 40901, 'DELETE')
    )
    expect(await curl.post(`${instance}/subscription`, { topic_pattern: '(' })).toMatchObject(
      refused(422, 422, 'regular expression')
    )
    await curl.call('DELETE', `${instance}/subscription`)
    expect(await read(instance)).toMatchObject(refused(409, 40903, 'no partitions to read'))
  })
})
