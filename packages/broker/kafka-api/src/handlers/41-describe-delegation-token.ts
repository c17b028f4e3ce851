import { type DelegationToken, ownsOrRenews, principalParts, principalText, tokenHmac } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import {
  DescribeDelegationTokenApi,
  type DescribeDelegationTokenResponseInput
} from '@gregor/protocol/messages/describe-delegation-token'
import { tokenRequestHandler } from '../authentication/token-requests.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

type Ports = PortsOf<'config' | 'metadata'>

/**
 * DescribeDelegationToken: v1-3
 *
 * Behavior:
 * - Lists tokens with their passwords (KIP-48). A token is visible to its owner, its renewers, and users who may
 *   describe other users' tokens.
 * - An empty list of owners matches nothing, as in Kafka; null matches all tokens.
 * - Returns the same errors as CreateDelegationToken.
 *
 * Version notes:
 * - v2: flexible; v3: the requester of the token (KIP-373)
 */
export const describeDelegationTokenHandler = serve(DescribeDelegationTokenApi, ({ config, metadata }: Ports) =>
  tokenRequestHandler(config, {
    handle: ({ owners }, { apiVersion }, secret) => {
      const wanted = owners?.map(({ principalType, principalName }) => principalText(principalType, principalName))
      const tokens = metadata.image.delegationTokens
        .values()
        .filter((token) => wanted === undefined || wanted.some((principal) => ownsOrRenews(token, principal)))
        .map((token) => describe(token, { secret, apiVersion }))
      return { errorCode: ErrorCode.NONE, tokens }
    },
    failed: ({ errorCode }) => ({ errorCode, tokens: [] })
  })
)

function describe(
  token: DelegationToken,
  { secret, apiVersion }: { readonly secret: string; readonly apiVersion: number }
): DescribeDelegationTokenResponseInput['tokens'][number] {
  const [owner, requester] = [principalParts(token.owner), principalParts(token.requester)]
  return {
    principalType: owner.type,
    principalName: owner.name,
    ...(apiVersion >= 3
      ? { tokenRequesterPrincipalType: requester.type, tokenRequesterPrincipalName: requester.name }
      : {}),
    issueTimestamp: token.issuedMs,
    expiryTimestamp: token.expiryMs,
    maxTimestamp: token.maxMs,
    tokenId: token.id,
    hmac: tokenHmac(secret, token.id),
    renewers: token.renewers.map((renewer) => {
      const { type, name } = principalParts(renewer)
      return { principalType: type, principalName: name }
    })
  }
}
