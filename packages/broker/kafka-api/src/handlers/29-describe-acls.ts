import type { BrokerConfig } from '@gregor/config'
import { type Acl, aclFilterOf, isKnownFilter, matchesAcl } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import {
  DescribeAclsApi,
  type AclDescription,
  type DescribeAclsRequest,
  type DescribeAclsResponseInput
} from '@gregor/protocol/messages/describe-acls'
import type { MetadataSource } from '../ports.ts'
import { serve } from '../requests/api-registry.ts'

interface Ports {
  readonly config: BrokerConfig
  readonly metadata: MetadataSource
}

/**
 * DescribeAcls: v1-3
 *
 * Behavior:
 * - Returns the ACLs that match a filter, by resource, from this broker's metadata.
 * - Without an authorizer everything is allowed, and the response is SECURITY_DISABLED, as in Kafka.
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
  const resources = new Map<string, { readonly of: Acl; readonly acls: AclDescription[] }>()
  for (const acl of acls) {
    if (!matchesAcl(filter, acl)) continue
    const { principal, host, operation, permission: permissionType } = acl
    const key = `${acl.resourceType} ${acl.patternType} ${acl.resourceName}`
    const resource = resources.get(key) ?? { of: acl, acls: [] }
    resources.set(key, resource)
    resource.acls.push({ principal, host, operation, permissionType })
  }
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    resources: Array.from(
      resources.values(),
      ({ of: { resourceType, resourceName, patternType }, acls: described }) => ({
        resourceType,
        resourceName,
        patternType,
        acls: described
      })
    )
  }
}
