import { allTopicKeys, checkTopicConfigs, ConfigSource, resolveTopicEntry } from '@gregor/config'
import { isCopiedConfig, type Link } from '@gregor/metadata'
import type { SourceConfig } from '../topic-configs.ts'

type Configs = ReadonlyMap<string, string>

export interface SourceSide {
  readonly configs: readonly SourceConfig[]
  readonly replicas: number
}

export interface MirrorSide {
  readonly link: Pick<Link, 'keepsRecords' | 'schemas'>
  readonly replicas: number
  readonly overrides: Configs
  readonly brokerSettings: Configs
  /** True after `reverse`, for a topic that was this cluster's own. */
  readonly isReturning?: boolean
}

const MIN_ISR = 'min.insync.replicas'
const MIN_RACKS = 'min.insync.racks'
export const UNCLEAN = 'unclean.leader.election.enable'
const TIERED = 'remote.storage.enable'
const isTierConfig = (key: string): boolean => /^(remote\.|local\.retention\.)/.test(key) && allTopicKeys.has(key)

const sourceValue = ({ configs }: SourceSide, key: string): string | undefined =>
  configs.find(({ name }) => name === key)?.value ?? undefined

const isExplicit = ({ configs }: SourceSide, key: string): boolean =>
  configs.some(({ name, configSource }) => name === key && configSource === ConfigSource.topic)

function valueIn(overrides: Configs, { brokerSettings }: MirrorSide, name: string): string | undefined {
  const key = allTopicKeys.get(name)
  const none = new Map<string, string>()
  return key && resolveTopicEntry(key, overrides, { dynamic: none, dynamicDefault: none, static: brokerSettings }).value
}

const hasBucket = ({ brokerSettings }: MirrorSide): boolean =>
  brokerSettings.get('remote.log.storage.system.enable') === 'true'

/** A topic with fewer replicas than `min.insync.replicas` requires all of them. */
const requiredAtSource = (source: SourceSide): number =>
  Math.min(Number(sourceValue(source, MIN_ISR) ?? 1), source.replicas)

/**
 * Returns the overrides that the link sets among the configs for durability and tiering. A value that the source's
 * topic only inherits never weakens this cluster's default.
 */
export function wantedConfigs(source: SourceSide, mirror: MirrorSide): Map<string, string> {
  const defaultOf = (key: string) => valueIn(new Map(), mirror, key)
  const wanted = new Map<string, string>()
  const stated = Number(sourceValue(source, MIN_ISR) ?? 1)
  const minIsr = stated <= mirror.replicas ? stated : requiredAtSource(source)
  const isChosen = isExplicit(source, MIN_ISR) && minIsr === stated
  if (minIsr <= mirror.replicas && (isChosen || minIsr > Number(defaultOf(MIN_ISR))))
    wanted.set(MIN_ISR, String(minIsr))
  const unclean = normalized(UNCLEAN, sourceValue(source, UNCLEAN) ?? '')
  if (unclean !== undefined && (isExplicit(source, UNCLEAN) || (unclean === 'false' && defaultOf(UNCLEAN) === 'true')))
    wanted.set(UNCLEAN, unclean)
  const isTiered = mirror.overrides.get(TIERED) === 'true'
  // Turning it off would delete the records that are only in the bucket.
  if (isTiered) wanted.set(TIERED, 'true')
  if (sourceValue(source, TIERED) !== 'true' || !hasBucket(mirror)) return wanted
  for (const { name, value } of source.configs) {
    if (value === null || !isTierConfig(name)) continue
    const normal = normalized(name, value)
    if (normal !== undefined && normal !== defaultOf(name)) wanted.set(name, normal)
  }
  return wanted
}

function normalized(name: string, value: string): string | undefined {
  const checked = checkTopicConfigs(new Map([[name, value]]))
  return checked.ok ? checked.value.values.get(name) : undefined
}

/** Describes each config that is not simply copied, and that the mirror has less durably or differently. */
export function configShortfalls(source: SourceSide, mirror: MirrorSide): string[] {
  const here = (key: string) => valueIn(mirror.overrides, mirror, key)
  const isTiered = sourceValue(source, TIERED) === 'true'
  return source.configs.flatMap(({ name, value, configSource }) => {
    const isOwnRetention = mirror.link.keepsRecords && name.startsWith('retention.')
    if (value === null || isCopiedConfig(name, mirror.link) || isOwnRetention) return []
    const both = `${name} is ${value} at the source, but ${here(name) || 'not set'} here`
    if (name === MIN_ISR) {
      // A topic that returns has the replicas that its owner gave it, even if the other cluster gave it more.
      const required = Math.min(requiredAtSource(source), mirror.isReturning === true ? mirror.replicas : Infinity)
      if (Math.min(Number(here(name)), mirror.replicas) >= required) return []
      const replicas = mirror.replicas === 1 ? '1 replica' : `${mirror.replicas} replicas`
      return mirror.replicas < required
        ? `${name} is ${value} at the source, but the topic has only ${replicas} here`
        : both
    }
    if (name === MIN_RACKS) return Number(here(name)) < Number(value) ? both : []
    if (name === UNCLEAN) return value === 'false' && here(name) === 'true' ? both : []
    if ((normalized(name, value) ?? value) === (here(name) ?? '')) return []
    if (name === TIERED)
      return !isTiered ? [] : hasBucket(mirror) ? both : `${name} is true at the source, but this cluster has no bucket`
    if (isTierConfig(name))
      return isTiered && (here(TIERED) === 'true' || configSource === ConfigSource.topic) ? both : []
    // The source's racks and broker ids mean nothing here, so any value that an operator has chosen will do.
    const isReplaced = /\.(racks|replicas)$/.test(name) && mirror.overrides.has(name)
    return configSource === ConfigSource.topic && !isReplaced ? both : []
  })
}
