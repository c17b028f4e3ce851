import { createHmac } from 'node:crypto'
import type { Random } from '@gregor/base'
import { kinds, scramUsers } from '@gregor/metadata'
import {
  SALT_RANDOM_BYTES,
  type ScramCredential,
  scramIterations,
  type ScramMechanism,
  scramMechanisms,
  scramSalt
} from '@gregor/protocol'
import type { MetadataSource } from '../ports.ts'
import { Revocations, type WatchRevocation } from './revocations.ts'

/** The SCRAM users, according to this broker's metadata. */
export class ScramUsers {
  readonly #metadata: MetadataSource
  /**
   * A fallback secret that is used until the cluster has a shared one. The value may differ between brokers, because no
   * client can log in yet.
   */
  readonly #ownSecret: Uint8Array
  readonly #revocations = new Revocations()
  /** The iteration counts of all credentials, by mechanism. Cleared when credentials change. */
  readonly #iterations = new Map<ScramMechanism, readonly number[]>()

  constructor({ metadata, random }: { readonly metadata: MetadataSource; readonly random: Random }) {
    this.#metadata = metadata
    this.#ownSecret = random.bytes(32)
    metadata.onDelta((delta) => {
      const changed = kinds.scramCredentials.changedIn(delta)
      if (changed.length > 0) this.#iterations.clear()
      for (const name of changed) this.#revocations.check(name)
    })
  }

  credential(user: string, mechanism: ScramMechanism): ScramCredential | undefined {
    return this.#metadata.image.scramCredentials.get(user, mechanism)
  }

  /**
   * Returns a fake credential for a user that does not exist. The salt and iteration count look real and are the same
   * on all brokers. Otherwise anyone could discover which users exist.
   */
  decoy(user: string, mechanism: ScramMechanism): ScramCredential {
    const secret = this.#metadata.image.scramSecret.get() ?? this.#ownSecret
    const seed = createHmac('sha256', secret).update(`${mechanism} ${user}`).digest()
    const inUse = this.#iterationsOf(mechanism)
    const key = Buffer.alloc(scramMechanisms[mechanism].bytes)
    return {
      salt: scramSalt(seed.subarray(0, SALT_RANDOM_BYTES)),
      iterations: inUse[seed.readUInt32BE(SALT_RANDOM_BYTES) % inUse.length] ?? scramIterations.default,
      storedKey: key,
      serverKey: key
    }
  }

  /**
   * Watches for the removal of the user's current credential. A password change does not count as a removal. As in
   * Kafka, connections stay open after a password change, so that clients can move to the new password one at a time.
   */
  removalOf(user: string, mechanism: ScramMechanism): WatchRevocation {
    const current = () => this.#metadata.image.scramCredentials.get(user, mechanism)
    const accountId = current()?.accountId
    return this.#revocations.watcher(user, () => {
      const credential = current()
      return credential === undefined || credential.accountId !== accountId
    })
  }

  #iterationsOf(mechanism: ScramMechanism): readonly number[] {
    let found = this.#iterations.get(mechanism)
    if (found === undefined) {
      const users = scramUsers(this.#metadata.image).sort()
      found = users.flatMap((user) => this.credential(user, mechanism)?.iterations ?? [])
      this.#iterations.set(mechanism, found)
    }
    return found
  }
}
