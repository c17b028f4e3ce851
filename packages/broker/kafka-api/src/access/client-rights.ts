import { type AclDecision, type AclRules, clusterResourceName, normalHost } from '@gregor/metadata'
import { actor, type AuditLog } from '../audit/audit-log.ts'
import type { Failure } from '../requests/handler.ts'
import type { ClientConnection } from '../requests/request-context.ts'
import { allowCommand, denyingText } from './allow-command.ts'
import type { RecentUses } from './recent-uses.ts'
import type { Right, Rights } from './rights.ts'

/** Remembered decisions of one connection; when there are more, it starts again. */
const DECISIONS_MAX = 1000
/** A right that a connection keeps using is noted this often. */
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

/** What the client of one connection may do. Decisions are remembered, so an instance is valid for one set of rules. */
export class ClientRights {
  readonly rules: AclRules
  readonly principal: string
  /** The time of the client's newest request, so that the clock is not read for each partition. */
  askedAtMs = 0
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

  /** Whether the client may do what it asks for. Remembered, and a refusal is logged once. */
  may(right: Right, name = clusterResourceName): boolean {
    const decision = this.#decisions.get(right)?.get(name) ?? this.#remember(right, name)
    if (!decision.allowed) return false
    const atMs = this.askedAtMs
    if (atMs - decision.recordedAtMs >= RECORD_EVERY_MS) {
      decision.recordedAtMs = atMs
      this.#uses.note({ principal: this.principal, host: this.#host, right, name, atMs })
    }
    return true
  }

  /** The error for the client when it may not do what it asks for; undefined = it may. */
  check(right: Right, name = clusterResourceName): Failure | undefined {
    return this.may(right, name) ? undefined : this.refusal(right, name)
  }

  /** Whether the client has a right, for what is left out of an answer otherwise: there may be thousands of names. */
  has(right: Right, name = clusterResourceName): boolean {
    return this.#decide(right, name).allowed
  }

  /** Whether there may be a resource for which the client has the right. */
  hasOnAny(right: Right): boolean {
    return this.rules.allowsOnAny({ principal: this.principal, host: this.#host }, right)
  }

  /** Those of the operations in a bit field (KIP-430) that the client may do. */
  operations(all: number, rights: Rights, name = clusterResourceName): number {
    let allowed = 0
    for (const right of Object.values(rights)) {
      const bit = 1 << right.operation
      if ((all & bit) !== 0 && this.has(right, name)) allowed |= bit
    }
    return allowed
  }

  /** The error for a right that the client lacks. `name` is how the client itself names the resource. */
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

/** As people call the types of resources. */
export const resourceWords = {
  topic: 'topic',
  group: 'group',
  cluster: 'cluster',
  transactionalId: 'transactional id',
  delegationToken: 'delegation token',
  user: 'user'
} as const
