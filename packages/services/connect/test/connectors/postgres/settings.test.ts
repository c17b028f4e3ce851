import { expect, test } from '@jest/globals'
import { checkConfig, configOf } from '../../../src/config/index.ts'

const required = {
  name: 'shop',
  'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
  'database.hostname': 'db',
  'database.dbname': 'shop',
  'database.user': 'reader',
  'topic.prefix': 'shop',
  'schema.include.list': 'public'
}
const check = (more: Record<string, string>) => checkConfig(new Map(Object.entries({ ...required, ...more })))

test.each([
  ['plugin.name', 'decoderbufs'],
  ['snapshot.mode', 'always'],
  ['time.precision.mode', 'nanoseconds'],
  ['message.key.columns', 'public.orders'],
  ['provide.transaction.metadata', 'true'],
  ['slot.name', "it's"],
  ['publication.name', 'a,b'],
  ['topic.prefix', 'my shop'],
  ['skipped.operations', 'r'],
  ['table.include.list', 'public.('],
  ['table.include.list', '\\Qpublic.orders\\E'],
  ['schema.exclude.list', 'audit']
])('rejects %s=%s and names the key', (key, value) => {
  expect(check({ [key]: value })).toEqual([{ key, message: expect.any(String) }])
})

test.each([
  ['max.batch.size', '100'],
  ['unavailable.value.placeholder', 'unchanged']
])('%s=%s causes only a warning', (key, value) => {
  expect(check({ [key]: value })).toMatchObject([{ key, isWarning: true }])
})

test.each([
  [{}, true],
  [{ 'value.converter': 'json' }, false],
  [{ 'value.converter.schemas.enable': 'false' }, false]
])('with the short connector name and %j, schemas.enable is %s', (more, expected) => {
  const { config } = configOf({ ...required, 'connector.class': 'postgres-source', ...more })
  expect(config.boolean('value.converter.schemas.enable')).toBe(expected)
})
