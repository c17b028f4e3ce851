import type { ConfigKey } from '../config-key.ts'
import { keyRows } from './key-rows.ts'

/**
 * Apache Kafka topic configs for features that Gregor does not support yet. Each config accepts only its default value,
 * so that existing Kafka topic definitions still work.
 */
export const unsupportedTopicKeys: Readonly<Record<string, ConfigKey>> = Object.fromEntries(
  keyRows({ unsupported: 'there is no separate limit for decompressed records yet. Use max.message.bytes.' }, [
    ['max.decompressed.message.bytes', 'int', 2_147_483_639, { brokerDefault: 'max.decompressed.message.bytes' }]
  ])
)
