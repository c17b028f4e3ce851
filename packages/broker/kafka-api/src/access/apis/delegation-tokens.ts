import { ownsOrRenews, principalText } from '@gregor/metadata'
import type {
  CreateDelegationTokenRequest,
  CreateDelegationTokenResponseInput
} from '@gregor/protocol/messages/create-delegation-token'
import type {
  DescribeDelegationTokenRequest,
  DescribeDelegationTokenResponseInput
} from '@gregor/protocol/messages/describe-delegation-token'
import { type Access, proceedOrReject, withResponse } from '../access.ts'
import { delegationToken, user } from '../permissions.ts'

/** Every user may create tokens for themselves (KIP-373). */
export const createDelegationTokenAccess: Access<CreateDelegationTokenRequest, CreateDelegationTokenResponseInput> = {
  needs: [{ permissions: [user.createTokens], when: 'tokens for another user' }],
  guard: (call) => {
    const { ownerPrincipalType: type, ownerPrincipalName: name } = call.request
    const owner = type && name ? principalText(type, name) : call.client.principal
    return proceedOrReject(
      call,
      owner === call.client.principal ? undefined : call.client.check(user.createTokens, owner)
    )
  }
}

export const describeDelegationTokenAccess: Access<
  DescribeDelegationTokenRequest,
  DescribeDelegationTokenResponseInput
> = {
  needs: [{ permissions: [delegationToken.describe, user.describeTokens], when: "other users' tokens", hides: true }],
  guard: ({ request, client, proceed }) =>
    withResponse(proceed(request), (response) => ({
      ...response,
      tokens: response.tokens.filter(({ principalType, principalName, renewers, tokenId }) => {
        const owner = principalText(principalType, principalName)
        const texts = renewers.map((renewer) => principalText(renewer.principalType, renewer.principalName))
        return (
          ownsOrRenews({ owner, renewers: texts }, client.principal) ||
          client.has(delegationToken.describe, tokenId) ||
          client.has(user.describeTokens, owner)
        )
      })
    }))
}
