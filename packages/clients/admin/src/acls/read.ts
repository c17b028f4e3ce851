import { checked } from '@gregor/client'
import {
  type Acl,
  type AclFilter,
  AclOperation,
  AclPatternType,
  AclPermission,
  AclResourceType
} from '@gregor/metadata/acls'
import { ErrorCode } from '@gregor/protocol'
import { DescribeAclsApi } from '@gregor/protocol/messages/describe-acls'
import type { Session } from '../session.ts'

export const anyAcl: AclFilter = {
  resourceType: AclResourceType.any,
  resourceName: null,
  patternType: AclPatternType.any,
  principal: null,
  host: null,
  operation: AclOperation.any,
  permission: AclPermission.any
}

export function requestFilter(filter: AclFilter) {
  return {
    resourceTypeFilter: filter.resourceType,
    resourceNameFilter: filter.resourceName,
    patternTypeFilter: filter.patternType,
    principalFilter: filter.principal,
    hostFilter: filter.host,
    operation: filter.operation,
    permissionType: filter.permission
  }
}

/** Returns undefined if the cluster has no authorizer. */
export async function readAcls({ cluster }: Session, filter: AclFilter): Promise<readonly Acl[] | undefined> {
  const { errorCode, errorMessage, resources } = await cluster.request(DescribeAclsApi, requestFilter(filter))
  if (errorCode === ErrorCode.SECURITY_DISABLED) return undefined
  checked(errorCode, 'the ACLs', errorMessage)
  return resources.flatMap(({ acls, ...resource }) =>
    acls.map(({ permissionType: permission, ...acl }) => ({ ...acl, ...resource, permission }))
  )
}

export const withoutAuthorizer =
  'The cluster has no authorizer, so everything is allowed. To enable ACLs, set authorizer.class.name on the brokers.'
