import { createHmac, timingSafeEqual } from 'node:crypto'
import { scramSecret } from '@gregor/metadata'
import type { HttpNode } from '../http-node.ts'

type Ports = Pick<HttpNode, 'nodeId' | 'metadata' | 'clock' | 'random'>

const LIFETIME_MS = 8 * 3_600_000

/**
 * The console's session cookie contains the user name and the expiry time. The signature also covers the version of the
 * user's password. A cluster-wide signing secret is created when the first SCRAM user is created. Until then, each
 * broker has its own secret and its own cookie.
 */
export class Cookies {
  readonly #ports: Ports
  readonly #ownSecret: Uint8Array

  constructor(ports: Ports) {
    this.#ports = ports
    this.#ownSecret = ports.random.bytes(32)
  }

  issue(user: string, version: string, isSecure: boolean): string {
    const claim = `${Buffer.from(user).toString('base64url')}.${Math.floor(this.#ports.clock.wallMs()) + LIFETIME_MS}`
    return this.#header(`${claim}.${this.#sign(claim, version).toString('base64url')}`, LIFETIME_MS, isSecure)
  }

  withdraw(isSecure: boolean): string {
    return this.#header('', 0, isSecure)
  }

  /** Returns the user that a Cookie header identifies, or undefined if the cookie is missing or invalid. */
  userOf(header: string, versionOf: (user: string) => string | undefined): string | undefined {
    const start = `${this.#name}=`
    const cookie = header.split(/; */).find((each) => each.startsWith(start)) ?? ''
    const [name = '', endMs = '', signature = ''] = cookie.slice(start.length).split('.')
    const user = Buffer.from(name, 'base64url').toString()
    const version = versionOf(user)
    const [shown, expected] = [Buffer.from(signature, 'base64url'), this.#sign(`${name}.${endMs}`, version ?? '')]
    const isSigned = shown.length === expected.length && timingSafeEqual(shown, expected)
    return isSigned && version !== undefined && Number(endMs) > this.#ports.clock.wallMs() ? user : undefined
  }

  /** Cookies are not scoped by port, so clusters on the same host need different cookie names. */
  get #name(): string {
    const { metadata, nodeId } = this.#ports
    return `gregor-${metadata.image.clusterId}${scramSecret(metadata.image) === undefined ? `-${nodeId}` : ''}`
  }

  /**
   * This secret is also used to derive fake salts for unknown users, and unauthenticated clients can see those salts.
   * The input for a salt starts with "SCRAM", so it cannot collide with the input that is signed here.
   */
  #sign(claim: string, version: string): Buffer {
    const secret = scramSecret(this.#ports.metadata.image) ?? this.#ownSecret
    return createHmac('sha256', secret)
      .update(JSON.stringify(['cookie', claim, version]))
      .digest()
  }

  #header(value: string, ageMs: number, isSecure: boolean): string {
    return `${this.#name}=${value}; Max-Age=${ageMs / 1000}; HttpOnly; SameSite=Strict; Path=/${isSecure ? '; Secure' : ''}`
  }
}
