import { DEFAULT_PLACEHOLDER } from '@gregor/data/debezium'
import type { ConfigKey } from '../../kit/index.ts'
import { sslModes } from './ssl-modes.ts'

type KeyOptions = Partial<Omit<ConfigKey, 'name' | 'doc'>>

const keyIn =
  (group: string) =>
  (name: string, doc: string, options: KeyOptions = {}): ConfigKey => ({ name, doc, group, type: 'STRING', ...options })
const [connection, tables, replication, records] = [
  keyIn('Connection'),
  keyIn('Tables'),
  keyIn('Replication'),
  keyIn('Records')
]
const oneOf = (...choices: string[]): KeyOptions => ({ choices, default: choices[0]! })
const flag = (isOn: boolean): KeyOptions => ({ type: 'BOOLEAN', default: String(isOn) })

export const filterLevels = { schema: 'SCHEMA', table: 'SCHEMA.TABLE', column: 'SCHEMA.TABLE.COLUMN' } as const

const filterKeys = Object.entries(filterLevels).flatMap(([level, form]) => [
  tables(`${level}.include.list`, `Regular expressions for the ${level}s to read, matched against ${form}.`, {
    type: 'LIST'
  }),
  tables(`${level}.exclude.list`, `Regular expressions for the ${level}s to omit, matched against ${form}.`, {
    type: 'LIST'
  })
])

/** Returns the config keys with the defaults of Debezium's connector, or with those of `postgres-source`. */
export function postgresKeys(isDebezium: boolean): ConfigKey[] {
  const named = (name: string): KeyOptions => (isDebezium ? { default: name } : {})
  const derived = isDebezium ? '' : ' Defaults to `gregor_` and the topic prefix.'
  return [
    connection(
      'database.hostname',
      "The server's name or IP address. Of several `HOST[:PORT]` that are separated by commas, the primary is used.",
      { isRequired: true, isAddress: true }
    ),
    connection('database.port', "The server's port.", {
      type: 'INT',
      default: '5432',
      min: 1,
      max: 65_535,
      isAddress: true
    }),
    connection('database.dbname', 'The database to read.', { isRequired: true }),
    connection('database.user', 'A user with the REPLICATION attribute.', { isRequired: true }),
    connection('database.password', "The user's password.", { type: 'PASSWORD' }),
    connection('database.sslmode', 'Whether TLS is used and the certificate is verified, as in libpq.', {
      choices: sslModes,
      default: 'prefer',
      isAddress: true
    }),
    connection('database.sslrootcert', 'A PEM file with the trusted certificates, inside `connect.file.roots`.', {
      isAddress: true
    }),
    connection('database.sslcert', "A PEM file with the client's certificate."),
    connection('database.sslkey', "A PEM file with the client's private key."),
    connection('database.sslpassword', 'The password of the private key.', { type: 'PASSWORD' }),
    tables('topic.prefix', 'Changes are written to the topic PREFIX.SCHEMA.TABLE.', { isRequired: true }),
    ...filterKeys,
    tables(
      'snapshot.mode',
      '`initial` reads the existing rows first, `no_data` and `never` skip them, and `initial_only` reads only the existing rows. `when_needed` is like `initial`, but reads the rows again if the slot is lost.',
      oneOf('initial', 'no_data', 'never', 'initial_only', 'when_needed')
    ),
    replication('plugin.name', 'The logical decoding plugin.', oneOf('pgoutput')),
    replication('slot.name', `The replication slot, which only this connector may use.${derived}`, named('debezium')),
    replication(
      'slot.failover',
      'Lets PostgreSQL 17 or later copy the slot to its standbys, so that the slot survives a failover.',
      flag(false)
    ),
    replication('publication.name', `The publication that lists the tables.${derived}`, named('dbz_publication')),
    replication(
      'publication.autocreate.mode',
      '`filtered` publishes the chosen tables and adds new ones, `all_tables` publishes every table, and `disabled` requires an existing publication.',
      { choices: ['filtered', 'all_tables', 'disabled'], default: isDebezium ? 'all_tables' : 'filtered' }
    ),
    replication(
      'publish.via.partition.root',
      "Makes a new publication report partitions under their parent table's name.",
      flag(!isDebezium)
    ),
    replication(
      'heartbeat.interval.ms',
      'How often a heartbeat record is written, at most once a second. 0 writes none.',
      { type: 'INT', default: '0', min: 0 }
    ),
    replication(
      'topic.heartbeat.prefix',
      'Heartbeats are written to the topic that has this name, a dot and the topic prefix.',
      { default: '__debezium-heartbeat' }
    ),
    // Whoever changes the statement must know the password, because it runs with the connector's login.
    replication('heartbeat.action.query', 'An SQL statement that runs in the database with each heartbeat.', {
      isAddress: true
    }),
    records(
      'message.key.columns',
      "The columns of the records' keys, as `SCHEMA.TABLE:COLUMN,COLUMN`, with `;` between tables. The default is the primary key."
    ),
    records('tombstones.on.delete', 'Writes a tombstone after each delete.', flag(true)),
    records(
      'skipped.operations',
      'The operations to omit: `c` (insert), `u` (update), `d` (delete), `t` (truncate), or `none`.',
      { type: 'LIST', default: isDebezium ? 't' : 'none' }
    ),
    records(
      'decimal.handling.mode',
      'The representation of `numeric` and `money` values. `precise` cannot represent NaN or infinity.',
      {
        choices: ['precise', 'string', 'double'],
        default: isDebezium ? 'precise' : 'string'
      }
    ),
    records(
      'schema.style',
      "`debezium` writes exactly Debezium's schemas. `gregor` differs from them where they would lose or invent a value.",
      { choices: ['gregor', 'debezium'], default: isDebezium ? 'debezium' : 'gregor' }
    ),
    records(
      'time.precision.mode',
      "How dates and times are represented. `connect` uses Kafka Connect's types, which have only millisecond precision.",
      oneOf('adaptive', 'adaptive_time_microseconds', 'microseconds', 'connect')
    ),
    records(
      'interval.handling.mode',
      'Intervals as ISO 8601 text or as microseconds. If you set `numeric` yourself, a day counts as 24 hours and a month as 30.4375 days.',
      { choices: ['string', 'numeric'], default: isDebezium ? 'numeric' : 'string' }
    ),
    records('binary.handling.mode', 'The form of `bytea` values.', oneOf('bytes', 'base64', 'base64-url-safe', 'hex')),
    records('hstore.handling.mode', 'The form of `hstore` values.', oneOf('json', 'map')),
    records(
      'include.unknown.datatypes',
      'Whether columns of unknown types are written as text. If false, these columns are skipped and listed in the status.',
      flag(!isDebezium)
    ),
    records('unavailable.value.placeholder', 'The placeholder for a large value that an update did not change.', {
      default: DEFAULT_PLACEHOLDER
    })
  ]
}

export const postgresTuningKeys = [
  /^(?:max\.(?:batch|queue)\.size|max\.queue\.size\.in\.bytes|poll\.interval\.ms|status\.update\.interval\.ms)$/,
  /^snapshot\.(?:fetch\.size|max\.threads|delay\.ms|lock\.timeout\.ms)$/,
  /^slot\.(?:max\.retries|retry\.delay\.ms)$/,
  // These keys belong to Debezium's other connectors. Configs often include them, and Debezium's Postgres connector
  // ignores them.
  /^(?:include\.schema\.changes|database\.server\.id|(?:schema\.history\.internal|database\.history)(?:\..*)?)$/,
  'database.tcpKeepAlive',
  'errors.max.retries',
  'retriable.restart.connector.wait.ms'
]

export const postgresFixedKeys = new Map([
  ['event.processing.failure.handling.mode', 'fail'],
  ['field.name.adjustment.mode', 'none'],
  ['flush.lsn.source', 'true'],
  ['provide.transaction.metadata', 'false'],
  ['read.only', 'false'],
  ['schema.name.adjustment.mode', 'none'],
  ['slot.drop.on.stop', 'false'],
  ['topic.delimiter', '.']
])

export const postgresRenamedKeys = new Map([
  ['database.server.name', 'topic.prefix'],
  ['heartbeat.topics.prefix', 'topic.heartbeat.prefix'],
  ...Object.keys(filterLevels).flatMap((level) => [
    [`${level}.whitelist`, `${level}.include.list`] as const,
    [`${level}.blacklist`, `${level}.exclude.list`] as const
  ])
])
