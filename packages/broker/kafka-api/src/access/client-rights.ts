import { type AclDecision, type AclRules, clusterResourceName, normalHost } from '@gregor/metadata'
import { actor, type AuditLog } from '../audit/audit-log.ts'
import type { Failure } from '../requests/handler.ts'
import type { ClientConnection } from '../requests/request-context.ts'
import { allowCommand, denyingText } from './allow-command.ts'
import type { RecentUses } from './recent-uses.ts'
import type { Right, Rights } from './rights.ts'

/** The maximum number of cached decisions per connection. The cache is cleared when it is full. */
const DECISIONS_MAX = 1000
/** How often the use of a permission is recorded while a connection keeps using it. */
const RECORD_EVERY_MS = 60_000

interface ClientRightsOptions {
  readonly rules: AclRules
  readonly audit: AuditLog
  readonly uses: RecentUses
}

interface CachedDecision {
  readonly allowed: boolean
  recordedAtMs: number
}

/** The permissions of one connection. Decisions are cached, so an instance is valid for only one set of rules. */
export class ClientRights {
  readonly rules: AclRules
  readonly principal: string
  /** The time of the client's latest request, stored to avoid reading the clock for each partition. */
  requestedAtMs = 0
  readonly #host: string
  readonly #connection: ClientConnection
  readonly #audit: AuditLog
  readonly #uses: RecentUses
  readonly #decisions = new Map<Right, Map<string, CachedDecision>>()
  #count = 0

  constructor(connection: ClientConnection, { rules, audit, uses }: ClientRightsOptions) {
    this.rules = rules
    this.principal = connection.principal
    this.#host = normalHost(connection.remoteAddress)
    this.#connection = connection
    this.#audit = audit
    this.#uses = uses
  }

  /** Whether the client may perform the operation. The decision is cached, and a denial is logged once. */
  may(right: Right, name = clusterResourceName): boolean {
    const decision = this.#decisions.get(right)?.get(name) ?? this.#remember(right, name)
    if (!decision.allowed) return false
    const atMs = this.requestedAtMs
    if (atMs - decision.recordedAtMs >= RECORD_EVERY_MS) {
      decision.recordedAtMs = atMs
      this.#uses.note({ principal: this.principal, host: this.#host, right, name, atMs })
    }
    return true
  }

  /** Returns the error for the client if the operation is denied, or undefined if it is allowed. */
  check(right: Right, name = clusterResourceName): Failure | undefined {
    return this.may(right, name) ? undefined : this.refusal(right, name)
  }

  /** Like `may`, but neither caches nor logs. It filters responses, which may contain thousands of names. */
  has(right: Right, name = clusterResourceName): boolean {
    return this.#decide(right, name).allowed
  }

  /** Whether the client may have the permission on at least one resource. */
  hasOnAny(right: Right): boolean {
    return this.rules.allowsOnAny({ principal: this.principal, host: this.#host }, right)
  }

  /** Filters a bit field of operations (KIP-430) down to those that the client may perform. */
  operations(all: number, rights: Rights, name = clusterResourceName): number {
    let allowed = 0
    for (const right of Object.values(rights)) {
      const bit = 1 << right.operation
      if ((all & bit) !== 0 && this.has(right, name)) allowed |= bit
    }
    return allowed
  }

  /** Builds the error for a missing permission. `name` is the resource as the client identified it. */
  refusal(right: Right, name = clusterResourceName): Failure {
    const what = right.resource === 'cluster' ? 'the cluster' : `${resourceWords[right.resource]} ${name}`
    return {
      errorCode: right.errorCode,
      errorMessage: `${this.principal} does not have ${right.name} permission on ${what}. An administrator can grant it with kafka-acls`
    }
  }

  #remember(right: Right, name: string): CachedDecision {
    if (this.#count++ === DECISIONS_MAX) {
      this.#decisions.clear()
      this.#count = 1
    }
    let byName = this.#decisions.get(right)
    if (byName === undefined) this.#decisions.set(right, (byName = new Map()))
    const decision = this.#decide(right, name)
    const remembered = { allowed: decision.allowed, recordedAtMs: -Infinity }
    byName.set(name, remembered)
    if (!decision.allowed) this.#logDenial(right, name, decision)
    return remembered
  }

  #decide(right: Right, name: string): AclDecision {
    return this.rules.decide({ principal: this.principal, host: this.#host }, right, name)
  }

  #logDenial(right: Right, name: string, { rule }: AclDecision): void {
    const { principal } = this
    const resource = `${right.resource} ${name}`
    const remedy = typeof rule === 'string' ? allowCommand({ principal, right, name }) : denyingText(rule)
    this.#audit.refused(
      `${principal} ${right.name} ${resource}`,
      { ...actor(this.#connection), principal, operation: right.name, resource },
      `A client was denied access. ${remedy}`
    )
  }
}

export const resourceWords = {
  topic: 'topic',
  group: 'group',
  cluster: 'cluster',
  transactionalId: 'transactional id',
  delegationToken: 'delegation token',
  user: 'user'
} as const
