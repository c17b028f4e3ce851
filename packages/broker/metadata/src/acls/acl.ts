export const AclResourceType = {
  any: 1,
  topic: 2,
  group: 3,
  cluster: 4,
  transactionalId: 5,
  delegationToken: 6,
  user: 7
} as const

/** How the resource name of an ACL is matched. `any` and `match` occur only in filters. */
export const AclPatternType = { any: 1, match: 2, literal: 3, prefixed: 4 } as const

export const AclOperation = {
  any: 1,
  all: 2,
  read: 3,
  write: 4,
  create: 5,
  delete: 6,
  alter: 7,
  describe: 8,
  clusterAction: 9,
  describeConfigs: 10,
  alterConfigs: 11,
  idempotentWrite: 12,
  createTokens: 13,
  describeTokens: 14,
  twoPhaseCommit: 15
} as const

export const AclPermission = { any: 1, deny: 2, allow: 3 } as const

/** The name of the only resource whose type is `cluster`. */
export const clusterResourceName = 'kafka-cluster'

/** Matches any resource, host or principal name. */
export const wildcard = '*'
export const wildcardPrincipal = 'User:*'

/** A rule that allows or denies an operation (KIP-11, KIP-290). The fields use Kafka's codes. */
export interface Acl {
  readonly resourceType: number
  readonly resourceName: string
  readonly patternType: number
  /** The principal's type and name, such as `User:alice`. */
  readonly principal: string
  /** An address, a range of addresses (KIP-1276), or `*`. */
  readonly host: string
  readonly operation: number
  readonly permission: number
}

/** Returns a string key that uniquely identifies the ACL. */
export function aclText(acl: Acl): string {
  const { resourceType, resourceName, patternType, principal, host, operation, permission } = acl
  return JSON.stringify([resourceType, patternType, resourceName, principal, host, operation, permission])
}

/** The inverse of `aclText`. */
export function aclOfText(text: string): Acl {
  type Fields = [number, number, string, string, string, number, number]
  const [resourceType, patternType, resourceName, principal, host, operation, permission] = JSON.parse(text) as Fields
  return { resourceType, resourceName, patternType, principal, host, operation, permission }
}
