// Tests security-related requests on a cluster that has no authorizer and no authentication. The responses match those
// of Apache Kafka 4.3.1, except that a change is rejected if it would have no effect.
import { expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { CreateAclsApi } from '@gregor/protocol/messages/create-acls'
import { CreateDelegationTokenApi } from '@gregor/protocol/messages/create-delegation-token'
import { DeleteAclsApi } from '@gregor/protocol/messages/delete-acls'
import { DescribeAclsApi } from '@gregor/protocol/messages/describe-acls'
import { Harness } from '../support/harness.ts'

const harness = new Harness()

const filter = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1
}

test('ACL requests return SECURITY_DISABLED for each entry', async () => {
  const acl = { resourceType: 2, resourceName: 't', principal: 'User:a', host: '*', operation: 3, permissionType: 3 }
  const refused = { errorCode: ErrorCode.SECURITY_DISABLED, errorMessage: 'No Authorizer is configured.' }
  expect(await harness.call(DescribeAclsApi, 3, filter)).toMatchObject({
    errorCode: ErrorCode.SECURITY_DISABLED,
    errorMessage: 'No Authorizer is configured on the broker',
    resources: []
  })
  expect((await harness.call(CreateAclsApi, 3, { creations: [acl, acl] })).results).toEqual([refused, refused])
  const { filterResults } = await harness.call(DeleteAclsApi, 3, { filters: [filter] })
  expect(filterResults).toEqual([{ ...refused, matchingAcls: [] }])
})

test('a non-SASL listener rejects delegation token requests and echoes the token owner in the response', async () => {
  const owner = { ownerPrincipalType: 'User', ownerPrincipalName: 'o' }
  const request = { renewers: [], maxLifetimeMs: -1 }
  const notAllowed = { errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, principalType: 'User', tokenId: '' }
  expect(await harness.call(CreateDelegationTokenApi, 2, request)).toMatchObject({
    ...notAllowed,
    principalName: 'ANONYMOUS'
  })
  expect(await harness.call(CreateDelegationTokenApi, 3, { ...request, ...owner })).toMatchObject({
    ...notAllowed,
    principalName: 'o',
    tokenRequesterPrincipalName: 'ANONYMOUS'
  })
})
