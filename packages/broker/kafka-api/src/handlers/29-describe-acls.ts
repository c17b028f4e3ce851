import { groupBy } from '@gregor/base'
import { type Acl, aclFilterOf, isKnownFilter, matchesAcl } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import {
  DescribeAclsApi,
  type AclDescription,
  type DescribeAclsRequest,
  type DescribeAclsResponseInput
} from '@gregor/protocol/messages/describe-acls'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

type Ports = PortsOf<'config' | 'metadata'>

/**
 * DescribeAcls: v1-3
 *
 * Behavior:
 * - Returns the ACLs in this broker's metadata that match a filter. They are grouped by resource.
 * - Without an authorizer, everything is allowed, and the response is SECURITY_DISABLED, as in Kafka.
 *
 * Version notes:
 * - v1: pattern types (KIP-290); v2: flexible; v3: ACLs of user resources
 */
export const describeAclsHandler = serve(DescribeAclsApi, ({ config, metadata }: Ports) => ({
  handle: (request) => {
    if (config.values['authorizer.class.name'] !== '') return describe(metadata.image.acls.values(), request)
    return {
      errorCode: ErrorCode.SECURITY_DISABLED,
      errorMessage: 'No Authorizer is configured on the broker',
      resources: []
    }
  },
  failed: (failure) => ({ ...failure, resources: [] })
}))

function describe(acls: Iterable<Acl>, request: DescribeAclsRequest): DescribeAclsResponseInput {
  const filter = aclFilterOf(request)
  if (!isKnownFilter(filter)) {
    return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: 'The filter has an unknown code', resources: [] }
  }
  const matching = [...acls].filter((acl) => matchesAcl(filter, acl))
  const byResource = groupBy(matching, (acl) => `${acl.resourceType} ${acl.patternType} ${acl.resourceName}`)
  const resources = Array.from(byResource.values(), (group) => {
    const { resourceType, resourceName, patternType } = group[0]!
    return { resourceType, resourceName, patternType, acls: group.map(describeAcl) }
  })
  return { errorCode: ErrorCode.NONE, errorMessage: null, resources }
}

function describeAcl({ principal, host, operation, permission }: Acl): AclDescription {
  return { principal, host, operation, permissionType: permission }
}
