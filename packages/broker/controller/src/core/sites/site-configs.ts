import { type BrokerId, err, ok, rankOfRack, sitesOfRacks, sitesOfBrokers } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import { gregorVersion, kinds, type MetadataRecord } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { isDraining } from '../draining.ts'
import { raiseFeature } from '../feature-levels.ts'
import { type Refusal, reject } from '../outcome.ts'
import type { ControllerState } from '../state.ts'
import type { Consequences } from '../tier/tier-configs.ts'
import { defaultSources, rulesOfConfigs, type TopicRules } from '../topic-rules.ts'

type Configs = ReadonlyMap<string, string>
type Replicas = readonly BrokerId[]

/** The `gregor.version` level that the site configs require. An older node would ignore them. */
export const SITES_LEVEL = 4

const minKey = 'min.insync.racks'
const leaderKey = 'gregor.leader.racks'

/** Whether a config sets one of the site keys to something other than its default. */
const usesKey = (configs: Configs, key: string): boolean =>
  !['', key === minKey ? '1' : ''].includes(configs.get(key) ?? '')

const usesSites = (configs: Configs): boolean => usesKey(configs, minKey) || usesKey(configs, leaderKey)

/** Returns the record that raises `gregor.version`, if these configs need it. */
export function raiseForSites(state: ControllerState, configs: Configs): Consequences {
  const raised = usesSites(configs) ? raiseFeature(state, gregorVersion, SITES_LEVEL) : []
  return 'code' in raised ? err(raised) : ok(raised)
}

/**
 * Rejects values of `min.insync.racks` and `gregor.leader.racks` that cannot take effect. `changed` contains the new
 * config values for a topic or for the cluster-wide default. Returns the record that raises `gregor.version`, if one is
 * needed.
 */
export function sitesOfConfigs(state: ControllerState, changed: Configs): Consequences {
  const raised = raiseForSites(state, changed)
  if (!raised.ok || !usesSites(changed)) return raised
  const { minSites, leaderRacks } = rulesOfConfigs(changed, defaultSources(state.image, state.config))
  const racks = Array.from(state.image.brokers.values(), ({ rack }) => rack)
  const sites = sitesOfRacks(racks)
  if (changed.has(minKey) && minSites > Math.max(1, sites.length)) {
    const message = `${minKey} is ${minSites}, but the brokers are in ${describeSites(sites)}. Set broker.rack=SITE/ZONE on each broker first`
    return reject(ErrorCode.INVALID_CONFIG, message)
  }
  const unknown = leaderRacks.find((entry) => racks.every((rack) => rankOfRack([entry], rack) > 0))
  if (changed.has(leaderKey) && unknown !== undefined) {
    const known = [...new Set(racks.flatMap((rack) => rack ?? []))].sort()
    const hint = known.length === 0 ? 'No broker has a broker.rack' : `The racks are ${known.join(', ')}`
    return reject(
      ErrorCode.INVALID_CONFIG,
      `${leaderKey} lists ${unknown}, but no broker is in such a site or rack. ${hint}`
    )
  }
  return raised
}

/** Like `sitesOfConfigs`, but also checks that every partition of the topic has replicas in enough sites. */
export function sitesOfTopic(
  state: ControllerState,
  { name, partitions }: { readonly name: string; readonly partitions: readonly Replicas[] },
  changed: Configs
): Consequences {
  const raised = sitesOfConfigs(state, changed)
  if (!raised.ok || !usesKey(changed, minKey)) return raised
  const minSites = Number(changed.get(minKey))
  for (const [index, replicas] of partitions.entries()) {
    const sites = sitesOfBrokers(state.image, replicas)
    if (sites.length >= minSites) continue
    const remedy = replicas.length < minSites ? 'Raise the replication factor' : 'Assign replicas in more sites'
    const message = `${minKey} is ${minSites}, but the replicas of ${name}-${index} are in ${describeSites(sites)}. ${remedy}, or lower ${minKey}`
    return reject(ErrorCode.INVALID_CONFIG, message)
  }
  return raised
}

/**
 * Returns the reason for rejecting a manual assignment that would weaken `min.insync.racks`. `before` has the current
 * replicas of an existing partition.
 */
export function siteShortage(
  { image }: ControllerState,
  { minSites }: TopicRules,
  { replicas, before }: { readonly replicas: Replicas; readonly before?: Replicas }
): string | undefined {
  if (minSites === 1) return undefined
  const possible = (): number => {
    const open = [...image.brokers.keys()].filter((id) => !isDraining(image, id))
    return Math.min(replicas.length, sitesOfBrokers(image, open).length)
  }
  const needed = Math.min(minSites, before === undefined ? possible() : sitesOfBrokers(image, before).length)
  const sites = sitesOfBrokers(image, replicas)
  if (needed <= 1 || sites.length >= needed) return undefined
  return `The replicas ${replicas.join(',')} are in ${describeSites(sites)}, but ${minKey} is ${minSites}. Choose brokers in more sites, or lower ${minKey} for the topic`
}

function describeSites(sites: readonly string[]): string {
  if (sites.length === 0) return 'no known site'
  return `only ${sites.length === 1 ? '1 site' : `${sites.length} sites`} (${sites.toSorted().join(', ')})`
}

/**
 * Returns the records that apply this controller's `min.insync.racks` value from server.properties to all nodes, or the
 * reason why the value cannot be applied yet.
 */
export function shareDefault(state: ControllerState): readonly MetadataRecord[] | Refusal {
  const own = state.config.values[minKey]
  const value = own > 1 ? String(own) : undefined
  if (state.image.sharedMinInsyncRacks.get() === value) return []
  const raised = value === undefined ? [] : raiseFeature(state, gregorVersion, SITES_LEVEL)
  return 'code' in raised ? raised : [...raised, kinds.sharedMinInsyncRacks.record(value)]
}

/** Returns the reason why `gregor.version` cannot be lowered below `SITES_LEVEL`, if there is one. */
export function whatNeedsSites({ image }: ControllerState): string | undefined {
  const owners: Record<number, (name: string) => string> = {
    [ConfigResourceType.topic]: (name) => `Topic ${name}`,
    [ConfigResourceType.broker]: () => 'The cluster-wide default'
  }
  for (const { type, name, values } of image.configResources()) {
    const key = type in owners ? [minKey, leaderKey].find((one) => usesKey(values, one)) : undefined
    if (key !== undefined) return blocker(owners[type]!(name), key)
  }
  const isShared = image.sharedMinInsyncRacks.get() !== undefined
  return isShared ? blocker("The active controller's server.properties", minKey) : undefined
}

const blocker = (owner: string, key: string): string =>
  `${owner} sets ${key}, which the target version would ignore. Remove it first.`
