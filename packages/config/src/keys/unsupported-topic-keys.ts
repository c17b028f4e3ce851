import type { ConfigKey } from '../config-key.ts'
import { keyRows, type KeyRow } from './key-rows.ts'

/**
 * Topic configs of Apache Kafka for what Gregor does not do yet. Each takes its default, so that definitions of topics
 * that were made for Kafka work; anything else is refused.
 */
export const unsupportedTopicKeys: Readonly<Record<string, ConfigKey>> = Object.fromEntries([
  ...group('tiered storage is not supported yet. retention.ms and retention.bytes limit the log.', [
    ['remote.storage.enable', 'boolean', false],
    ['remote.log.copy.disable', 'boolean', false],
    ['remote.log.delete.on.disable', 'boolean', false],
    ['local.retention.ms', 'long', -2, { brokerDefault: 'log.local.retention.ms' }],
    ['local.retention.bytes', 'long', -2, { brokerDefault: 'log.local.retention.bytes' }],
    ['remote.copy.lag.ms', 'long', 0, { brokerDefault: 'log.remote.copy.lag.ms' }],
    ['remote.copy.lag.bytes', 'long', -1, { brokerDefault: 'log.remote.copy.lag.bytes' }]
  ]),
  ...group('there is no separate limit for decompressed records yet. Use max.message.bytes.', [
    ['max.decompressed.message.bytes', 'int', 2_147_483_639, { brokerDefault: 'max.decompressed.message.bytes' }]
  ])
])

function group(unsupported: string, rows: readonly KeyRow[]): [string, ConfigKey][] {
  return keyRows({ unsupported }, rows)
}
