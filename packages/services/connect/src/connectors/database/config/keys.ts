import { DEFAULT_PLACEHOLDER } from '@gregor/data/debezium'
import type { ConfigKey } from '../../../kit/index.ts'

type Options = Partial<Omit<ConfigKey, 'name' | 'group' | 'doc'>>

const keysOfGroup =
  (group: string) =>
  (name: string, doc: string, options: Options = {}): ConfigKey => ({ name, type: 'STRING', group, doc, ...options })

const connection = keysOfGroup('Connection')
const writes = keysOfGroup('Writes')
const tables = keysOfGroup('Tables')
const isOff: Options = { type: 'BOOLEAN', default: 'false' }

const url = connection(
  'connection.url',
  'The JDBC URL, such as jdbc:postgresql://db:5432/shop?sslmode=require or jdbc:mysql://db:3306/shop.',
  { isRequired: true, isAddress: true }
)
const user = connection('connection.user', 'The database user.')
const password = connection('connection.password', 'The password of the database user.', { type: 'PASSWORD' })

const insertMode = writes('insert.mode', 'How a record is written. upsert and update need a primary key mode.', {
  default: 'insert',
  choices: ['insert', 'upsert', 'update']
})
const keyMode = writes('pk.mode', "The source of a row's key. kafka uses the topic, partition and offset.", {
  default: 'none',
  choices: ['none', 'kafka', 'record_key', 'record_value']
})
const keyFields = writes(
  'pk.fields',
  'The fields that make up the primary key. If empty, all fields are used. If the record key is not a struct, set this to the name of the key column.',
  { type: 'LIST' }
)
const DELETES =
  "Whether tombstones and Debezium's delete events cause rows to be deleted. This requires the key mode record_key."
const TRUNCATES =
  "Whether Debezium's truncate events delete all rows. If this is not set, the truncates and snapshots of the Postgres source remove rows whenever delete.enabled is true."
const UNSET = 'If false, such records are skipped. If not set, they are treated as bad records.'
const placeholder = writes(
  'unavailable.value.placeholder',
  'The text that the source writes for a large value that has not changed. The sink does not update such a column.',
  { default: DEFAULT_PLACEHOLDER }
)
const fieldLists = [
  writes(
    'field.include.list',
    'If set, only the key and these fields are written. Specify each as FIELD or TOPIC:FIELD.',
    {
      type: 'LIST'
    }
  ),
  writes('field.exclude.list', 'The fields to exclude. Specify each as FIELD or TOPIC:FIELD.', { type: 'LIST' })
]
const timeZone = (name: string): ConfigKey =>
  writes(name, 'The time zone of timestamps in columns without a zone.', {
    default: 'UTC',
    choices: ['UTC'],
    synonyms: new Map(['etc/utc', 'gmt', 'etc/gmt', 'z', '+00:00'].map((zone) => [zone, 'UTC']))
  })

const nameFormat = tables(
  'table.name.format',
  'TABLE or SCHEMA.TABLE. ${topic} is the topic name with dots replaced by underscores, and ${source.table} or ${source.schema} is a field of a change event.',
  { default: '${topic}' }
)
const autoKeys = [
  tables('auto.create', 'Whether to create missing tables.', isOff),
  tables(
    'auto.evolve',
    "Whether to add missing columns, and to follow the source's types, NOT NULL and primary key.",
    isOff
  )
]
const evolution = tables(
  'schema.evolution',
  "basic creates missing tables, adds missing columns, and follows the source's types, NOT NULL and primary key.",
  {
    default: 'none',
    choices: ['none', 'basic']
  }
)

/** Maps the config keys of Confluent's sink to their Debezium names. */
export const debeziumNames: ReadonlyMap<string, string> = new Map([
  ['connection.user', 'connection.username'],
  ['pk.mode', 'primary.key.mode'],
  ['pk.fields', 'primary.key.fields'],
  ['table.name.format', 'collection.name.format']
])

const renamed = (key: ConfigKey): ConfigKey => ({ ...key, name: debeziumNames.get(key.name)! })
const alias = ({ name: original, type, choices }: ConfigKey, name: string): ConfigKey => ({
  name,
  type,
  ...(choices && { choices }),
  group: 'Alternative names',
  doc: `The same as ${original}.`
})

export const shortKeys: readonly ConfigKey[] = [
  url,
  user,
  password,
  insertMode,
  keyMode,
  keyFields,
  writes('delete.enabled', `${DELETES} ${UNSET}`, { type: 'BOOLEAN' }),
  writes('truncate.enabled', `${TRUNCATES} Other truncates are then bad records. If false, all are skipped.`, {
    type: 'BOOLEAN'
  }),
  ...fieldLists,
  placeholder,
  nameFormat,
  ...autoKeys,
  ...[user, keyMode, keyFields, nameFormat].map((key) => alias(key, debeziumNames.get(key.name)!)),
  { ...alias(evolution, evolution.name), doc: 'basic is the same as auto.create and auto.evolve together.' }
]

export const debeziumKeys: readonly ConfigKey[] = [
  url,
  { ...renamed(user), isRequired: true },
  password,
  insertMode,
  renamed(keyMode),
  renamed(keyFields),
  writes('delete.enabled', `${DELETES} If false, they are skipped.`, isOff),
  writes('truncate.enabled', `${TRUNCATES} Other truncates are then skipped. If false, all are skipped.`, isOff),
  ...fieldLists,
  placeholder,
  timeZone('use.time.zone'),
  renamed(nameFormat),
  evolution,
  tables('quote.identifiers', 'If false, names in Postgres are converted to lowercase.', isOff),
  alias(renamed(nameFormat), nameFormat.name),
  alias(timeZone('use.time.zone'), 'database.time_zone')
]

export const confluentKeys: readonly ConfigKey[] = [
  url,
  user,
  password,
  connection('dialect.name', 'The database type. It must match the URL.', {
    choices: ['', 'PostgreSqlDatabaseDialect', 'MySqlDatabaseDialect']
  }),
  insertMode,
  keyMode,
  keyFields,
  writes('delete.enabled', `${DELETES} If false, they are bad records.`, isOff),
  writes('fields.whitelist', 'The fields to write in addition to the key. All other fields are omitted.', {
    type: 'LIST'
  }),
  placeholder,
  timeZone('db.timezone'),
  {
    ...nameFormat,
    doc: 'TABLE or SCHEMA.TABLE. ${topic} is the topic name. A dot in the topic name also separates the schema from the table.'
  },
  ...autoKeys,
  tables('quote.sql.identifiers', 'If set to never, names in Postgres are converted to lowercase.', {
    default: 'always',
    choices: ['always', 'never']
  })
]

export const tuningKeys: readonly (string | RegExp)[] = [
  'batch.size',
  'max.retries',
  'retry.backoff.ms',
  'table.types',
  'use.reduction.buffer',
  /^connection\.(?:attempts|backoff\.ms|pool\.\w+|restart\.on\.errors)$/,
  /^flush\.(?:max\.retries|retry\.delay\.ms)$/
]
