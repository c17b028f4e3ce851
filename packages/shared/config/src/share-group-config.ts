import { type ConfigKey, type ConfigValues, defaultValues } from './config-key.ts'
import { parseConfigValue } from './config-value.ts'
import type { shareKeys } from './keys/broker/share-keys.ts'
import { limitedShareSettings, type ShareGroupConfig, shareGroupKeys } from './keys/share-group-keys.ts'

export type ShareSettings = ConfigValues<typeof shareKeys>

const keysByName: ReadonlyMap<string, ConfigKey> = new Map<string, ConfigKey>(Object.entries(shareGroupKeys))

/** Resolves a share group's configs. Overrides are clamped to the broker's limits. Defaults come from the broker. */
export function resolveShareGroupConfig(
  overrides: ReadonlyMap<string, string>,
  broker: ShareSettings
): ShareGroupConfig {
  const own: Record<string, unknown> = {}
  for (const [name, text] of overrides) {
    const key = keysByName.get(name)
    const parsed = key && parseConfigValue(key, text)
    if (parsed?.ok === true) own[name] = parsed.value
  }
  for (const name of limitedShareSettings) {
    const value = own[`share.${name}`]
    own[`share.${name}`] =
      typeof value === 'number'
        ? Math.min(Math.max(value, broker[`group.share.min.${name}`]), broker[`group.share.max.${name}`])
        : broker[`group.share.${name}`]
  }
  return { ...defaultValues(shareGroupKeys), ...own }
}
