import type { ConfigKey, Plugin } from '../../kit/index.ts'
import { confluentKeys, debeziumKeys, shortKeys, tuningKeys } from './config/keys.ts'
import { checkSettings, type Flavor } from './config/settings.ts'

type DatabasePlugin = Plugin & { readonly flavor: Flavor }

const plugin = (name: string, flavor: Flavor, keys: readonly ConfigKey[], doc: string): DatabasePlugin => ({
  name,
  flavor,
  type: 'sink',
  doc,
  keys,
  tuningKeys,
  // An error may quote the values of a row.
  fixedKeys: new Map([['trim.sensitive.log', 'false']]),
  check: (config) => checkSettings(config, flavor),
  load: async () => (await import('./io/sink.ts')).databaseSink(flavor)
})

export const databasePlugins: readonly DatabasePlugin[] = [
  plugin('database-sink', 'gregor', shortKeys, 'Writes records to tables in Postgres, MySQL or MariaDB, exactly once.'),
  plugin(
    'io.debezium.connector.jdbc.JdbcSinkConnector',
    'debezium',
    debeziumKeys,
    "The database sink, with the keys and defaults of Debezium's JDBC sink."
  ),
  plugin(
    'io.confluent.connect.jdbc.JdbcSinkConnector',
    'confluent',
    confluentKeys,
    "The database sink, with the keys and defaults of Confluent's JDBC sink."
  )
]

/** Returns undefined if the class is not a database sink. */
export const flavorOf = (connectorClass: string): Flavor | undefined =>
  databasePlugins.find(({ name }) => name === connectorClass)?.flavor
