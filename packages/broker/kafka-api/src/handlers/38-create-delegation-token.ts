import { principalParts } from '@gregor/metadata'
import { CreateDelegationTokenApi } from '@gregor/protocol/messages/create-delegation-token'
import { tokenRequestHandler } from '../authentication/token-requests.ts'
import { serve } from '../requests/api-registry.ts'
import { forwardRequest, type ForwardPorts } from '../requests/forward.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

type Ports = ForwardPorts & PortsOf<'config'>

/**
 * CreateDelegationToken: v1-3
 *
 * Behavior:
 * - The active controller creates a token that lets a program log in over SCRAM on behalf of a user (KIP-48). It
 *   responds once all live brokers know the token.
 * - Returns DELEGATION_TOKEN_AUTH_DISABLED if `delegation.token.secret.key` is not set.
 * - Returns DELEGATION_TOKEN_REQUEST_NOT_ALLOWED for anonymous clients and for clients that logged in with a token.
 *
 * Version notes:
 * - v2: flexible; v3: the owner and the requester of the token (KIP-373)
 */
export const createDelegationTokenHandler = serve(CreateDelegationTokenApi, (ports: Ports) =>
  tokenRequestHandler(ports.config, {
    handle: (request, context) => forwardRequest(ports, CreateDelegationTokenApi, request, context),
    failed: ({ errorCode }, { ownerPrincipalType, ownerPrincipalName }, { apiVersion, connection }) => {
      const { type, name } = principalParts(connection.principal)
      return {
        errorCode,
        principalType: ownerPrincipalType || type,
        principalName: ownerPrincipalName || name,
        ...(apiVersion >= 3 ? { tokenRequesterPrincipalType: type, tokenRequesterPrincipalName: name } : {}),
        issueTimestampMs: -1,
        expiryTimestampMs: -1,
        maxTimestampMs: -1,
        tokenId: '',
        hmac: Buffer.alloc(0)
      }
    }
  })
)
