import { normalHost } from '../acls/host.ts'
import type { QuotaEntity } from '../kinds/values.ts'
import type { EntityQuotas, QuotaKey } from './client-quotas.ts'

export interface QuotaClient {
  /** The user name without the principal type. For connection quotas, this is the normalized address. */
  readonly user: string
  readonly clientId: string
}

export interface ClientQuota {
  readonly limit: number
  /** Clients that have the same `sharedBy` share one quota. */
  readonly sharedBy: string
}

type Name = string | null | undefined

/**
 * Finds a client's most specific quota of a given kind, as Kafka does. A user quota is shared by all client ids of that
 * user. A default quota applies separately to each user or client id.
 */
export class QuotaRules {
  /**
   * The limits, keyed by user and then by client id. A null key means the default user or client id. An undefined key
   * means that the quota does not specify a user or client id.
   */
  readonly #limits = new Map<Name, Map<Name, number>>()

  constructor(quotas: Iterable<EntityQuotas>, key: QuotaKey) {
    for (const { entity, limits } of quotas) {
      const limit = limits.get(key)
      if (limit === undefined) continue
      const user = entity.has('ip') ? addressOf(entity) : entity.get('user')
      const ofUser = this.#limits.get(user) ?? new Map<Name, number>()
      this.#limits.set(user, ofUser.set(entity.get('client-id'), limit))
    }
  }

  get isEmpty(): boolean {
    return this.#limits.size === 0
  }

  find({ user, clientId }: QuotaClient): ClientQuota | undefined {
    for (const ofUser of [user, null, undefined]) {
      const limits = this.#limits.get(ofUser)
      if (limits === undefined) continue
      for (const ofClient of [clientId, null, undefined]) {
        const limit = limits.get(ofClient)
        if (limit === undefined) continue
        const sharing = [ofUser === undefined ? null : user, ofClient === undefined ? null : clientId]
        return { limit, sharedBy: JSON.stringify(sharing) }
      }
    }
    return undefined
  }
}

function addressOf(entity: QuotaEntity): Name {
  const address = entity.get('ip')
  return typeof address === 'string' ? normalHost(address) : address
}
