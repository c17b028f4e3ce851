import { type AclDecision, type AclRules, clusterResourceName, normalHost } from '@gregor/metadata'
import { actor, type AuditLog } from '../audit/audit-log.ts'
import type { Failure } from '../requests/handler.ts'
import type { ClientConnection } from '../requests/request-context.ts'
import { allowCommand, denyingText } from './allow-command.ts'
import type { RecentUses } from './recent-uses.ts'
import type { Permission, Permissions } from './permissions.ts'

/**
 * The memory for one connection's cached decisions. The cache is cleared when it is full. Each fetch checks every topic
 * in its session, so the cache must hold thousands of topic names.
 */
const CACHE_BYTES_MAX = 1 << 20
/** The approximate size of a cached decision without its resource name. */
const DECISION_BYTES = 100
/** How often the use of a permission is recorded while a connection keeps using it. */
const RECORD_EVERY_MS = 60_000

const reservedText = 'The name is reserved for jobs, so only super.users can use it'

interface ClientPermissionsOptions {
  readonly rules: AclRules
  readonly audit: AuditLog
  readonly uses: RecentUses
}

interface CachedDecision {
  readonly allowed: boolean
  recordedAtMs: number
}

/** The permissions of one connection. Decisions are cached, so an instance is valid for only one set of rules. */
export class ClientPermissions {
  readonly rules: AclRules
  readonly principal: string
  /** The time of the client's latest request. It is cached to avoid reading the clock for each partition. */
  requestedAtMs = 0
  readonly #host: string
  readonly #connection: ClientConnection
  readonly #audit: AuditLog
  readonly #uses: RecentUses
  readonly #decisions = new Map<Permission, Map<string, CachedDecision>>()
  #cachedBytes = 0

  constructor(connection: ClientConnection, { rules, audit, uses }: ClientPermissionsOptions) {
    this.rules = rules
    this.principal = connection.principal
    this.#host = normalHost(connection.remoteAddress)
    this.#connection = connection
    this.#audit = audit
    this.#uses = uses
  }

  /** Whether the client may perform the operation. The decision is cached, and a denial is logged once. */
  may(permission: Permission, name = clusterResourceName): boolean {
    const decision = this.#decisions.get(permission)?.get(name) ?? this.#remember(permission, name)
    if (!decision.allowed) return false
    const atMs = this.requestedAtMs
    if (atMs - decision.recordedAtMs >= RECORD_EVERY_MS) {
      decision.recordedAtMs = atMs
      this.#uses.note({ principal: this.principal, host: this.#host, permission, name, atMs })
    }
    return true
  }

  /** Returns the error for the client if the operation is denied, or undefined if it is allowed. */
  check(permission: Permission, name = clusterResourceName): Failure | undefined {
    return this.may(permission, name) ? undefined : this.refusal(permission, name)
  }

  /**
   * Like `may`, but does not cache or log the decision. Used to filter responses, which may list thousands of names.
   */
  has(permission: Permission, name = clusterResourceName): boolean {
    return this.#decide(permission, name).allowed
  }

  /** Whether the client has the permission on at least one resource. */
  hasOnAny(permission: Permission): boolean {
    return this.rules.allowsOnAny({ principal: this.principal, host: this.#host }, permission)
  }

  /** Takes a bit field of operations (KIP-430) and keeps only those that the client may perform. */
  operations(all: number, permissions: Permissions, name = clusterResourceName): number {
    let allowed = 0
    for (const permission of Object.values(permissions)) {
      const bit = 1 << permission.operation
      if ((all & bit) !== 0 && this.has(permission, name)) allowed |= bit
    }
    return allowed
  }

  /** Builds the error for a missing permission. `name` is the resource as the client identified it. */
  refusal(permission: Permission, name = clusterResourceName): Failure {
    const what = permission.resource === 'cluster' ? 'the cluster' : `${resourceWords[permission.resource]} ${name}`
    const { rule, requiredTopic } = this.#decide(permission, name)
    const remedy =
      requiredTopic === undefined
        ? 'An administrator can grant it with kafka-acls'
        : 'It also requires Read on each topic in its config gregor.read.requires'
    return {
      errorCode: permission.errorCode,
      errorMessage: `${this.principal} does not have ${permission.name} permission on ${what}. ${rule === 'reserved for jobs' ? reservedText : remedy}`
    }
  }

  #remember(permission: Permission, name: string): CachedDecision {
    const bytes = DECISION_BYTES + name.length
    this.#cachedBytes += bytes
    if (this.#cachedBytes > CACHE_BYTES_MAX) {
      this.#decisions.clear()
      this.#cachedBytes = bytes
    }
    let byName = this.#decisions.get(permission)
    if (byName === undefined) this.#decisions.set(permission, (byName = new Map()))
    const decision = this.#decide(permission, name)
    const remembered = { allowed: decision.allowed, recordedAtMs: -Infinity }
    byName.set(name, remembered)
    if (!decision.allowed) this.#logDenial(permission, name, decision)
    return remembered
  }

  #decide(permission: Permission, name: string): AclDecision {
    const { jobResources } = this.#connection
    return this.rules.decide({ principal: this.principal, host: this.#host, jobResources }, permission, name)
  }

  #logDenial(permission: Permission, name: string, { rule, requiredTopic }: AclDecision): void {
    const { principal } = this
    const resource = `${permission.resource} ${name}`
    const allowing =
      rule === 'reserved for jobs' ? reservedText : allowCommand(principal, permission, requiredTopic ?? name)
    const remedy = typeof rule === 'string' ? allowing : denyingText(rule)
    this.#audit.refused(
      `${principal} ${permission.name} ${resource}`,
      { ...actor(this.#connection), principal, operation: permission.name, resource },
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
