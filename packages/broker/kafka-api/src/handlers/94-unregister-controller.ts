import { BrokerId } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { UnregisterControllerApi } from '@gregor/protocol/messages/unregister-controller'
import { forwardRequest, type ForwardPorts } from '../requests/forward.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

type Ports = ForwardPorts & PortsOf<'metadata'>

/**
 * UnregisterController: v0
 *
 * Behavior:
 * - The active controller removes a stopped observer from the quorum (KIP-1312).
 * - Returns CONTROLLER_ID_NOT_REGISTERED for an unknown node. Unlike Kafka, Gregor returns INVALID_REQUEST for any
 *   voter, running node or registered broker, because the node's registration is also its membership in the quorum.
 */
export const unregisterControllerHandler = serve(UnregisterControllerApi, (ports: Ports) => ({
  handle: (request, context) => {
    const registered = ports.metadata.image.quorumMembers.has(BrokerId(request.controllerId))
    // If the request is retried after a controller change, the first attempt may already have removed the node.
    return forwardRequest(ports, UnregisterControllerApi, request, context, (response) =>
      registered && response.errorCode === ErrorCode.CONTROLLER_ID_NOT_REGISTERED
        ? { ...response, errorCode: ErrorCode.NONE, errorMessage: null }
        : response
    )
  },
  failed: (failure) => failure
}))
