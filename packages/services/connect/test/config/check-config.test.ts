import { expect, test } from '@jest/globals'
import { valueProblem } from '../../src/config/check-value.ts'
import { checkConfig, configOf, keysOf, pluginOf } from '../../src/config/index.ts'
import { plugins } from '../../src/connectors/catalog.ts'

const sink = {
  name: 'a',
  'connector.class': 'database-sink',
  topics: 'orders',
  'connection.url': 'jdbc:postgresql://db/shop',
  'connection.user': 'app'
}
const check = (changes: Record<string, string>) => checkConfig(new Map(Object.entries({ ...sink, ...changes })))
const deadLetters = { 'errors.tolerance': 'all', 'errors.deadletterqueue.topic.name': 'orders.dead' }

test('accepts a valid config', () => {
  expect([check({}), check(deadLetters), check({ 'insert.mode': ' INSERT ' })]).toEqual([[], [], []])
})

test.each<[string, Record<string, string>, string]>([
  ['insert.mod', { 'insert.mod': 'upsert' }, 'does not support the key insert.mod. Did you mean insert.mode?'],
  ['offsets.storage.topic', { 'offsets.storage.topic': 'a' }, 'Remove it, or run the connector on Kafka Connect.'],
  ['consumer.override.group.id', { 'consumer.override.group.id': 'a' }, 'does not support the key'],
  ['consumer.override.sasl.jaas.config', { 'consumer.override.sasl.jaas.config': 'a' }, 'permissions of its owner'],
  ['admin.override.bootstrap.servers', { 'admin.override.bootstrap.servers': 'a:1' }, 'always uses this cluster'],
  ['connector.class', { 'connector.class': 'mysql-source' }, 'available connectors are: '],
  ['name', { name: 'a/b' }, 'A connector name must consist of'],
  ['name', { name: '..' }, 'cannot be part of a URL'],
  ['tasks.max', { 'tasks.max': '1.5' }, 'Not a number of type INT'],
  ['tasks.max', { 'tasks.max': '0' }, 'must be at least 1'],
  ['auto.create', { 'auto.create': 'yes' }, 'either true or false'],
  ['connection.url', { 'connection.url': ' ' }, 'Missing required configuration "connection.url"'],
  ['errors.tolerance', { 'errors.tolerance': 'some' }, 'Gregor supports none, all'],
  ['topics', { ...deadLetters, topics: 'orders, orders.dead' }, 'would read its own dead letters'],
  ['topics.regex', { ...deadLetters, topics: '', 'topics.regex': 'orders.*' }, 'would read its own dead letters'],
  ['topics.regex', { topics: '', 'topics.regex': 'orders(' }, 'not a valid RE2 expression']
])('refuses %s in %j', (key, changes, message) => {
  expect(check(changes)).toEqual([{ key, message: expect.stringContaining(message) }])
})

test.each(['errors.log.enable', 'consumer.override.max.poll.records', 'errors.deadletterqueue.topic.name'])(
  'warns that %s has no effect',
  (key) =>
    expect(check({ [key]: '1' })).toEqual([{ key, message: expect.stringContaining('no effect'), isWarning: true }])
)

test.each(plugins)('$name warns about tasks.max=2 only if it is a single-task connector', ({ name, isSingleTask }) => {
  const problems = check({ 'connector.class': name, 'tasks.max': '2' }).filter(({ key }) => key === 'tasks.max')
  expect(problems).toMatchObject(
    isSingleTask ? [{ message: expect.stringContaining('one task'), isWarning: true }] : []
  )
})

const debezium = {
  name: 'a',
  'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
  'database.hostname': 'db',
  'database.dbname': 'shop',
  'database.user': 'app',
  'topic.prefix': 'shop'
}
const unwrap = { transforms: 'a', 'transforms.a.type': 'ExtractNewRecordState' }

test.each<[Record<string, string>, string | undefined]>([
  [{ 'slot.drop.on.stop': 'false', 'provide.transaction.metadata': 'FALSE' }, undefined],
  [{ 'schema.history.internal.kafka.topic': 'a', 'topic.creation.enable': 'true' }, undefined],
  [{ 'slot.drop.on.stop': 'true' }, 'only slot.drop.on.stop=false'],
  [{ 'table.whitelist': 'public.a' }, 'Rename it to table.include.list'],
  [{ 'table.include.list': 'public.a,*' }, 'expression: *: Nothing to repeat. To match any text, write .*'],
  [{ 'transforms.unwrap.type': 'ExtractNewRecordState' }, 'Add unwrap to the key transforms'],
  [{ ...unwrap, 'transforms.a.drop.tombstones': 'false' }, 'delete.tombstone.handling.mode=tombstone']
])('for a Debezium config with %j, the last error is %s', (changes, message) => {
  const errors = checkConfig(new Map(Object.entries({ ...debezium, ...changes }))).filter(({ isWarning }) => !isWarning)
  expect(errors.at(-1)?.message).toEqual(message && expect.stringContaining(message))
})

test('accepts a synonym of an allowed value', () => {
  expect(check({ 'connector.class': 'io.confluent.connect.jdbc.JdbcSinkConnector', 'db.timezone': 'Etc/UTC' })).toEqual(
    []
  )
  expect(configOf({ 'connector.class': 'file-sink', format: 'JSONL' }).config.string('format')).toBe('json')
})

test('finds a class by its simple name only if that name is unique', () => {
  expect(pluginOf('S3Sink')?.name).toBe('io.confluent.connect.s3.S3SinkConnector')
  expect(pluginOf('JdbcSinkConnector')).toBeUndefined()
})

test.each(plugins.map((plugin) => [plugin.name, plugin] as const))(
  '%s has valid defaults, and its secret keys have the type PASSWORD',
  (_, plugin) => {
    const keys = keysOf(plugin, new Map())
    expect(
      keys.filter((key) => key.default !== undefined).flatMap((key) => valueProblem(key, key.default) ?? [])
    ).toEqual([])
    expect(
      keys.filter(({ name, type }) => /(?:password|passphrase|secret|token)$/.test(name) && type !== 'PASSWORD')
    ).toEqual([])
    const hasAddress = plugin.keys.some(({ isAddress }) => isAddress)
    expect(keys.filter(({ type }) => type === 'PASSWORD' && !hasAddress)).toEqual([])
    expect(() => checkConfig(new Map([['connector.class', plugin.name]]))).not.toThrow()
  }
)
