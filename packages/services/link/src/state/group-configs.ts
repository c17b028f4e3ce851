import { allGroupKeys, ConfigSource, resolveGroupEntry } from '@gregor/config'
import type { SourceConfig } from './topic-configs.ts'

export const DEAD_LETTER_TOPIC = 'errors.deadletterqueue.topic.name'

/** The overrides that a group must have here. A key whose value is null must have none. */
export type GroupOverrides = ReadonlyMap<string, string | null>

const typeOf = (key: string): string => (key.startsWith('errors.') ? 'share' : key.split('.')[0]!)

/**
 * Returns a function that converts the source's description of a group to its overrides here. An inherited value
 * becomes an override if it applies to the group's type and this cluster's default is different. A group that does not
 * exist yet has the types of its own configs. Keys that the source lacks, as Kafka lacks Gregor's, are left out.
 */
export function groupConfigConverter(
  brokerSettings: ReadonlyMap<string, string>
): (described: readonly SourceConfig[], type: string | undefined) => GroupOverrides {
  const none = new Map<string, string>()
  const sources = { dynamic: none, dynamicDefault: none, static: brokerSettings }
  const defaults = new Map<string, string | null>()
  for (const [name, key] of allGroupKeys)
    if (key.brokerDefault !== undefined && key.ignored !== true)
      defaults.set(name, resolveGroupEntry(key, none, sources).value ?? null)
  return (described, type) => {
    const isOwn = ({ configSource }: SourceConfig): boolean => configSource === ConfigSource.group
    const types = type === undefined ? described.filter(isOwn).map(({ name }) => typeOf(name)) : [type]
    const isInherited = ({ name, value }: SourceConfig): boolean =>
      types.includes(typeOf(name)) && defaults.has(name) && (value ?? '') !== (defaults.get(name) ?? '')
    return new Map(described.map((config) => [config.name, isOwn(config) || isInherited(config) ? config.value : null]))
  }
}

/** Returns the entries of `wanted` that differ from a group's current overrides. */
export const changesOf = (wanted: GroupOverrides, current: ReadonlyMap<string, string>): GroupOverrides =>
  new Map([...wanted].filter(([name, value]) => value !== (current.get(name) ?? null)))
