import type { BrokerEpoch } from '@gregor/base'
import type { ScramCredential } from '@gregor/protocol'

export interface StoredScramCredential extends ScramCredential {
  /**
   * An id that is chosen when the credential is created and is kept when the password changes. It lets a broker detect
   * that a user was removed and re-added, even if the broker applies both records together. Credentials from 0.2.0,
   * from Kafka or from the config file have no id.
   */
  readonly accountId?: string | undefined
}

export interface ConsoleSession {
  /** The wall-clock time at which the session expires. */
  readonly endMs: number
  /** A digest that only the holder of the session's cookie can reproduce. */
  readonly proof: string
}

/** Maps each entity type to a name. A null name refers to the default entity of that type. */
export type QuotaEntity = ReadonlyMap<string, string | null>

/** Returns a canonical string for an entity. */
export function quotaEntityText(entity: QuotaEntity): string {
  return JSON.stringify([...entity].sort(([left], [right]) => (left < right ? -1 : 1)))
}

/**
 * A replica on a broker's previous storage. The entry is valid until another broker becomes the leader in a new leader
 * epoch.
 */
export interface FormerReplica {
  readonly leaderEpoch: number
  /** True if this was an eligible leader replica (KIP-966). False if it was the last known leader. */
  readonly eligible: boolean
  /** The last incarnation that used the storage. */
  readonly brokerEpoch: BrokerEpoch
}
