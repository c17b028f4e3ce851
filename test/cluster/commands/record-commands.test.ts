// Runs the commands for records, schemas and transactions against one broker that requires authentication and has ACLs.
import { writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals'
import kafkajs from 'kafkajs'
import { topic } from '../../../packages/broker/kafka-api/src/access/permissions.ts'
import { startTestCluster, type TestCluster } from '../../support/brokers/cluster.ts'
import { http, urlOf } from '../../support/clients/http.ts'
import { run } from '../../support/run.ts'
import { ServerWithUsers, settingsFor } from '../../support/brokers/server-with-users.ts'
import { repository } from '../../support/sources.ts'
import { until } from '../../support/until.ts'

jest.setTimeout(120_000)

const users = [{ name: 'reader', permissions: [topic.read] }]
let cluster: TestCluster
let kafka: kafkajs.Kafka
const loginFile = (user: string): string => join(dirname(cluster.layout.brokers[0]!.dataFolder), `${user}.properties`)

beforeAll(async () => {
  const internal = { 'offsets.topic.num.partitions': '1', 'transaction.state.log.num.partitions': '1' }
  cluster = await startTestCluster({ brokers: 1, settings: { ...settingsFor(users), ...internal } })
  await ServerWithUsers.allow(cluster.layout.brokers[0]!.kafkaPort, users)
  for (const user of ['admin', 'reader']) {
    const login = `org.apache.kafka.common.security.plain.PlainLoginModule required username="${user}" password="secret";`
    await writeFile(
      loginFile(user),
      `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${login}\n`
    )
  }
  const sasl = { mechanism: 'plain', username: 'admin', password: 'secret' } as const
  const patience = { connectionTimeout: 30_000, retry: { retries: 10 } }
  kafka = new kafkajs.Kafka({ brokers: [cluster.bootstrap], sasl, logLevel: kafkajs.logLevel.NOTHING, ...patience })
})
afterAll(() => cluster?.dispose())

const gregor = (command: string, input = '', user = 'admin') =>
  run(join(repository, 'node_modules/.bin/gregor'), command.split(' '), {
    input,
    environment: { GREGOR_BOOTSTRAP: cluster.bootstrap, GREGOR_COMMAND_CONFIG: loginFile(user) }
  })

async function output(command: string, input?: string, user?: string): Promise<string> {
  const { code, stdout, stderr } = await gregor(command, input, user)
  expect({ command, code, stderr }).toEqual({ command, code: 0, stderr: '' })
  return stdout.trimEnd()
}

const failure = (message: string) => ({ code: 1, stderr: expect.stringContaining(message) })

test('a transaction can be described and aborted, and consume --last does not count transaction markers', async () => {
  await output('topics create paid -p 1 -c retention.ms=7d -c retention.bytes=10GiB')
  const producer = kafka.producer({ transactionalId: 'shop', maxInFlightRequests: 1 })
  await producer.connect()
  for (const value of ['a', 'b', 'c']) {
    const transaction = await producer.transaction()
    await transaction.send({ topic: 'paid', messages: [{ value }] })
    if (value !== 'c') await transaction.commit()
  }
  expect(await output('transactions describe shop')).toMatch(/^shop: Ongoing.*\nopen since .*\npartitions: paid-0$/)
  expect(await output('transactions list')).toMatch(/^ID .* BLOCKS\nshop .* Ongoing .* paid-0$/)
  expect(await output('transactions abort shop')).toBe('aborted: shop')
  await producer.disconnect()
  await until('the abort is complete', async () =>
    (await output('transactions describe shop')).includes('CompleteAbort')
  )
  expect(await output('consume paid --last 2')).toBe('b\nc')
  expect(await output('consume paid --from -1 --isolation read_committed')).toBe('b')
  const described = await output('topics describe paid')
  expect(described).toContain('retention.bytes=10737418240 retention.ms=604800000')
  expect(described).toMatch(/START +END +SIZE\n.* 0 +6 +\d+ B$/)
})

test('several topics can be read from a relative time and up to an end position, and a group commits only up to that position', async () => {
  for (const [name, hours] of [
    ['left', [3, 0.5]],
    ['right', [2, 0.2]]
  ] as const) {
    await output(`topics create ${name} -p 1`)
    const lines = hours.map((age) => JSON.stringify({ value: age, timestamp: Date.now() - age * 3_600_000 }))
    await output(`produce ${name} --lines json`, lines.join('\n'))
  }
  const read = async (options: string) => (await output(`consume left right ${options}`)).split('\n').sort()
  expect(await read('--last 1h')).toEqual(['0.2', '0.5'])
  expect(await read('--last 1 --to -1h')).toEqual(['2'])
  expect(await read('-g readers --to 1')).toEqual(['2', '3'])
  expect(await read('-g readers')).toEqual(['0.2', '0.5'])
})

const order = (...more: object[]) =>
  JSON.stringify({
    type: 'record',
    name: 'Order',
    fields: [{ name: 'id', type: 'long' }, { name: 'size', type: 'Size' }, ...more]
  })

test('CSV is encoded with Avro schemas, and a user with only Read permission can decode it', async () => {
  await output('topics create orders -p 1')
  await output('schemas register size -', '{"type":"enum","name":"Size","symbols":["S","L"]}')
  await output('schemas register orders-key -', '"int"')
  const registered = await output('schemas register orders-value - --reference Size=size:1', order())
  expect(registered).toBe('registered: orders-value, version 1, id 3')
  const produce = 'produce orders --lines csv --schema latest --key-schema latest --key-column shop'
  expect(await gregor(produce, 'shop;id;size\n7;1;S\n7;2;XL\n')).toMatchObject(failure('line 3 cannot be written'))
  await output(produce, 'shop;ID;size\r\n7;9007199254740993;L\r\n')
  expect(await output('consume orders -k')).toMatch(/^\0\0\0\0.{2}\t\0\0\0\0/)
  expect(await gregor('consume orders --decode', '', 'reader')).toMatchObject(failure('--admin'))
  const admin = `--admin 127.0.0.1:${cluster.layout.brokers[0]!.adminPort}`
  expect(await output(`consume orders --decode -k ${admin}`, '', 'reader')).toBe(
    '7\t{"id":9007199254740993,"size":"L"}'
  )
  expect(await gregor(`schemas delete orders-value ${admin}`, '', 'reader')).toMatchObject(failure('Delete'))
  expect(await output('topics describe orders --json')).toContain('"endOffset": 1')
})

test('a schema can be checked for compatibility with its subject, and a subject can be deleted', async () => {
  const check = 'schemas check orders-value - --reference Size=size'
  const changed = order({ name: 'note', type: 'string' })
  expect(await gregor(check, changed)).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/^not compatible[^]*note/)
  })
  expect(await output('schemas compatibility orders-value --set FORWARD')).toBe('orders-value: FORWARD')
  expect(await output(check, changed)).toBe('compatible with orders-value (level FORWARD)')
  expect(await output('schemas get orders-key')).toBe('"int"')
  await output('schemas delete orders-key --permanent')
  expect(await gregor('schemas get orders-key')).toMatchObject(failure('`gregor schemas list` shows the subjects'))
  expect(await output('schemas list')).toMatch(/^SUBJECT.*\norders-value +1 +3 +AVRO\nsize .*$/)
})

test('decoded records can be copied with their schemas, and the command fails if a value cannot be decoded', async () => {
  for (const name of ['events', 'copies']) await output(`topics create ${name} -p 1`)
  await output('schemas register events-key -', '{"type":"object"}')
  await output('schemas register events-value -', 'syntax = "proto3"; message A {} message B { int32 n = 1; }')
  await output(
    'produce events --lines json --schema latest --message B --key-schema latest',
    '{"key":{"a":1.10},"value":{"n":5}}'
  )
  const decoded = await output('consume events --decode --json')
  expect(decoded).toMatch(
    /"key":\{"a":1.10\},"keySchema":\{"id":\d+\},"value":\{"n":5\},"valueSchema":\{"id":\d+,"message":"B"\}/
  )
  await output('produce copies --lines json', decoded)
  expect(await output('consume copies -k')).toBe(await output('consume events -k'))
  await output('produce copies', 'plain\n\0\0\0\0c!\n')
  expect(await gregor('consume copies --decode')).toEqual({
    code: 1,
    stdout: '{"n":5}\nplain\n\0\0\0\0c!\n',
    stderr: expect.stringMatching(/^copies-0, offset 2: .*schema 99 is not in the registry\ngregor: 1 value could not/)
  })
})

test('a decoded record keeps its exact bytes when it is copied, unless its JSON was edited', async () => {
  for (const name of ['newer', 'newer-copies']) await output(`topics create ${name} -p 1`)
  const { valueSchema } = JSON.parse(await output('consume events --decode --json')) as { valueSchema: { id: number } }
  const start = [0, 0, 0, 0, valueSchema.id, 2, 2, 8]
  const repeatsField = Buffer.from([...start, 1, 8, 5])
  await output('produce newer --lines json', JSON.stringify({ value: { base64: repeatsField.toString('base64') } }))
  const decoded = await output('consume newer --decode --json')
  await output('produce newer-copies --lines json', [decoded, decoded.replace('"n":5', '"n":6')].join('\n'))
  expect(await output('consume newer-copies')).toBe(
    `${repeatsField.toString()}\n${Buffer.from([...start, 6]).toString()}`
  )
})

test("Kafka Connect's JSON is printed as its payload, and is copied only if that is unchanged", async () => {
  for (const name of ['days', 'day-copies']) await output(`topics create ${name} -p 1`)
  const envelope = '{"schema":{"type":"int32","optional":false,"name":"io.debezium.time.Date"},"payload":1}'
  await output('produce days', envelope)
  expect(await output('consume days --decode')).toBe('"1970-01-02"')
  const decoded = await output('consume days --decode --json')
  await output('produce day-copies --lines json', decoded)
  const edited = await gregor('produce day-copies --lines json', decoded.replace('1970-01-02', '1970-01-03'))
  expect(edited).toMatchObject(failure('Remove the schema'))
  expect(await output('consume day-copies')).toBe(envelope)
})

test('produce rejects a schema if producers are required to run a rule for it', async () => {
  const rule = { name: 'hide', kind: 'TRANSFORM', type: 'ENCRYPT', mode: 'WRITEREAD', tags: ['PII'] }
  const json = { overrideRuleSet: { domainRules: [rule] } }
  const { status } = await http(`${urlOf(cluster)}/config/events-value`, { method: 'PUT', user: 'admin:secret', json })
  expect(status).toBe(200)
  expect(await gregor('produce events --schema latest', '{}')).toMatchObject(failure('the rule "hide" (ENCRYPT)'))
})
