import { type QuotaEntity, quotaEntityText } from '../kinds/values.ts'
import type { MetadataImage } from '../types.ts'

/** The entity types to which a quota can apply (KIP-546, KIP-612). */
export type QuotaEntityType = 'user' | 'client-id' | 'ip'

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

export function quotasOf(image: MetadataImage, entity: QuotaEntity): EntityQuotas {
  return { entity, limits: new Map(image.quotas.entries(entity).map(([, key, limit]) => [key, limit])) }
}

export function allQuotas(image: MetadataImage): EntityQuotas[] {
  const entities = new Map(image.quotas.entries().map(([entity]) => [quotaEntityText(entity), entity]))
  return Array.from(entities.values(), (entity) => quotasOf(image, entity))
}
