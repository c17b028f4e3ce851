import { BrokerId } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { UnregisterBrokerApi } from '@gregor/protocol/messages/unregister-broker'
import { forwardRequest, type ForwardPorts } from '../requests/forward.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

type Ports = ForwardPorts & PortsOf<'metadata'>

/**
 * UnregisterBroker: v0
 *
 * Behavior:
 * - The active controller removes the registration of a broker that is down.
 * - The request is rejected if the broker is running, because the broker would register again immediately. It is also
 *   rejected if the broker still has replicas.
 */
export const unregisterBrokerHandler = serve(UnregisterBrokerApi, (ports: Ports) => ({
  handle: (request, context) => {
    const registered = ports.metadata.image.brokers.has(BrokerId(request.brokerId))
    // If the request is retried after a controller change, the first attempt may already have removed the broker.
    return forwardRequest(ports, UnregisterBrokerApi, request, context, (response) =>
      registered && response.errorCode === ErrorCode.BROKER_ID_NOT_REGISTERED
        ? { ...response, errorCode: ErrorCode.NONE, errorMessage: null }
        : response
    )
  },
  failed: (failure) => failure
}))
