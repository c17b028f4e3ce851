import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import type { AclCreation } from '@gregor/protocol/messages/create-acls'
import type { DeleteAclsFilter } from '@gregor/protocol/messages/delete-acls'
import { createAcls, deleteAcls } from '../../src/core/admin/acls.ts'
import { updateFeatures } from '../../src/core/admin/update-features.ts'
import { CoreHarness } from '../support/core-harness.ts'

const creation: AclCreation = {
  resourceType: 2,
  resourceName: 'orders',
  resourcePatternType: 3,
  principal: 'User:alice',
  host: '*',
  operation: 3,
  permissionType: 3
}
const everything: DeleteAclsFilter = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1
}

const create = (controller: CoreHarness, ...creations: readonly AclCreation[]) =>
  controller.ask((state) => createAcls(state, { creations })).results
const remove = (controller: CoreHarness, ...filters: readonly DeleteAclsFilter[]) =>
  controller.ask((state) => deleteAcls(state, { filters })).filterResults

/** Creates a controller with ACLs for three resources. */
function filled(): CoreHarness {
  const controller = new CoreHarness()
  create(
    controller,
    creation,
    { ...creation, resourceName: 'ord', resourcePatternType: 4, principal: 'User:bob' },
    { ...creation, resourceName: '*', operation: 8 },
    { ...creation, resourceType: 3, resourceName: 'orders' }
  )
  return controller
}

describe('CreateAcls', () => {
  test('stores an ACL only once, even if it is created repeatedly', () => {
    const controller = new CoreHarness()
    const results = create(controller, creation, creation, { ...creation, operation: 4 })
    expect(results.map(({ errorCode }) => errorCode)).toEqual([0, 0, 0])
    expect(create(controller, creation)).toEqual([{ errorCode: 0, errorMessage: null }])
    expect(controller.image.acls.size).toBe(2)
  })

  test.each([
    ['any resource', { resourceType: 1 }, 'Invalid resourceType 1'],
    ['an unknown resource', { resourceType: 99 }, 'Invalid resourceType 99'],
    ['a filter-only pattern type', { resourcePatternType: 2 }, 'Invalid patternType 2'],
    ['any operation', { operation: 1 }, 'Invalid operation 1'],
    ['any permission', { permissionType: 1 }, 'Invalid permissionType 1'],
    ['an empty name', { resourceName: '' }, 'Resource name should not be empty'],
    [
      'a cluster resource with the wrong name',
      { resourceType: 4 },
      'The only valid name for the CLUSTER resource is kafka-cluster'
    ],
    ['a principal without a type', { principal: 'alice' }, 'no colon is present']
  ])('rejects an ACL with %s but adds the other ACLs', (_, given, problem) => {
    const controller = new CoreHarness()
    const [bad, good] = create(controller, { ...creation, ...given }, creation)
    expect(bad!.errorCode).toBe(ErrorCode.INVALID_REQUEST)
    expect(bad!.errorMessage).toContain(problem)
    expect(good!.errorCode).toBe(ErrorCode.NONE)
    expect(controller.image.acls.size).toBe(1)
  })
})

describe('DeleteAcls', () => {
  test.each([
    ['all', {}, 4],
    ['ACLs by resource type', { resourceTypeFilter: 2 }, 3],
    ['literal patterns with a name', { resourceNameFilter: 'orders', patternTypeFilter: 3 }, 2],
    ['any pattern with a name', { resourceNameFilter: 'ord' }, 1],
    ['all ACLs that apply to a name', { resourceTypeFilter: 2, resourceNameFilter: 'orders', patternTypeFilter: 2 }, 3],
    ['ACLs by principal', { principalFilter: 'User:bob' }, 1],
    ['ACLs by operation', { operation: 8 }, 1],
    ['nothing if no ACL has the given host', { hostFilter: '10.0.0.1' }, 0]
  ])('removes %s', (_, filter, count) => {
    const controller = filled()
    const [result] = remove(controller, { ...everything, ...filter })
    expect(result!.matchingAcls).toHaveLength(count)
    expect(controller.image.acls.size).toBe(4 - count)
  })

  test('removes an ACL only once even if several filters match it, and rejects a filter with an unknown operation code', () => {
    const controller = filled()
    const results = remove(controller, everything, everything, { ...everything, operation: 99 })
    expect(results.map(({ errorCode, matchingAcls }) => [errorCode, matchingAcls.length])).toEqual([
      [0, 4],
      [0, 4],
      [ErrorCode.INVALID_REQUEST, 0]
    ])
    expect(controller.image.acls.size).toBe(0)
  })
})

describe('the host of an ACL', () => {
  const range = { ...creation, host: '10.0.0.0/8' }
  const earlier = { features: 'gregor.version=1-3' }

  test.each(['', 'app.example.com', '10.0.0.*', '10.0.0.0/33'])('is rejected if it is "%s"', (host) => {
    const controller = new CoreHarness()
    expect(create(controller, { ...creation, host })).toEqual([
      { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: expect.stringContaining('matches no client') }
    ])
    expect(controller.image.acls.size).toBe(0)
  })

  test('can be an address range only if all brokers can enforce ranges', () => {
    const controller = new CoreHarness()
    controller.register(2, earlier)
    expect(create(controller, range, creation)).toMatchObject([
      { errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage: expect.stringContaining('Broker 2 runs a version') },
      { errorCode: ErrorCode.NONE }
    ])
    expect([...controller.image.acls.values()]).toMatchObject([{ host: '*' }])
  })

  test('can be an address range, which prevents older brokers from registering', () => {
    const controller = new CoreHarness()
    const featureUpdates = [
      { feature: 'gregor.acl.version', maxVersionLevel: 0, allowDowngrade: false, upgradeType: 2 }
    ]
    const lower = () =>
      controller.ask((state) => updateFeatures(state, { featureUpdates, validateOnly: false, timeoutMs: 1000 }))
    expect(create(controller, range)).toMatchObject([{ errorCode: ErrorCode.NONE }])
    expect(controller.register(2, earlier).type).not.toBe('registered')
    expect(lower().errorMessage).toContain('There are ACLs for address ranges')
    remove(controller, everything)
    expect(lower().errorCode).toBe(ErrorCode.NONE)
    expect(controller.register(2, earlier).type).toBe('registered')
  })
})
