import type { ConfigKey } from '../config-key.ts'
import { keyRows, type KeyRow } from './key-rows.ts'

/**
 * Topic configs of Apache Kafka for what Gregor does not do yet. Each takes its default, so that definitions of topics
 * that were made for Kafka work; anything else is refused.
 */
export const unsupportedTopicKeys: Readonly<Record<string, ConfigKey>> = Object.fromEntries(
  group('there is no separate limit for decompressed records yet. Use max.message.bytes.', [
    ['max.decompressed.message.bytes', 'int', 2_147_483_639, { brokerDefault: 'max.decompressed.message.bytes' }]
  ])
)

function group(unsupported: string, rows: readonly KeyRow[]): [string, ConfigKey][] {
  return keyRows({ unsupported }, rows)
}
