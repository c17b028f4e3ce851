import type { ConfigurationsImage } from '@gregor/config'
import { type ConfigRecord, configRecord } from '../records.ts'

/** The entity types to which a quota can apply (KIP-546, KIP-612). */
export type QuotaEntityType = 'user' | 'client-id' | 'ip'

/** Maps each entity type to a name. A null name refers to the default entity of that type. */
export type QuotaEntity = ReadonlyMap<string, string | null>

export type QuotaKey =
  | 'producer_byte_rate'
  | 'consumer_byte_rate'
  | 'request_percentage'
  | 'controller_mutation_rate'
  | 'connection_creation_rate'

export interface EntityQuotas {
  readonly entity: QuotaEntity
  readonly limits: ReadonlyMap<string, number>
}

/** Quotas are stored as configs of a non-Kafka resource type (one per entity), so earlier versions preserve them. */
export const QUOTA_RESOURCE_TYPE = 1_003

/** Returns a canonical string for an entity. */
export function quotaEntityText(entity: QuotaEntity): string {
  return JSON.stringify([...entity].sort(([left], [right]) => (left < right ? -1 : 1)))
}

/** Sets a quota, or removes it if `limit` is undefined. */
export function quotaRecord(entity: QuotaEntity, key: string, limit: number | undefined): ConfigRecord {
  const value = limit === undefined ? undefined : String(limit)
  return configRecord(QUOTA_RESOURCE_TYPE, quotaEntityText(entity), key, value)
}

export function quotasOf(image: Pick<ConfigurationsImage, 'configOverrides'>, entity: QuotaEntity): EntityQuotas {
  return { entity, limits: limitsOf(image.configOverrides(QUOTA_RESOURCE_TYPE, quotaEntityText(entity))) }
}

export function* allQuotas(image: Pick<ConfigurationsImage, 'configResources'>): Generator<EntityQuotas> {
  for (const { type, name, values } of image.configResources()) {
    if (type !== QUOTA_RESOURCE_TYPE) continue
    yield { entity: new Map(JSON.parse(name) as [string, string | null][]), limits: limitsOf(values) }
  }
}

const limitsOf = (values: ReadonlyMap<string, string>): ReadonlyMap<string, number> =>
  new Map(Array.from(values, ([key, value]) => [key, Number(value)]))
