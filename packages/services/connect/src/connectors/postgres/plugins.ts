import type { Plugin } from '../../kit/index.ts'
import { checkColumnMasks, columnMaskKeys } from './column-masks.ts'
import { postgresFixedKeys, postgresKeys, postgresRenamedKeys, postgresTuningKeys } from './keys.ts'
import { checkMessageKeys } from './message-keys.ts'
import { positionOf } from './position.ts'
import { entriesOf, requestsOf } from './reads/entries.ts'
import { checkSettings, slotClaimOf } from './settings.ts'
import { unmeasuredSlot } from './slot-figures.ts'

const plugin = (name: string, doc: string, isDebezium: boolean): Plugin => ({
  name,
  doc,
  type: 'source',
  keys: postgresKeys(isDebezium),
  keysIn: columnMaskKeys,
  tuningKeys: postgresTuningKeys,
  fixedKeys: postgresFixedKeys,
  renamedKeys: postgresRenamedKeys,
  exclusive: slotClaimOf,
  // A timestamp is written as an integer, and only its schema specifies the unit.
  needsSchemas: true,
  copiesTables: true,
  isSingleTask: true,
  leavesBehind: 'its replication slot',
  measured: { applies: (config) => slotClaimOf(config) !== undefined, failure: unmeasuredSlot },
  check: (config) => [...checkSettings(config), ...checkColumnMasks(config), ...checkMessageKeys(config)],
  checkOffset: (given, config) => {
    const isOfTables = entriesOf(config, [given]).length + requestsOf(config, [given]).length > 0
    if (!isOfTables && positionOf(config, [given]) === undefined)
      throw new Error(`The partition must be ${JSON.stringify({ server: config.string('topic.prefix') })}.`)
  },
  load: async () => (await import('./source.ts')).postgresSource
})

export const postgresPlugins: readonly Plugin[] = [
  plugin(
    'postgres-source',
    'Reads the existing rows of PostgreSQL tables and then all later changes, with exactly-once delivery.',
    false
  ),
  plugin('io.debezium.connector.postgresql.PostgresConnector', "The Postgres source with Debezium's defaults.", true)
]
