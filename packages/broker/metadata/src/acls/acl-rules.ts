import { entryOf } from '@gregor/base'
import { isJobResource, jobsTopic } from '../jobs.ts'
import {
  type Acl,
  AclOperation,
  AclPatternType,
  AclPermission,
  AclResourceType,
  clusterResourceName,
  wildcard,
  wildcardPrincipal
} from './acl.ts'
import { hostMatcher } from './host-pattern.ts'

/** The authorizer settings that apply in addition to the ACLs. */
export interface AclDefaults {
  /** `super.users`: the principals that may perform every operation. */
  readonly superUsers: ReadonlySet<string>
  /** `allow.everyone.if.no.acl.found`: allows access to resources that have no ACLs. */
  readonly allowsWithoutAcl: boolean
}

/** Parses `super.users`. Principals are separated by semicolons, because certificate principals contain commas. */
export function superUsersOf(text: string): ReadonlySet<string> {
  const users = text.split(';').map((user) => user.trim())
  return new Set(users.filter((user) => user !== ''))
}

export const READ_REQUIRES = 'gregor.read.requires'

/** Parses the topic config `gregor.read.requires`. */
export const requiredTopicsOf = (text: string | null | undefined): string[] => text?.match(/[^\s,]+/g) ?? []

export interface Actor {
  readonly principal: string
  /** The client's normalized address. */
  readonly host: string
  /** The names of a job's state topic, group and transactional ids. Set only if the client is that job's process. */
  readonly jobResources?: readonly string[] | undefined
}

export interface Action {
  readonly operation: number
  readonly resourceType: number
}

/** The rule that determined whether the request is allowed. It is an ACL, or a default if no ACL applied. */
type DecidingRule = Acl | 'super user' | 'no ACL is about the resource' | 'no ACL allows it' | 'reserved for jobs'

export interface AclDecision {
  readonly allowed: boolean
  readonly rule: DecidingRule
  /** Set if the rule is about this other topic, which `gregor.read.requires` lists. */
  readonly requiredTopic?: string | undefined
}

interface Rule extends Acl {
  readonly acl: Acl
  readonly matchesHost: (client: string) => boolean
}

/** The ACLs of one pattern, by principal. */
type Rules = ReadonlyMap<string, readonly Rule[]>

/**
 * ACLs can grant only Describe and DescribeConfigs on resources that belong to jobs. Otherwise a wildcard ACL would let
 * a user read another user's data from a job's state, or store a job under another owner's name. Only for a user with Alter
 * on the cluster can they also grant Read on a state topic, which a link needs.
 */
const jobResourceTypes = new Set<number>([
  AclResourceType.topic,
  AclResourceType.group,
  AclResourceType.transactionalId
])
const alterCluster: Action = { operation: AclOperation.alter, resourceType: AclResourceType.cluster }
const describing = new Set<number>([AclOperation.describe, AclOperation.describeConfigs])
const jobOperations = new Set<number>([AclOperation.read, AclOperation.write, ...describing])

class TypeRules {
  readonly literal = new Map<string, Map<string, Rule[]>>()
  readonly prefixed = new Map<string, Map<string, Rule[]>>()
  readonly #lengths = new Set<number>()

  add(rule: Rule): void {
    const isPrefix = rule.patternType === AclPatternType.prefixed
    if (isPrefix) this.#lengths.add(rule.resourceName.length)
    const patterns = isPrefix ? this.prefixed : this.literal
    const rules = entryOf(patterns, rule.resourceName, () => new Map<string, Rule[]>())
    entryOf(rules, rule.principal, () => []).push(rule)
  }

  /** Yields the rules of every pattern that matches `name`. */
  *covering(name: string): Generator<Rules> {
    const exact = this.literal.get(name)
    if (exact !== undefined) yield exact
    const all = name === wildcard ? undefined : this.literal.get(wildcard)
    if (all !== undefined) yield all
    for (const length of this.#lengths) {
      const rules = length > name.length ? undefined : this.prefixed.get(name.slice(0, length))
      if (rules !== undefined) yield rules
    }
  }
}

/**
 * Authorizes requests based on ACLs, as Kafka's StandardAuthorizer does. A matching Deny overrides any Allow. If no
 * Allow matches, the request is denied. The cost of a decision depends on the number of patterns that match the name,
 * not on the total number of ACLs.
 */
export class AclRules {
  readonly #defaults: AclDefaults
  readonly #readRequires: ReadonlyMap<string, readonly string[]>
  readonly #types = new Map<number, TypeRules>()

  /** `readRequires` has the config `gregor.read.requires` of each topic that sets it. */
  constructor(
    acls: Iterable<Acl>,
    defaults: AclDefaults,
    readRequires: ReadonlyMap<string, readonly string[]> = new Map()
  ) {
    this.#readRequires = readRequires
    this.#defaults = defaults
    const matchers = new Map<string, Rule['matchesHost']>()
    for (const acl of acls) {
      const matchesHost = entryOf(matchers, acl.host, () => hostMatcher(acl.host))
      entryOf(this.#types, acl.resourceType, () => new TypeRules()).add({ ...acl, acl, matchesHost })
    }
  }

  decide(actor: Actor, action: Action, resourceName: string): AclDecision {
    const own = this.#decideFor(actor, action, resourceName)
    if (!own.allowed || action.operation !== AclOperation.read || action.resourceType !== AclResourceType.topic)
      return own
    for (const requiredTopic of this.#readRequires.get(resourceName) ?? []) {
      const other = this.#decideFor(actor, action, requiredTopic)
      if (!other.allowed) return { ...other, requiredTopic }
    }
    return own
  }

  #decideFor(actor: Actor, action: Action, resourceName: string): AclDecision {
    if (this.#defaults.superUsers.has(actor.principal)) return { allowed: true, rule: 'super user' }
    if (isJobResource(resourceName) && jobResourceTypes.has(action.resourceType)) {
      const allowed = actor.jobResources?.includes(resourceName) === true && jobOperations.has(action.operation)
      const readsState =
        action.operation === AclOperation.read &&
        action.resourceType === AclResourceType.topic &&
        resourceName !== jobsTopic
      const isGrantable =
        describing.has(action.operation) ||
        (readsState && !allowed && this.#decideFor(actor, alterCluster, clusterResourceName).allowed)
      if (allowed || !isGrantable) return { allowed, rule: 'reserved for jobs' }
    }
    // A sink connector's group is named as in Kafka Connect, so its name does not have the reserved job prefix.
    const isOwnGroup =
      action.resourceType === AclResourceType.group && actor.jobResources?.includes(resourceName) === true
    // A sink that reads from a share group sets the configs of that group.
    const isGranted = jobOperations.has(action.operation) || action.operation === AclOperation.alterConfigs
    if (isOwnGroup && isGranted) return { allowed: true, rule: 'reserved for jobs' }
    let isCovered = false
    let allow: Rule | undefined
    for (const rules of this.#types.get(action.resourceType)?.covering(resourceName) ?? []) {
      isCovered = true
      for (const rule of rulesFor(rules, actor)) {
        if (!concerns(rule, action.operation)) continue
        if (rule.permission === AclPermission.deny) return { allowed: false, rule: rule.acl }
        allow ??= rule
      }
    }
    if (allow !== undefined) return { allowed: true, rule: allow.acl }
    if (isCovered || !this.#defaults.allowsWithoutAcl) return { allowed: false, rule: 'no ACL allows it' }
    return { allowed: true, rule: 'no ACL is about the resource' }
  }

  /** Whether the actor might be authorized for the action on at least one resource. Implied operations are ignored. */
  allowsOnAny(actor: Actor, action: Action): boolean {
    const { superUsers, allowsWithoutAcl } = this.#defaults
    if (superUsers.has(actor.principal)) return true
    const type = this.#types.get(action.resourceType)
    if (type === undefined) return allowsWithoutAcl
    const has = (rules: Rules | undefined, permission: number): boolean =>
      rules !== undefined &&
      rulesFor(rules, actor).some((rule) => rule.permission === permission && isSameOperation(rule, action.operation))
    const all = type.literal.get(wildcard)
    if (has(all, AclPermission.deny)) return false
    if (has(all, AclPermission.allow) || (all === undefined && allowsWithoutAcl)) return true
    const denied = [...type.prefixed].filter(([, rules]) => has(rules, AclPermission.deny)).map(([prefix]) => prefix)
    const isOpen = (name: string): boolean => !denied.some((prefix) => name.startsWith(prefix))
    for (const [name, rules] of type.literal) {
      if (has(rules, AclPermission.allow) && !has(rules, AclPermission.deny) && isOpen(name)) return true
    }
    for (const [prefix, rules] of type.prefixed) if (has(rules, AclPermission.allow) && isOpen(prefix)) return true
    return false
  }
}

function rulesFor(rules: Rules, { principal, host }: Actor): readonly Rule[] {
  const own = rules.get(principal) ?? []
  const everybody = principal === wildcardPrincipal ? [] : (rules.get(wildcardPrincipal) ?? [])
  return [...own, ...everybody].filter((rule) => rule.matchesHost(host))
}

const isSameOperation = (rule: Rule, operation: number): boolean =>
  rule.operation === operation || rule.operation === AclOperation.all

/** Permission to change a resource implies permission to describe it. A Deny rule has no such implications. */
function concerns(rule: Rule, operation: number): boolean {
  if (isSameOperation(rule, operation)) return true
  return rule.permission === AclPermission.allow && impliedBy.get(operation)?.has(rule.operation) === true
}

/** Maps each operation to the operations that imply it. */
const impliedBy: ReadonlyMap<number, ReadonlySet<number>> = new Map([
  [
    AclOperation.describe,
    new Set<number>([AclOperation.read, AclOperation.write, AclOperation.delete, AclOperation.alter])
  ],
  [AclOperation.describeConfigs, new Set<number>([AclOperation.alterConfigs])]
])
