import type { ConfigKey, ConfigValues } from './config-key.ts'
import { parseConfigValue } from './config-value.ts'
import type { streamsKeys } from './keys/broker/streams-keys.ts'
import { limitedStreamsKeys, type StreamsGroupConfig, streamsGroupKeys } from './keys/streams-group-keys.ts'

export type StreamsSettings = ConfigValues<typeof streamsKeys>

const keys: readonly ConfigKey[] = Object.values(streamsGroupKeys)

/** Resolves a streams group's configs. Overrides are clamped to the broker's limits. Defaults come from the broker. */
export function resolveStreamsGroupConfig(
  overrides: ReadonlyMap<string, string>,
  broker: StreamsSettings
): StreamsGroupConfig {
  const values: Record<string, unknown> = {}
  for (const key of keys) {
    const text = overrides.get(key.name)
    const parsed = text === undefined ? undefined : parseConfigValue(key, text)
    values[key.name] = parsed?.ok === true ? parsed.value : broker[key.brokerDefault as keyof StreamsSettings]
  }
  for (const { name, least, most } of limitedStreamsKeys) {
    if (!overrides.has(name)) continue
    values[name] = Math.min(Math.max(Number(values[name]), least ? broker[least] : 0), most ? broker[most] : Infinity)
  }
  return values as StreamsGroupConfig
}
