import { groupBy } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { DeleteAclsFilter, DeleteAclsMatchingAcl } from '@gregor/protocol/messages/delete-acls'
import { type Acl, AclOperation, AclPatternType, AclPermission, AclResourceType, wildcard } from './acl.ts'

/** Selects the ACLs that a request applies to. A null field matches any value. */
export interface AclFilter {
  readonly resourceType: number
  readonly resourceName: string | null
  readonly patternType: number
  readonly principal: string | null
  readonly host: string | null
  readonly operation: number
  readonly permission: number
}

export function aclFilterOf(request: DeleteAclsFilter): AclFilter {
  return {
    resourceType: request.resourceTypeFilter,
    resourceName: request.resourceNameFilter,
    patternType: request.patternTypeFilter,
    principal: request.principalFilter,
    host: request.hostFilter,
    operation: request.operation,
    permission: request.permissionType
  }
}

export function removedAcl({ permission: permissionType, ...acl }: Acl): DeleteAclsMatchingAcl {
  return { errorCode: ErrorCode.NONE, errorMessage: null, ...acl, permissionType }
}

/** Returns a function that finds a filter's ACLs. It uses an index, because a request can have thousands of filters. */
export function aclFinder(acls: readonly Acl[]): (filter: AclFilter) => Acl[] {
  const byName = groupBy(acls, ({ resourceName }) => resourceName)
  return (filter) => {
    const { resourceName: name, patternType } = filter
    const candidates = name === null || patternType === AclPatternType.match ? acls : (byName.get(name) ?? [])
    return candidates.filter((acl) => matchesAcl(filter, acl))
  }
}

export function matchesAcl(filter: AclFilter, acl: Acl): boolean {
  return (
    (filter.resourceType === AclResourceType.any || filter.resourceType === acl.resourceType) &&
    matchesPattern(filter, acl) &&
    (filter.principal === null || filter.principal === acl.principal) &&
    (filter.host === null || filter.host === acl.host) &&
    (filter.operation === AclOperation.any || filter.operation === acl.operation) &&
    (filter.permission === AclPermission.any || filter.permission === acl.permission)
  )
}

function matchesPattern({ resourceName: name, patternType }: AclFilter, acl: Acl): boolean {
  if (patternType === AclPatternType.match) return name === null || appliesTo(acl, name)
  if (patternType !== AclPatternType.any && patternType !== acl.patternType) return false
  return name === null || name === acl.resourceName
}

function appliesTo({ patternType, resourceName }: Acl, name: string): boolean {
  if (patternType === AclPatternType.prefixed) return name.startsWith(resourceName)
  return resourceName === name || resourceName === wildcard
}

export function isKnownFilter({ resourceType, patternType, operation, permission }: AclFilter): boolean {
  return (
    isOf(AclResourceType, resourceType) &&
    isOf(AclPatternType, patternType) &&
    isOf(AclOperation, operation) &&
    isOf(AclPermission, permission)
  )
}

export const isOf = (codes: Readonly<Record<string, number>>, code: number): boolean =>
  Object.values(codes).includes(code)
