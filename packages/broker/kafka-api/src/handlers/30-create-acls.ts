import { ErrorCode } from '@gregor/protocol'
import { CreateAclsApi } from '@gregor/protocol/messages/create-acls'
import { forwardRequest, type ForwardPorts } from '../requests/forward.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'
import type { Failure } from '../requests/handler.ts'

/** The error returned for an ACL when there is no authorizer to enforce it. */
export const noAuthorizer: Failure = {
  errorCode: ErrorCode.SECURITY_DISABLED,
  errorMessage: 'No Authorizer is configured.'
}

/**
 * CreateAcls: v1-3
 *
 * Behavior:
 * - The active controller stores the ACLs. It responds once all live brokers enforce them, or after one second.
 *   Creating an ACL that already exists is not an error.
 * - A host may be a range of addresses (KIP-1276), once all nodes support that. Unlike Kafka, the controller rejects a
 *   host that no client can match, such as a host name.
 * - Without an authorizer, each ACL is rejected with SECURITY_DISABLED, as in Kafka.
 *
 * Version notes:
 * - v1: pattern types (KIP-290); v2: flexible; v3: ACLs of user resources
 */
export const createAclsHandler = serve(CreateAclsApi, (ports: ForwardPorts & PortsOf<'config'>) => ({
  handle: (request, context) =>
    ports.config.values['authorizer.class.name'] === ''
      ? { results: request.creations.map(() => noAuthorizer) }
      : forwardRequest(ports, CreateAclsApi, request, context),
  failed: (failure, { creations }) => ({ results: creations.map(() => failure) }),
  errorCodes: ({ results }) => results.map(({ errorCode }) => errorCode)
}))
