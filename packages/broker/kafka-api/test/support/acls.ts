import { type Acl, AclPatternType, AclPermission, clusterResourceName } from '@gregor/metadata'
import type { Right } from '../../src/access/rights.ts'
import type { Harness } from './harness.ts'

export const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'

const allowed: number = AclPermission.allow

/** An ACL for the harness's client. It covers all resources of the permission's type unless a name is given. */
export function aclFor(right: Right, { name = '*', permission = allowed } = {}): Acl {
  return {
    resourceType: right.resourceType,
    resourceName: right.resource === 'cluster' ? clusterResourceName : name,
    patternType: AclPatternType.literal,
    principal: 'User:ANONYMOUS',
    host: '*',
    operation: right.operation,
    permission
  }
}

export function allow(harness: Harness, ...rights: readonly Right[]): void {
  harness.cluster.replay(rights.map((right) => ({ type: 'acl', acl: aclFor(right) })))
}

export function deny(harness: Harness, ...rights: readonly Right[]): void {
  harness.cluster.replay(
    rights.map((right) => ({ type: 'acl', acl: aclFor(right, { permission: AclPermission.deny }) }))
  )
}
