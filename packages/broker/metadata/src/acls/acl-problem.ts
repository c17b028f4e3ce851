import { isOf } from './acl-filter.ts'
import { type Acl, AclOperation, AclPatternType, AclPermission, AclResourceType, clusterResourceName } from './acl.ts'
import { hostProblem } from './host-pattern.ts'

/** Returns the reason why an ACL cannot be created, or undefined if it is valid. */
export function aclProblem(acl: Acl): string | undefined {
  const { resourceType, resourceName, patternType, principal, operation, permission } = acl
  const isCode = (codes: Readonly<Record<string, number>>, code: number): boolean =>
    isOf(codes, code) && code !== AclResourceType.any
  if (!isCode(AclResourceType, resourceType)) return `Invalid resourceType ${resourceType}`
  if (patternType !== AclPatternType.literal && patternType !== AclPatternType.prefixed) {
    return `Invalid patternType ${patternType}`
  }
  if (!isCode(AclOperation, operation)) return `Invalid operation ${operation}`
  if (!isCode(AclPermission, permission)) return `Invalid permissionType ${permission}`
  if (resourceName === '') return 'Resource name should not be empty'
  if (resourceType === AclResourceType.cluster && resourceName !== clusterResourceName) {
    return `The only valid name for the CLUSTER resource is ${clusterResourceName}`
  }
  if (!principal.includes(':')) {
    return `Could not parse principal from \`${principal}\` (no colon is present separating the principal type from the principal name)`
  }
  return hostProblem(acl.host)
}
