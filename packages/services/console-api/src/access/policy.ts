import { operationText, reasonOf, resourceText } from '@gregor/admin/acls'
import type { HttpNode, Permission } from '@gregor/http'
import {
  type Acl,
  type AclDefaults,
  AclRules,
  aclText,
  normalHost,
  superUsersOf,
  wildcard
} from '@gregor/metadata/acls'
import type { AccessVerdict } from './responses.ts'

export interface Policy extends AclDefaults {
  readonly acls: readonly Acl[]
}

export function policyOf({ metadata, config: { values } }: HttpNode): Policy {
  return {
    acls: [...metadata.image.acls.values()],
    superUsers: superUsersOf(values['super.users']),
    allowsWithoutAcl: values['allow.everyone.if.no.acl.found']
  }
}

type Question = Omit<Acl, 'patternType' | 'permission'>

export const permissionLabel = (requested: Omit<Question, 'principal' | 'host'>): string =>
  `${operationText(requested.operation)} on ${resourceText(requested)}`

/** Evaluates the policy as the brokers do. The host `*` stands for any address that is not listed in an ACL. */
export function verdictOf(policy: Policy, requested: Question): AccessVerdict {
  const { principal, resourceName } = requested
  const rules = new AclRules(policy.acls, policy)
  const from = (host: string) => rules.decide({ principal, host: normalHost(host) }, requested, resourceName)
  const decision = from(requested.host)
  const { allowed } = decision
  const named = requested.host === wildcard ? [...new Set(policy.acls.map(({ host }) => host))] : []
  return {
    allowed,
    sentence: `${principal} ${allowed ? 'has' : 'does not have'} the permission ${permissionLabel(requested)}.`,
    reason: reasonOf(decision),
    exceptFrom: named.filter((host) => from(host).allowed !== allowed)
  }
}

export interface PolicyChange {
  readonly add: readonly Acl[]
  readonly remove: readonly Acl[]
  /** A principal that will no longer be able to log in after the change. */
  readonly removedUser: string | undefined
}

interface Use {
  readonly principal: string
  readonly host: string
  readonly permission: Permission
  readonly name: string
}

/**
 * Returns a predicate that tests whether the change would revoke a given permission. Even a new ACL can revoke access:
 * it may be a Deny, or it may be the first ACL on a resource that was open to everyone.
 */
export function lostBy(policy: Policy, { add, remove, removedUser }: PolicyChange): (use: Use) => boolean {
  const removed = new Set(remove.map(aclText))
  const before = new AclRules(policy.acls, policy)
  const after = new AclRules([...policy.acls.filter((acl) => !removed.has(aclText(acl))), ...add], policy)
  const allows = (rules: AclRules, use: Use): boolean => rules.decide(use, use.permission, use.name).allowed
  return (use) => (use.principal === removedUser || !allows(after, use)) && allows(before, use)
}
