import { tokenByHmac } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { ExpireDelegationTokenApi } from '@gregor/protocol/messages/expire-delegation-token'
import { tokenRequestHandler } from '../authentication/token-requests.ts'
import { serve } from '../requests/api-registry.ts'
import { forwardRequest, type ForwardPorts } from '../requests/forward.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

type Ports = ForwardPorts & PortsOf<'config' | 'metadata' | 'clock'>

/**
 * ExpireDelegationToken: v1-2
 *
 * Behavior:
 * - A token's owner or renewers can set its expiry time. A negative period removes the token immediately (KIP-48).
 *
 * Version notes:
 * - v2: flexible
 */
export const expireDelegationTokenHandler = serve(ExpireDelegationTokenApi, (ports: Ports) =>
  tokenRequestHandler(ports.config, {
    handle: (request, context, secret) => {
      const existed = tokenByHmac(ports.metadata.image.delegationTokens.values(), secret, request.hmac) !== undefined
      return forwardRequest(ports, ExpireDelegationTokenApi, request, context, (response) =>
        // An earlier attempt already removed the token.
        existed && response.errorCode === ErrorCode.DELEGATION_TOKEN_NOT_FOUND
          ? { ...response, errorCode: ErrorCode.NONE, expiryTimestampMs: ports.clock.wallMs() }
          : response
      )
    },
    failed: ({ errorCode }) => ({ errorCode, expiryTimestampMs: 0 })
  })
)
