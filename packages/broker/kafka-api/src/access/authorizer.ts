import type { Clock, Logger } from '@gregor/base'
import { type BrokerConfigValues, ConfigResourceType } from '@gregor/config'
import {
  type AclDefaults,
  AclRules,
  hostProblem,
  READ_REQUIRES,
  requiredTopicsOf,
  superUsersOf
} from '@gregor/metadata'
import type { AuditLog } from '../audit/audit-log.ts'
import type { MetadataSource } from '../ports.ts'
import type { ClientConnection } from '../requests/request-context.ts'
import { ClientPermissions } from './client-permissions.ts'
import { RecentUses } from './recent-uses.ts'

export type AuthorizerSettings = Pick<BrokerConfigValues, 'super.users' | 'allow.everyone.if.no.acl.found'>

/** Authorizes clients using the ACLs in this broker's metadata. */
export class Authorizer {
  readonly recentUses: RecentUses
  readonly #clock: Clock
  readonly #metadata: MetadataSource
  readonly #audit: AuditLog
  readonly #defaults: AclDefaults
  readonly #clients = new WeakMap<ClientConnection, ClientPermissions>()
  readonly #logger: Pick<Logger, 'warn'>
  #checkedHosts: ReadonlySet<string> = new Set()
  #readRequires = new Map<string, readonly string[]>()
  /** Cleared when ACLs or the topics' `gregor.read.requires` change, and rebuilt on the next request. */
  #rules: AclRules | undefined

  constructor(options: {
    readonly metadata: MetadataSource
    readonly settings: AuthorizerSettings
    readonly audit: AuditLog
    readonly clock: Clock
    readonly logger: Pick<Logger, 'warn'>
  }) {
    this.recentUses = new RecentUses(options.clock.wallMs())
    this.#clock = options.clock
    this.#metadata = options.metadata
    this.#audit = options.audit
    this.#logger = options.logger
    this.#defaults = {
      superUsers: superUsersOf(options.settings['super.users']),
      allowsWithoutAcl: options.settings['allow.everyone.if.no.acl.found']
    }
    options.metadata.onDelta(({ aclsChanged, configs, removedTopics }) => {
      const topics = [...configs.filter(({ type }) => type === ConfigResourceType.topic), ...removedTopics]
      const isChanged = ({ name }: { name: string }): boolean =>
        this.#requiredFor(name).join() !== (this.#readRequires.get(name)?.join() ?? '')
      if (aclsChanged || topics.some(isChanged)) this.#rules = undefined
    })
  }

  permissionsOf(connection: ClientConnection): ClientPermissions {
    const rules = (this.#rules ??= this.#buildRules())
    let permissions = this.#clients.get(connection)
    if (permissions?.rules !== rules || permissions.principal !== connection.principal) {
      permissions = new ClientPermissions(connection, { rules, audit: this.#audit, uses: this.recentUses })
      this.#clients.set(connection, permissions)
    }
    permissions.requestedAtMs = this.#clock.wallMs()
    return permissions
  }

  /**
   * A stored or migrated ACL might have a host that can never match, because Kafka and Gregor 0.2.0 accept any
   * text as a host.
   */
  #buildRules(): AclRules {
    const acls = [...this.#metadata.image.acls.values()]
    const hosts = new Set(acls.map(({ host }) => host))
    for (const host of hosts) {
      const problem = this.#checkedHosts.has(host) ? undefined : hostProblem(host)
      if (problem !== undefined)
        this.#logger.warn({ host }, `Found an ACL that can never match. ${problem}. See: gregor acls list`)
    }
    this.#checkedHosts = hosts
    this.#readRequires = new Map()
    for (const { name } of this.#metadata.image.topics.values()) {
      const required = this.#requiredFor(name)
      if (required.length > 0) this.#readRequires.set(name, required)
    }
    return new AclRules(acls, this.#defaults, this.#readRequires)
  }

  #requiredFor(topic: string): string[] {
    return requiredTopicsOf(this.#metadata.image.configOverrides(ConfigResourceType.topic, topic).get(READ_REQUIRES))
  }
}
