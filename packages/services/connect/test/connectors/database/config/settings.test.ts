import { expect, test } from '@jest/globals'
import { checkConfig } from '../../../../src/config/index.ts'

const base = {
  name: 'copy',
  'connector.class': 'database-sink',
  topics: 'orders',
  'connection.url': 'jdbc:postgresql://db/shop',
  'connection.username': 'sink'
}
const debezium = { 'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector' }

const problemsOf = (given: Record<string, string>): string[] =>
  checkConfig(new Map(Object.entries({ ...base, ...given }))).map(({ key, isWarning }) =>
    isWarning ? `warning ${key}` : key
  )

test.each<[Record<string, string>, string[]]>([
  [{ 'primary.key.mode': 'record_key', 'insert.mode': 'UPSERT', 'schema.evolution': 'basic' }, []],
  [{ 'table.name.format': '${source.schema}.copy_${source.table}' }, []],
  [{ 'insert.mode': 'upsert' }, ['pk.mode']],
  [{ ...debezium, 'insert.mode': 'upsert' }, ['primary.key.mode']],
  [{ 'delete.enabled': 'true', 'pk.mode': 'record_value' }, ['delete.enabled']],
  [{ 'pk.mode': 'kafka', 'pk.fields': 'a,b' }, ['pk.fields']],
  [{ 'pk.fields': 'id' }, ['pk.fields']],
  [{ 'pk.mode': 'kafka', 'primary.key.mode': 'none' }, ['primary.key.mode']],
  [{ 'table.name.format': '${partition}' }, ['table.name.format']],
  [{ ...debezium, 'use.time.zone': 'Asia/Tokyo' }, ['use.time.zone']],
  [{ ...debezium, 'auto.create': 'true' }, ['auto.create']],
  [{ ...debezium, 'column.naming.strategy': 'x' }, ['column.naming.strategy']],
  [{ ...debezium, 'batch.size': '500' }, ['warning batch.size']],
  [{ 'connection.url': 'jdbc:mysql://db/shop?rewriteBatchedStatements=true' }, ['warning connection.url']],
  [{ 'connection.url': 'jdbc:oracle:thin:@db' }, ['connection.url']]
])('validating the config %j reports the problems %j', (given, problems) => {
  expect(problemsOf(given)).toEqual(problems)
})
