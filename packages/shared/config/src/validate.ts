import { err, ok, type Result } from '@gregor/base'
import type { ConfigKey } from './config-key.ts'
import { describeAllowed, defaultConfigText, isDefaultConfig, normalizeConfigText } from './config-value.ts'
import { allBrokerKeys, type BrokerConfigValues, limitedBrokerKeys } from './keys/broker-keys.ts'
import { parseClientMatch } from './client-match.ts'
import { allClientMetricsKeys } from './keys/client-metrics-keys.ts'
import { allGroupKeys } from './keys/consumer-group-keys.ts'
import { limitedShareSettings } from './keys/share-group-keys.ts'
import { limitedStreamsKeys } from './keys/streams-group-keys.ts'
import { brokerKey, nearestBrokerKey } from './listener-keys.ts'
import { nearestName } from './nearest-name.ts'
import { allTopicKeys } from './keys/topic-keys.ts'

/** The reason for rejecting configs, and the name of the corresponding Kafka error. */
export interface ConfigRefusal {
  readonly code: 'INVALID_CONFIG' | 'INVALID_REQUEST'
  readonly message: string
}

/** Validated configs, with each value in its normalized form. */
export interface CheckedConfigs {
  readonly values: ReadonlyMap<string, string>
  /** The keys that were accepted but have no effect in Gregor. */
  readonly withoutEffect: readonly ConfigKey[]
}

export type ConfigCheck = Result<CheckedConfigs, ConfigRefusal>

export function checkTopicConfigs(configs: ReadonlyMap<string, string>): ConfigCheck {
  const checked = checkAll(configs, known(allTopicKeys), 'topic')
  if (!checked.ok) return checked
  const { values } = checked.value
  const [least, most] = [values.get('min.compaction.lag.ms'), values.get('max.compaction.lag.ms')]
  if (least === undefined || most === undefined || Number(least) <= Number(most)) return checked
  return wrong(`min.compaction.lag.ms (${least}) must not be above max.compaction.lag.ms (${most})`)
}

const RACK_AWARE_TAGS = 'streams.rack.aware.assignment.tags'

/**
 * Checks a group's config overrides against the broker's limits. `stored` holds the group's current overrides. Earlier
 * releases accepted any assignment interval, and did not require the heartbeat interval to be below the session
 * timeout. These configs are checked only when they change, so that they do not block changes to other configs.
 */
export function checkGroupConfigs(
  configs: ReadonlyMap<string, string>,
  broker: BrokerConfigValues,
  stored: ReadonlyMap<string, string> = new Map()
): ConfigCheck {
  const checked = checkAll(configs, { ...known(allGroupKeys), nearest: nearestGroupKey }, 'group')
  if (!checked.ok) return checked
  const isChanged = (name: string): boolean => checked.value.values.get(name) !== stored.get(name)
  const limited = [...limitedGroupKeys, ...ignoredIntervals.filter(({ name }) => isChanged(name))]
  const exceeded = exceededLimit(checked.value.values, limited, broker)
  if (exceeded !== undefined) return wrong(exceeded)
  // Parsing removes duplicates from a list, so they are visible only in the original text.
  const tags = membersOf(configs.get(RACK_AWARE_TAGS) ?? '').map((tag) => tag.trim())
  if (new Set(tags).size < tags.length) return wrong(`${RACK_AWARE_TAGS} must not list a tag twice`)
  for (const kind of ['consumer', 'share', 'streams'] as const) {
    const names = [`${kind}.heartbeat.interval.ms`, `${kind}.session.timeout.ms`] as const
    if (!names.some((name) => configs.has(name)) || !names.some(isChanged)) continue
    const [intervalMs, timeoutMs] = names.map((name) =>
      Number(checked.value.values.get(name) ?? broker[`group.${name}`])
    )
    if (intervalMs! >= timeoutMs!) return wrong(`${names[0]} (${intervalMs}) must be below ${names[1]} (${timeoutMs})`)
  }
  return checked
}

/**
 * Suggests the group config that the user probably meant. The given name may be a broker config, a broker-level limit,
 * a name from an early Kafka version, or a consumer config.
 */
function nearestGroupKey(name: string): string | undefined {
  const bare = name
    .replace(/^group\./, '')
    .replace(/^(\w+)\.(?:min|max)\./, '$1.')
    .replace('.attempt.', '.count.')
  return (
    [bare, `share.${bare}`, `streams.${bare}`].find((meant) => allGroupKeys.has(meant)) ??
    nearestName(name, allGroupKeys.keys())
  )
}

const limitsOf = <Kind extends string, Name extends string>(kind: Kind, name: Name) =>
  ({ name: `${kind}.${name}`, least: `group.${kind}.min.${name}`, most: `group.${kind}.max.${name}` }) as const

/** These configs have no effect in Gregor, but they accept the same values as in Kafka. */
const ignoredIntervals = [limitsOf('consumer', 'assignment.interval.ms'), limitsOf('share', 'assignment.interval.ms')]

/** The group configs that have broker-level limits, along with the broker configs that define those limits. */
const limitedGroupKeys = [
  limitsOf('consumer', 'session.timeout.ms'),
  limitsOf('consumer', 'heartbeat.interval.ms'),
  ...limitedShareSettings.map((name) => limitsOf('share', name)),
  ...limitedStreamsKeys
]

const limitedDynamicKeys = [
  ...limitedBrokerKeys,
  ...ignoredIntervals.map((limits) => ({ ...limits, name: `group.${limits.name}` }))
]

/** Describes the first value that is outside the broker's limits. */
function exceededLimit(
  values: ReadonlyMap<string, string>,
  keys: readonly { readonly name: string; readonly least?: string | undefined; readonly most?: string | undefined }[],
  broker: BrokerConfigValues
): string | undefined {
  // The broker's values include an ignored key only if that key is set in the broker's config file.
  const set: Readonly<Record<string, unknown>> = broker
  const limit = (name: string): number => Number(set[name] ?? allBrokerKeys.get(name)!.defaultValue)
  for (const { name, least, most } of keys) {
    const value = values.get(name)
    if (value === undefined) continue
    if (least && Number(value) < limit(least)) return `${name} must not be below ${least} (${limit(least)})`
    if (most && Number(value) > limit(most)) return `${name} must not be above ${most} (${limit(most)})`
  }
  return undefined
}

/** Checks a client metrics subscription (KIP-714). */
export function checkClientMetricsConfigs(configs: ReadonlyMap<string, string>): ConfigCheck {
  const keys = known(allClientMetricsKeys)
  const unknown = [...configs.keys()].find((name) => !allClientMetricsKeys.has(name))
  if (unknown !== undefined) return malformed(unknownName(unknown, keys, 'client metrics'))
  // As in Kafka, an out-of-range number and a non-number produce different errors.
  const isNumber = Number.isInteger(Number(configs.get('interval.ms')))
  const checked = checkAll(configs, keys, 'client metrics', isNumber ? malformed : wrong)
  if (!checked.ok) return checked
  const match = checked.value.values.get('match')
  const parsed = parseClientMatch(match === undefined || match === '' ? [] : match.split(','))
  return parsed.ok ? checked : wrong(parsed.error)
}

export function checkDynamicBrokerConfigs(
  configs: ReadonlyMap<string, string>,
  broker: BrokerConfigValues
): ConfigCheck {
  const fixed = [...configs.keys()].filter((name) => {
    const key = brokerKey(name)
    return key !== undefined && key.dynamic !== true
  })
  if (fixed.length > 0) {
    const names = fixed.join(', ')
    return malformed(`Cannot update these configs dynamically: ${names}. Set them in the broker's config file`)
  }
  // Kafka returns INVALID_REQUEST for an invalid broker value, and INVALID_CONFIG for an invalid topic value.
  const checked = checkAll(configs, { get: brokerKey, nearest: nearestBrokerKey }, 'broker', malformed)
  if (!checked.ok) return checked
  const { values } = checked.value
  const exceeded = exceededLimit(values, limitedDynamicKeys, broker)
  if (exceeded !== undefined) return malformed(exceeded)
  const problem = cordonedDirsProblem(membersOf(values.get(CORDONED) ?? ''))
  return problem === undefined ? checked : malformed(`${CORDONED} ${problem}`)
}

const CORDONED = 'cordoned.log.dirs'
const ALL_DIRS = '*'

/**
 * Describes what is wrong with a value of `cordoned.log.dirs` (KIP-1066). The caller puts the key's name in front of
 * the returned text. `logDirs` lists the broker's log dirs, if they are known.
 */
export function cordonedDirsProblem(cordoned: readonly string[], logDirs?: readonly string[]): string | undefined {
  if (cordoned.includes(ALL_DIRS)) {
    return cordoned.length > 1
      ? `combines ${ALL_DIRS} with other entries: ${ALL_DIRS} means all log dirs and must be the only entry`
      : undefined
  }
  const strange = logDirs === undefined ? [] : cordoned.filter((dir) => !logDirs.includes(dir))
  if (strange.length === 0) return undefined
  return `contains ${strange.join(', ')}, but the broker's log dirs are ${logDirs?.join(', ')}`
}

function membersOf(list: string): string[] {
  return list.split(',').filter((member) => member !== '')
}

interface KnownKeys {
  get(name: string): ConfigKey | undefined
  nearest(name: string): string | undefined
}

const known = (keys: ReadonlyMap<string, ConfigKey>): KnownKeys => ({
  get: (name) => keys.get(name),
  nearest: (name) => nearestName(name, keys.keys())
})

/** `refuse` builds the error for an invalid value. */
function checkAll(configs: ReadonlyMap<string, string>, keys: KnownKeys, scope: string, refuse = wrong): ConfigCheck {
  const values = new Map<string, string>()
  const withoutEffect: ConfigKey[] = []
  for (const [name, text] of configs) {
    const key = keys.get(name)
    if (key === undefined) return wrong(unknownName(name, keys, scope))
    const value = normalizeConfigText(key, text)
    const isDefault = isDefaultConfig(key, text)
    if (key.unsupported !== undefined && (value === undefined || !isDefault)) {
      // An empty value is treated as the default.
      if (text.trim() === '') continue
      return wrong(`${name} supports only its default value, ${defaultConfigText(key) || 'none'}: ${key.unsupported}`)
    }
    if (value === undefined) {
      // Use Kafka's wording for a list that has its own format.
      const takes = key.type === 'list' && key.form !== undefined ? `${name} must be` : 'it takes'
      return refuse(`Invalid value ${text} for ${scope} config ${name}: ${takes} ${describeAllowed(key)}`)
    }
    if (key.ignored === true && !isDefault) withoutEffect.push(key)
    values.set(name, value)
  }
  return ok({ values, withoutEffect })
}

function unknownName(name: string, keys: KnownKeys, scope: string): string {
  const nearest = keys.nearest(name)
  return `Unknown ${scope} config name: ${name}${nearest === undefined ? '' : ` (did you mean ${nearest}?)`}`
}

function wrong(message: string): ConfigCheck {
  return err({ code: 'INVALID_CONFIG', message })
}

function malformed(message: string): ConfigCheck {
  return err({ code: 'INVALID_REQUEST', message })
}
