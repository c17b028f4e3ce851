import type { ConfigurationsImage } from '@gregor/config'
import type { ConfigRecord } from '../records.ts'

/** What a quota can be for (KIP-546, KIP-612). */
export type QuotaEntityType = 'user' | 'client-id' | 'ip'

/** Whom a quota is for: a name for each type. null = everybody who has no quota of their own. */
export type QuotaEntity = ReadonlyMap<string, string | null>

/** What a quota limits, by Kafka's names. */
export type QuotaKey =
  | 'producer_byte_rate'
  | 'consumer_byte_rate'
  | 'request_percentage'
  | 'controller_mutation_rate'
  | 'connection_creation_rate'

/** The quotas of one entity. */
export interface EntityQuotas {
  readonly entity: QuotaEntity
  readonly limits: ReadonlyMap<string, number>
}

/**
 * Quotas are stored as configs of a resource type that Kafka does not have, one for each entity: versions that know nothing of
 * quotas keep them so.
 */
export const QUOTA_RESOURCE_TYPE = 1_003

/** The same for equal entities. */
export function quotaEntityText(entity: QuotaEntity): string {
  return JSON.stringify([...entity].sort(([left], [right]) => (left < right ? -1 : 1)))
}

/** Sets a quota, or removes it (undefined). */
export function quotaRecord(entity: QuotaEntity, key: string, limit: number | undefined): ConfigRecord {
  const value = limit === undefined ? undefined : String(limit)
  return { type: 'config', resourceType: QUOTA_RESOURCE_TYPE, resourceName: quotaEntityText(entity), key, value }
}

export function quotasOf(image: Pick<ConfigurationsImage, 'configOverrides'>, entity: QuotaEntity): EntityQuotas {
  return { entity, limits: limitsOf(image.configOverrides(QUOTA_RESOURCE_TYPE, quotaEntityText(entity))) }
}

/** Everybody's quotas. */
export function* allQuotas(image: Pick<ConfigurationsImage, 'configResources'>): Generator<EntityQuotas> {
  for (const { type, name, values } of image.configResources()) {
    if (type !== QUOTA_RESOURCE_TYPE) continue
    yield { entity: new Map(JSON.parse(name) as [string, string | null][]), limits: limitsOf(values) }
  }
}

const limitsOf = (values: ReadonlyMap<string, string>): ReadonlyMap<string, number> =>
  new Map(Array.from(values, ([key, value]) => [key, Number(value)]))
