import { createHmac } from 'node:crypto'
import { asError } from '@gregor/base'
import { expiredSessionRecords, MetadataStore, type SessionChange, sessionRecords } from '@gregor/metadata'
import { HttpError } from '../http-error.ts'
import type { HttpNode } from '../http-node.ts'
import type { Ticket } from './cookies.ts'

/** The controller quorum, which stores the sessions in the cluster metadata. */
export interface SessionQuorum {
  /** Rejects unless the change has been committed. */
  readonly change: (change: SessionChange, timeoutMs: number) => Promise<void>
  /** Resolves with whether this node's metadata contains every change that was committed before the call. */
  readonly catchUp: (timeoutMs: number) => Promise<boolean>
}

type Ports = Pick<HttpNode, 'nodeId' | 'metadata' | 'clock' | 'random'>

export const SESSION_MS = 8 * 3_600_000
/** Long enough for the election of a new controller. */
const QUORUM_TIMEOUT_MS = 3000
/** The timeout once the quorum has failed to respond. After a second, the console would report this broker as down. */
const LOST_QUORUM_TIMEOUT_MS = 700
const CLUSTER = 'cluster'

/**
 * Opens, checks and ends the console's sessions. A session is stored in the cluster metadata, so that every broker
 * accepts it. If the controller cannot store it, this broker keeps the session in memory and no other broker accepts
 * it. An operator can thus log in while the quorum is lost.
 */
export class ConsoleSessions {
  readonly #node: Ports
  readonly #quorum: SessionQuorum
  readonly #own = new MetadataStore()
  #isQuorumLost = false

  constructor(node: Ports, quorum: SessionQuorum) {
    this.#node = node
    this.#quorum = quorum
  }

  /** `version` identifies the user's password. The session is valid only as long as it stays the same. */
  async open(user: string, version: string): Promise<Ticket> {
    const { nodeId, clock, random } = this.#node
    const newSession = (keeper: string): { ticket: Ticket; change: SessionChange } => {
      const ticket = { user, keeper, token: Buffer.from(random.bytes(32)).toString('base64url') }
      const session = { endMs: Math.floor(clock.wallMs()) + SESSION_MS, proof: proofOf(ticket, version) }
      return { ticket, change: { user, id: idOf(ticket), session } }
    }
    const shared = newSession(CLUSTER)
    try {
      await this.#quorum.change(shared.change, QUORUM_TIMEOUT_MS)
      return shared.ticket
    } catch {
      // The controller may still store the first session, so its token must never leave this broker.
      const own = newSession(String(nodeId))
      this.#changeOwn(own.change)
      return own.ticket
    }
  }

  /** Whether the session is open according to what this broker knows now. See `isCurrent`. */
  isOpen(ticket: Ticket, version: string | undefined): boolean {
    const { metadata, clock } = this.#node
    const session = (ticket.keeper === CLUSTER ? metadata.image : this.#own).consoleSessions.get(
      ticket.user,
      idOf(ticket)
    )
    if (session === undefined || version === undefined) return false
    return session.endMs > clock.wallMs() && session.proof === proofOf(ticket, version)
  }

  /**
   * Resolves with true once this broker knows of every earlier logout that could concern the session. A broker that is
   * cut off from the quorum may have missed one, so it must not accept the session.
   */
  async isCurrent({ keeper }: Ticket): Promise<boolean> {
    if (keeper !== CLUSTER) return true
    const isCurrent = await this.#quorum.catchUp(this.#isQuorumLost ? LOST_QUORUM_TIMEOUT_MS : QUORUM_TIMEOUT_MS)
    this.#isQuorumLost = !isCurrent
    return isCurrent
  }

  /** Resolves once no broker accepts the session any more. Otherwise fails with 409 or 503. */
  async end(ticket: Ticket): Promise<void> {
    const change = { user: ticket.user, id: idOf(ticket) }
    if (ticket.keeper === String(this.#node.nodeId)) return this.#changeOwn(change)
    if (ticket.keeper !== CLUSTER) {
      throw new HttpError(
        409,
        'The session has not ended, because this broker does not know it. Log out on the broker where you logged in, or change the password.'
      )
    }
    // This broker's metadata may not contain the session yet, so the controller is asked in any case.
    await this.#quorum.change(change, QUORUM_TIMEOUT_MS).catch((cause: unknown) => {
      throw notEnded(asError(cause).message)
    })
    // A controller that has just been replaced may not know the session, and then reports success without a change.
    if (!(await this.isCurrent(ticket)) || this.#node.metadata.image.consoleSessions.get(change.user, change.id)) {
      throw notEnded('the quorum did not confirm the logout')
    }
  }

  #changeOwn(change: SessionChange): void {
    const own = this.#own
    own.replay(own.appliedIndex + 1, expiredSessionRecords(own, this.#node.clock.wallMs()))
    own.replay(own.appliedIndex + 1, sessionRecords(own, change))
  }
}

const notEnded = (why: string): HttpError =>
  new HttpError(
    503,
    `The session may still be open. Log out again once the cluster has an active controller and any upgrade is complete (${why}).`
  )

const idOf = ({ token }: Ticket): string => digest(token, [])

const proofOf = ({ user, keeper, token }: Ticket, version: string): string => digest(token, [user, keeper, version])

const digest = (token: string, fields: readonly string[]): string =>
  createHmac('sha256', token).update(JSON.stringify(fields)).digest('base64url')
