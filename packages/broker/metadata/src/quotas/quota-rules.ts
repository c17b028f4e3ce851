import { normalHost } from '../acls/host.ts'
import type { EntityQuotas, QuotaEntity, QuotaKey } from './client-quotas.ts'

/** Who is to be limited. */
export interface QuotaClient {
  /** Without the type of the principal. Where connections are limited: the address, in its normal form. */
  readonly user: string
  readonly clientId: string
}

/** The quota that counts for a client. */
export interface ClientQuota {
  readonly limit: number
  /** Clients with the same text share what the quota allows. */
  readonly sharedBy: string
}

type Name = string | null | undefined

/**
 * Finds the quota of one kind that counts for a client: the most specific one, as in Kafka. A quota for a user is shared by all
 * client ids of that user. A default quota gives each user or client id as much.
 */
export class QuotaRules {
  /** By user, then by client id: null = the default, undefined = the quota does not name that type. */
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

  /** Whether nobody is limited. */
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
