import { planMemory } from '@gregor/kafka-api'
import type { BrokerConfigValues } from '@gregor/config'
import type { CleanerSettings } from '@gregor/log'

/** With less memory, the cleaner would have to read a topic with a million keys dozens of times. */
const KEY_BYTES_MIN = 1024 * 1024

/** Caps `log.cleaner.dedupe.buffer.size` according to the broker's memory limit. */
export function cleanerSettings(values: BrokerConfigValues): CleanerSettings {
  const { compaction } = planMemory(values['gregor.memory.max.bytes'])
  const keyBytes = Math.min(values['log.cleaner.dedupe.buffer.size'], compaction)
  return { ...values, 'log.cleaner.dedupe.buffer.size': Math.max(keyBytes, KEY_BYTES_MIN) }
}
