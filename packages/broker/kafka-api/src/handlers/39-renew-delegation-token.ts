import { RenewDelegationTokenApi } from '@gregor/protocol/messages/renew-delegation-token'
import { tokenRequestHandler } from '../authentication/token-requests.ts'
import { serve } from '../requests/api-registry.ts'
import { forwardRequest, type ForwardPorts } from '../requests/forward.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

type Ports = ForwardPorts & PortsOf<'config'>

/**
 * RenewDelegationToken: v1-2
 *
 * Behavior:
 * - A token's owner or renewers can extend the token, up to a total lifetime of `delegation.token.max.lifetime.ms`
 *   (KIP-48).
 *
 * Version notes:
 * - v2: flexible
 */
export const renewDelegationTokenHandler = serve(RenewDelegationTokenApi, (ports: Ports) =>
  tokenRequestHandler(ports.config, {
    handle: (request, context) => forwardRequest(ports, RenewDelegationTokenApi, request, context),
    failed: ({ errorCode }) => ({ errorCode, expiryTimestampMs: 0 })
  })
)
