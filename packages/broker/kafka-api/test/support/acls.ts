import { type Acl, AclPatternType, AclPermission, clusterResourceName } from '@gregor/metadata'
import type { Permission } from '../../src/access/permissions.ts'
import type { Harness } from './harness.ts'

export const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'

const allowed: number = AclPermission.allow

/**
 * Builds an ACL for the harness's client. If no name is given, the ACL covers all resources of the given resource type.
 */
export function aclFor(
  { resource, resourceType, operation }: Permission,
  { name = '*', permission = allowed } = {}
): Acl {
  return {
    resourceType,
    resourceName: resource === 'cluster' ? clusterResourceName : name,
    patternType: AclPatternType.literal,
    principal: 'User:ANONYMOUS',
    host: '*',
    operation,
    permission
  }
}

export function allow(harness: Harness, ...permissions: readonly Permission[]): void {
  harness.cluster.replay(permissions.map((permission) => ({ type: 'acl', acl: aclFor(permission) })))
}

export function deny(harness: Harness, ...permissions: readonly Permission[]): void {
  harness.cluster.replay(
    permissions.map((permission) => ({ type: 'acl', acl: aclFor(permission, { permission: AclPermission.deny }) }))
  )
}
