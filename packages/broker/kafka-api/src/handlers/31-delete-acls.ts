import { aclFilterOf, aclFinder, removedAcl } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { DeleteAclsApi, type DeleteAclsRequest, type DeleteAclsResponse } from '@gregor/protocol/messages/delete-acls'
import { forwardRequest, type ForwardPorts } from '../requests/forward.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'
import type { RequestContext } from '../requests/request-context.ts'
import { noAuthorizer } from './30-create-acls.ts'

type Ports = ForwardPorts & PortsOf<'config' | 'metadata'>

/**
 * DeleteAcls: v1-3
 *
 * Behavior:
 * - The active controller removes all ACLs that match any filter, in one step. It responds once all live brokers have
 *   stopped enforcing them, or after one second. If the controller changes during the request, the request is retried
 *   on the new controller. If an ACL no longer exists by then, this request is assumed to have removed it.
 * - Without an authorizer, each filter gets SECURITY_DISABLED, as in Kafka.
 *
 * Version notes:
 * - v1: pattern types (KIP-290); v2: flexible; v3: ACLs of user resources
 */
export const deleteAclsHandler = serve(DeleteAclsApi, (ports: Ports) => ({
  handle: (request, context) =>
    ports.config.values['authorizer.class.name'] === ''
      ? { filterResults: request.filters.map(() => ({ ...noAuthorizer, matchingAcls: [] })) }
      : deleteAcls(ports, request, context),
  failed: (failure, { filters }) => ({ filterResults: filters.map(() => ({ ...failure, matchingAcls: [] })) }),
  errorCodes: ({ filterResults }) => filterResults.map(({ errorCode }) => errorCode)
}))

function deleteAcls(ports: Ports, request: DeleteAclsRequest, context: RequestContext): Promise<DeleteAclsResponse> {
  const before = [...ports.metadata.image.acls.values()]
  return forwardRequest(ports, DeleteAclsApi, request, context, (response) => {
    const findAcls = aclFinder(before)
    const filterResults = response.filterResults.map((result, index) => {
      if (result.errorCode !== ErrorCode.NONE) return result
      return { ...result, matchingAcls: findAcls(aclFilterOf(request.filters[index]!)).map(removedAcl) }
    })
    return { ...response, filterResults }
  })
}
