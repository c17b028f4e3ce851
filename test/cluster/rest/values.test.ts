// Every route of a real broker must either preserve a schema-encoded value exactly or reject it.
import { describe, expect, test } from '@jest/globals'
import { http } from '../../support/clients/http.ts'
import { lines, type Parsed, parseLines, refused, v2 } from './client.ts'
import { curl, withOneBroker } from './one-broker.ts'

withOneBroker()

const amount = { type: 'bytes', logicalType: 'decimal', precision: 10, scale: 2 }
const event = (name: string) => ({ type: 'record', name, fields: [{ name: 'order', type: 'long' }] })
const hex = (digits: string): Buffer => Buffer.from(digits.replaceAll(' ', ''), 'hex')
const prefix = (id: number): string => `00${id.toString(16).padStart(8, '0')}`
const asBytes = (digits: string) => ({ base64: hex(digits).toString('base64') })

async function register(subject: string, schema: unknown, more: object = {}): Promise<number> {
  const text = typeof schema === 'string' ? schema : JSON.stringify(schema)
  return (await curl.post(`/subjects/${subject}/versions`, { schema: text, ...more })).json.id
}

const writeLines = (path: string, records: readonly object[]) =>
  curl.post(`/v1/topics/${path}`, records.map((record) => JSON.stringify(record)).join('\n'), lines)

const storedIn = async (topic: string) =>
  (await curl.records(topic, 'format=base64')).map(({ key, value, headers }) => ({ key, value, headers }))

const inConsole = (method: string, path: string, body?: unknown) =>
  curl.call(method, `/console/api/topics/${path}`, { body, headers: ['X-Gregor-Console: 1'] })

/** Sends a JSON value to every route that uses a schema to encode values. Returns the responses as text. */
async function writeEverywhere(topic: string, id: number, json: string): Promise<string[]> {
  const v3 = `${await curl.v3()}/topics/${topic}/records`
  const value = { encoding: 'schema', schemaId: id, text: json }
  const replies = [
    await curl.post(`/v1/topics/${topic}?schema=${id}`, json),
    await curl.post(`/v1/topics/${topic}?schema=latest`, json, lines),
    await curl.post(`/v1/topics/${topic}?lines=records`, `{"value":${json},"valueSchema":{"id":${id}}}`, lines),
    await curl.post(`/topics/${topic}`, `{"value_schema_id":${id},"records":[{"value":${json}}]}`, v2('avro')),
    await curl.post(v3, `{"value":{"data":${json}}}`),
    await curl.post(`${v3}:batch`, `{"entries":[{"id":"a","value":{"data":${json}}}]}`),
    await inConsole('POST', `${topic}/records`, { key: { isNull: true }, value })
  ]
  return replies.map(({ text }) => text)
}

test('every route round-trips a decimal that is sent as a number, and rejects a decimal that is sent as a string', async () => {
  await curl.createTopic('bills')
  const id = await register('bills-value', amount)
  for (const text of await writeEverywhere('bills', id, '"12.34"')) expect(text).toContain('without quotes')
  const { length } = await writeEverywhere('bills', id, '123.45')
  const { base64 } = asBytes(`${prefix(id)} 04 3039`)
  expect((await storedIn('bills')).map(({ value }) => value)).toEqual(Array(length).fill(base64))

  expect((await curl.records('bills'))[0]).toMatchObject({ value: 123.45, valueSchema: { id } })
  expect((await curl.take('billing', 'topic=bills'))[0]).toMatchObject({ value: 123.45, valueSchema: { id } })
  expect((await inConsole('GET', 'bills/records/0/0')).json.value.text).toBe('123.45')
  const standard = await curl.get('/topics/bills/partitions/0/records?offset=0', { accept: v2('avro') })
  expect(standard.json[0].value).toBe('09')
})

describe('Avro bytes', () => {
  const fields = [
    { name: 'data', type: 'bytes' },
    { name: 'list', type: { type: 'array', items: 'int' } }
  ]
  const blob = { type: 'record', name: 'Blob', fields }

  test('are base64 on every route but those of v2 and v3', async () => {
    await curl.createTopic('blobs')
    const id = await register('blobs-value', blob)
    const replies = await writeEverywhere('blobs', id, '{"data":"YWI","list":[]}')
    const rejected = replies.map((text) => /data must be base64.*v2 and v3/.test(text))
    expect(rejected).toEqual([true, true, true, false, false, false, true])
    expect((await curl.records('blobs')).map(({ value }) => value.data)).toEqual(Array(3).fill('WVdJ'))
  })

  test('are restored from a line in the standard form that has the stored bytes, unless it was edited', async () => {
    await curl.createTopic('saved')
    const id = await register('saved-value', blob)
    // The array is split into two blocks, which the encoder would not do.
    const { base64 } = asBytes(`${prefix(id)} 08 61626364 0202 0204 00`)
    const line = (data: string, list: number[]) => ({ value: { data, list }, valueSchema: { id, base64 } })
    await writeLines('saved?lines=records', [line('abcd', [1, 2]), line('YWJjZA==', [1, 2]), line('YWJjZA==', [1])])
    const edited = asBytes(`${prefix(id)} 08 61626364 0202 00`).base64
    expect((await storedIn('saved')).map(({ value }) => value)).toEqual([base64, base64, edited])
  })
})

test('a read in an unknown format is rejected with the list of formats', async () => {
  await curl.createTopic('formats')
  const { status, json } = await curl.get('/v1/topics/formats?follow=false&format=plain')
  expect([status, json.message]).toEqual([400, expect.stringMatching(/"format".*auto.*text.*base64/)])
})

test('a plain null is written as a tombstone in v2 and v3, but the null branch of a union can be selected explicitly on every route', async () => {
  await curl.createTopic('nulls')
  const id = await register('nulls-value', ['null', 'long'])
  const { length } = await writeEverywhere('nulls', id, '{"null":null}')
  await curl.post('/v1/topics/nulls?schema=latest', 'null')
  await curl.post('/topics/nulls', { value_schema_id: id, records: [{ value: null }] }, v2('avro'))
  await curl.post(`${await curl.v3()}/topics/nulls/records`, { value: { data: null } })
  const { base64 } = asBytes(`${prefix(id)} 00`)
  expect((await storedIn('nulls')).map(({ value }) => value)).toEqual([...Array(length + 1).fill(base64), null, null])
})

describe('records written by other producers', () => {
  let ids: Record<string, number>

  async function fill(topic: string): Promise<void> {
    const proto = 'syntax = "proto3"; message Paid { int32 a = 1; } message Cancelled { int32 a = 1; int32 b = 2; }'
    ids = {
      events: await register('events', ['null', event('Paid'), event('Cancelled'), amount]),
      key: await register('ids', '"long"'),
      proto: await register('proto', proto, { schemaType: 'PROTOBUF' }),
      json: await register('json', '{}', { schemaType: 'JSON' })
    }
    const [events, protoPrefix] = [prefix(ids['events']!), prefix(ids['proto']!)]
    await curl.createTopic(topic)
    const written = await writeLines(`${topic}?lines=records`, [
      { key: asBytes(`${prefix(ids['key']!)} 0e`), value: asBytes(`${events} 02 0e`) },
      { value: asBytes(`${events} 04 0e`) },
      // An encoded null, a tombstone, and a padded decimal.
      { value: asBytes(`${events} 00`) },
      { value: null },
      { value: asBytes(`${events} 06 04 ff80`) },
      // The schema's second Protobuf message type: once with an unknown field, and once with its fields out of order.
      { value: asBytes(`${protoPrefix} 0202 0807 7801`) },
      { value: asBytes(`${protoPrefix} 0202 1001 0807`) },
      { value: asBytes(prefix(ids['json']!) + Buffer.from('{"a": "\\u00fc"}').toString('hex')) },
      { value: '{"base64":"AA=="}' },
      { value: asBytes('04 0e'), headers: [{ key: '__value_schema_id', value: asBytes(events) }] }
    ])
    expect(written.json.records).toBe(10)
  }

  test('stay byte-identical when they are read as lines and written back', async () => {
    await Promise.all([fill('source'), curl.createTopic('target')])
    const { text } = await curl.get('/v1/topics/source?follow=false', { accept: lines })
    expect(parseLines(text).slice(0, 6)).toMatchObject([
      { key: 7, value: { Paid: { order: 7 } } },
      { value: { Cancelled: { order: 7 } } },
      { value: null, valueSchema: { id: ids['events'] } },
      { value: null },
      { value: -1.28 },
      { value: { a: 7, '@unknown': 'eAE=' }, valueSchema: { message: 'Cancelled' } }
    ])
    expect((await curl.post('/v1/topics/target?lines=records', text, lines)).status).toBe(200)
    expect(await storedIn('target')).toEqual(await storedIn('source'))
  })

  test('are re-encoded if their line was edited', async () => {
    await fill('edited')
    const padded = (await curl.records('edited'))[4]
    await writeLines('edited?lines=records', [{ ...padded, value: 5 }])
    expect((await curl.records('edited')).at(-1).value).toBe(5)
    const header = { key: '__value_schema_id', value: asBytes(prefix(ids['key']!)) }
    const misnamed = await writeLines('edited?lines=records', [{ ...padded, headers: [header] }])
    expect(misnamed).toMatchObject(refused(422, 42203, 'Remove that header'))
  })

  test("stay byte-identical when they are resent from the console's form", async () => {
    await Promise.all([fill('opened'), curl.createTopic('drafts')])
    // Skip the last record, because the console's form moves that record's schema id from a header to a prefix.
    const originals = (await storedIn('opened')).slice(0, -1)
    for (const offset of originals.keys())
      await inConsole('POST', 'drafts/records', (await inConsole('GET', `opened/records/0/${offset}`)).json.draft)
    expect(await storedIn('drafts')).toEqual(originals)
  })
})

test("Kafka Connect's JSON is read as its payload, and is written back only if that is unchanged", async () => {
  await Promise.all([curl.createTopic('envelopes'), curl.createTopic('envelope-copies')])
  const schema = { type: 'int32', optional: false, name: 'org.apache.kafka.connect.data.Date' }
  const misfit = { schema, payload: 'soon' }
  await writeLines('envelopes?lines=records', [
    { key: { schema, payload: 0 }, value: { payload: 1, schema } },
    { value: misfit }
  ])
  const records = await curl.records('envelopes')
  expect(records).toMatchObject([{ key: '1970-01-01', value: '1970-01-02' }, { value: misfit }])
  await writeLines('envelope-copies?lines=records', records)
  const edited = await writeLines('envelope-copies?lines=records', [{ ...records[0], value: '1970-01-03' }])
  expect(edited).toMatchObject(refused(422, 42203, 'Remove the schema'))
  expect(await storedIn('envelope-copies')).toEqual(await storedIn('envelopes'))
})

describe('a schema with rules', () => {
  const hide = { name: 'hide', kind: 'TRANSFORM', mode: 'WRITEREAD', type: 'ENCRYPT', tags: ['PII'] }

  test('cannot be used to encode records on any route, and records that already use it are flagged when they are read', async () => {
    await curl.createTopic('patients')
    const id = await register('patients-value', '"string"', { ruleSet: { domainRules: [hide] } })
    for (const text of await writeEverywhere('patients', id, '"clear"')) expect(text).toContain('does not run rules')
    const byText = { value_schema: '"string"', records: [{ value: 'clear' }] }
    expect(await curl.post('/topics/patients', byText, v2('avro'))).toMatchObject(refused(422, 42205, '"hide"'))
    const asKey = await writeLines('patients?lines=records', [{ key: 'clear', keySchema: { id } }])
    expect(asKey).toMatchObject(refused(422, 42205, '"hide"'))
    expect(await storedIn('patients')).toEqual([])

    await writeLines('patients?lines=records', [{ value: asBytes(`${prefix(id)} 02 78`) }])
    expect(await curl.records('patients')).toMatchObject([{ value: 'x', valueSchema: { skippedRules: ['hide'] } }])
    expect((await inConsole('GET', 'patients/records/0/0')).json).toMatchObject({
      value: { note: expect.stringContaining('may be encrypted') },
      draft: { value: { encoding: 'hex' } }
    })
  })

  test('the rules cannot be bypassed by sending the text of an earlier schema version that has no rules', async () => {
    await curl.createTopic('later')
    const write = () => curl.post('/topics/later', { value_schema: '"int"', records: [{ value: 1 }] }, v2('avro'))
    expect((await write()).status).toBe(200)
    await register('later-value', '"int"', { ruleSet: { domainRules: [hide] } })
    expect(await write()).toMatchObject(refused(422, 42205, '"hide"'))
  })

  test('is not used for decoding if a rule covers the whole payload', async () => {
    await curl.createTopic('sealed')
    const id = await register('sealed-value', '"long"', { ruleSet: { encodingRules: [hide] } })
    const value = asBytes(`${prefix(id)} ff 01`)
    await writeLines('sealed?lines=records', [{ value }])
    expect((await curl.records('sealed')).map((record: Parsed) => record.value)).toEqual([value])
  })
})

test('a read is rejected if it has an offset but no partition, even if the offset is very large', async () => {
  await curl.createTopic('clicks')
  for (const from of ['17', '5000000090'])
    expect(await curl.get(`/v1/topics/clicks?follow=false&from=${from}`)).toMatchObject(refused(400, 400, 'as in 0:12'))
})

test.each(['utf8', 'utf16le'] as const)(
  'every kind of JSON body may start with a byte order mark: %s',
  async (encoding) => {
    const topic = `marked-${encoding}`
    const send = async (path: string, text: string, type = 'application/json') => {
      const body = Buffer.from(`\ufeff${text}`, encoding)
      const reply = await http(curl.url + path, { body, headers: { 'content-type': type } })
      expect([path, reply.status < 300 ? 'ok' : reply.text]).toEqual([path, 'ok'])
      return reply.json as Parsed
    }
    const topics = `${await curl.v3()}/topics`
    await send(topics, JSON.stringify({ topic_name: topic, partitions_count: 1 }))
    await send('/admin/v1/topics', JSON.stringify({ topic: `${topic}-2`, partitions: 1 }))
    const { id } = await send(`/subjects/${topic}-value/versions`, JSON.stringify({ schema: '\ufeff"string"' }))
    expect(
      await send(`/subjects/${topic}-value`, '{"schema":"\\"string\\""}', 'application/json; charset=iso-8859-1')
    ).toMatchObject({ id })
    await send(
      `/subjects/${topic}-key/versions`,
      JSON.stringify({ schemaType: 'PROTOBUF', schema: '\ufeffsyntax = "proto3"; message A {}' })
    )

    await send(`/v1/topics/${topic}`, '"é"')
    await send(`/v1/topics/${topic}`, '"é"\r\n', lines)
    await send(`/topics/${topic}`, '{"records":[{"value":"é"}]}', v2('json'))
    await send(`${topics}/${topic}/records`, '{"value":{"type":"JSON","data":"é"}}')
    await send(`${topics}/${topic}/records:batch`, '{"entries":[{"id":"a","value":{"type":"JSON","data":"é"}}]}')
    await send(`/v1/topics/${topic}?schema=latest`, '"é"')
    await send(`/v1/topics/${topic}`, 'é', 'application/octet-stream')
    const expected = [
      ...Array<Buffer>(5).fill(Buffer.from('"é"')),
      hex(`${prefix(id)} 04 c3a9`),
      Buffer.from('\ufeffé', encoding)
    ]
    expect((await storedIn(topic)).map(({ value }) => value)).toEqual(expected.map((bytes) => bytes.toString('base64')))

    const [taken] = await curl.take(topic, `topic=${topic}`)
    await send(`/v1/queues/${topic}/accept`, JSON.stringify(taken), lines)
  }
)
