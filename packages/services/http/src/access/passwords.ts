import { createHmac, timingSafeEqual } from 'node:crypto'
import { Semaphore, type Random } from '@gregor/base'
import type { BrokerInside } from '@gregor/kafka-api'
import type { PasswordMechanism } from '@gregor/config'
import { saltPassword, scramKeys, type ScramMechanism } from '@gregor/protocol'
import { HttpError } from '../http-error.ts'
import type { KafkaListener } from './listeners.ts'

export interface Attempt {
  readonly user: string
  readonly password: string
  readonly address: string
}

type Users = Pick<NonNullable<BrokerInside['scramUsers']>, 'credential' | 'decoy'>

const REMEMBERED_MAX = 1000
const WAITING_MAX = 64
const WAITING_OF_ADDRESS_MAX = 16

export function passwordMechanisms({ sasl }: KafkaListener): PasswordMechanism[] {
  return sasl?.mechanisms.filter((mechanism) => mechanism.name !== 'OAUTHBEARER') ?? []
}

export class Passwords {
  readonly #users: Users | undefined
  readonly #key: Uint8Array
  /** Key derivation shares its thread pool with log writes, so logins may use only one thread. */
  readonly #thread = new Semaphore(1)
  /** The client addresses of the login attempts that are waiting for the key derivation thread. */
  readonly #waiting: string[] = []
  /**
   * Caches the results of Basic auth checks, because every request needs such a check. The key is a digest of user,
   * password and credential.
   */
  readonly #checks = new Map<string, Promise<boolean>>()

  constructor(users: Users | undefined, random: Random) {
    this.#users = users
    this.#key = random.bytes(32)
  }

  /** Returns a secret that changes whenever the password does. Returns undefined if the listener has no such user. */
  versionOf(listener: KafkaListener, user: string): string | undefined {
    const secrets = passwordMechanisms(listener).map(({ name, accounts }) =>
      name === 'PLAIN' ? accounts.get(user) : this.#users!.credential(user, name)?.storedKey.toString('base64')
    )
    return secrets.some((secret) => secret !== undefined) ? JSON.stringify(secrets) : undefined
  }

  /** Returns the listener that accepts the password, if any. Fails with 429 if too many attempts are waiting. */
  async listenerOf(listeners: readonly KafkaListener[], attempt: Attempt): Promise<KafkaListener | undefined> {
    const { user, password } = attempt
    const checks = listeners.map((listener) => {
      const id = this.#digest([listener.name, user, password, this.versionOf(listener, user)]).toString('base64')
      return { listener, id }
    })
    // Run cached checks first, so that a known password does not wait behind other clients' password guesses.
    checks.sort((left, right) => Number(this.#checks.has(right.id)) - Number(this.#checks.has(left.id)))
    for (const { listener, id } of checks) {
      if (await (this.#checks.get(id) ?? this.#begin(id, listener, attempt))) return listener
    }
    return undefined
  }

  async #begin(id: string, listener: KafkaListener, attempt: Attempt): Promise<boolean> {
    const waiting = this.#waiting
    if (
      waiting.length >= WAITING_MAX ||
      waiting.filter((other) => other === attempt.address).length >= WAITING_OF_ADDRESS_MAX
    ) {
      throw new HttpError(429, 'Too many logins are in progress. Try again.', { code: 42_901 })
    }
    if (this.#checks.size >= REMEMBERED_MAX) this.#checks.clear()
    const check = this.#thread.run(() => this.#isRight(listener, attempt))
    this.#checks.set(id, check)
    waiting.push(attempt.address)
    let isRight = false
    try {
      isRight = await check
      return isRight
    } finally {
      waiting.splice(waiting.indexOf(attempt.address), 1)
      if (!isRight) this.#checks.delete(id)
    }
  }

  async #isRight(listener: KafkaListener, attempt: Attempt): Promise<boolean> {
    for (const { name, accounts } of passwordMechanisms(listener)) {
      const isRight =
        name === 'PLAIN'
          ? timingSafeEqual(this.#digest([accounts.get(attempt.user)]), this.#digest([attempt.password]))
          : await this.#matchesScramCredential(name, attempt)
      if (isRight) return true
    }
    return false
  }

  /** The check takes the same time for an unknown user as for a wrong password. */
  async #matchesScramCredential(mechanism: ScramMechanism, { user, password }: Attempt): Promise<boolean> {
    const credential = this.#users!.credential(user, mechanism) ?? this.#users!.decoy(user, mechanism)
    const { storedKey } = scramKeys(mechanism, await saltPassword(mechanism, password, credential))
    // The password may have changed in the meantime.
    const present = this.#users!.credential(user, mechanism)
    return present !== undefined && timingSafeEqual(storedKey, present.storedKey)
  }

  #digest(texts: readonly (string | undefined)[]): Buffer {
    return createHmac('sha256', this.#key).update(JSON.stringify(texts)).digest()
  }
}
