import { describe, expect, test } from '@jest/globals'
import { type Acl, aclFilterOf, matchesAcl } from '@gregor/metadata/acls'
import type { CreateAclsRequest } from '@gregor/protocol/messages/create-acls'
import type { DeleteAclsRequest } from '@gregor/protocol/messages/delete-acls'
import type { DescribeAclsRequest } from '@gregor/protocol/messages/describe-acls'
import type { Session } from '@gregor/admin'
import { Cluster, type Connection } from '@gregor/client'
import {
  add as addAcls,
  check as checkAccess,
  list as listAcls,
  remove as removeAcls
} from '../../src/commands/acls.ts'

/** A fake broker that stores ACLs, or rejects ACL requests if it has no authorizer. */
function fakeSession({ authorizer = true, superUsers = '' } = {}): Session {
  const acls: Acl[] = []
  const disabled = { errorCode: 54, errorMessage: 'No Authorizer is configured.' }
  const done = { errorCode: 0, errorMessage: null }
  const responses: Readonly<Record<string, (message: never) => unknown>> = {
    Metadata: () => ({ brokers: [{ nodeId: 1, host: 'broker', port: 1, rack: null }], topics: [] }),
    DescribeAcls: (asked: DescribeAclsRequest) => {
      if (!authorizer) return { ...disabled, resources: [] }
      const found = acls.filter((acl) => matchesAcl(aclFilterOf(asked), acl))
      return {
        ...done,
        resources: found.map((acl) => ({ ...acl, acls: [{ ...acl, permissionType: acl.permission }] }))
      }
    },
    CreateAcls: ({ creations }: CreateAclsRequest) => {
      if (!authorizer) return { results: [disabled] }
      for (const { resourcePatternType: patternType, permissionType: permission, ...acl } of creations) {
        acls.push({ ...acl, patternType, permission })
      }
      return { results: creations.map(() => done) }
    },
    DeleteAcls: ({ filters }: DeleteAclsRequest) => ({
      filterResults: filters.map((filter) => ({
        ...done,
        matchingAcls: acls.filter((acl) => matchesAcl(aclFilterOf(filter), acl))
      }))
    }),
    DescribeConfigs: () => ({
      results: [
        { ...done, configs: [{ name: 'super.users', value: superUsers, configSource: 4, documentation: null }] }
      ]
    })
  }
  const request = (api: { readonly name: string }, message: never): Promise<unknown> =>
    Promise.resolve(responses[api.name]!(message))
  const dial = (): Promise<Connection> => Promise.resolve({ open: true, request, close() {} } as unknown as Connection)
  return { cluster: new Cluster({ bootstrap: [{ host: 'broker', port: 1 }], dial }) } as Session
}

const onOrders = { topic: 'orders', host: '*' } as const

describe('gregor acls', () => {
  test('adds, lists and removes ACLs', async () => {
    const session = fakeSession()
    expect((await listAcls(session, {})).text).toContain('There are no ACLs')
    const added = await addAcls(session, 'alice', ['write', 'describe-configs'], { ...onOrders, prefix: true })
    expect(added.json).toMatchObject({
      added: [
        {
          resource: 'topic',
          name: 'orders',
          prefixed: true,
          principal: 'User:alice',
          operation: 'Write',
          permission: 'Allow'
        },
        { operation: 'DescribeConfigs' }
      ]
    })
    expect((await listAcls(session, { principal: 'alice' })).text).toMatch(
      /^topic orders +prefixed +User:alice +Allow +Write +any$/m
    )
    expect((await listAcls(session, { principal: 'bob' })).json).toEqual({ authorizer: true, acls: [] })
    expect((await removeAcls(session, 'alice', ['Write'], { ...onOrders, prefix: true })).text).toContain('removed:')
    await expect(removeAcls(session, 'alice', ['Write'], onOrders)).rejects.toThrow('there is no such ACL')
  })

  test('reports whether a user may perform an operation, and names the rule that applies', async () => {
    const session = fakeSession({ superUsers: 'User:admin' })
    await addAcls(session, 'alice', ['write'], onOrders)
    const ask = (who: string, what: string) => checkAccess(session, who, what, { topic: 'orders', host: '127.0.0.1' })
    expect(await ask('alice', 'write')).toMatchObject({
      healthy: true,
      text: 'Yes: User:alice may Write on topic orders. The deciding ACL: Allow User:alice: Write on topic orders.'
    })
    expect(await ask('alice', 'read')).toMatchObject({
      healthy: false,
      json: { allowed: false, rule: 'no ACL allows it' }
    })
    expect((await ask('admin', 'read')).text).toContain('listed in super.users')
    await addAcls(session, 'User:*', ['all'], { ...onOrders, deny: true })
    expect((await ask('alice', 'write')).text).toContain(
      'No: User:alice may not Write on topic orders. The deciding ACL: Deny User:*: All'
    )
  })

  test('reports that the cluster has no authorizer', async () => {
    const session = fakeSession({ authorizer: false })
    expect((await listAcls(session, {})).text).toContain('everything is allowed')
    expect(await checkAccess(session, 'alice', 'write', onOrders)).toMatchObject({ json: { allowed: true } })
    await expect(addAcls(session, 'alice', ['write'], onOrders)).rejects.toThrow('authorizer.class.name')
  })

  test.each([
    [['fly'], onOrders, 'operation fly: expected one of All, Read'],
    [['read'], { host: '*' }, 'specify exactly one resource'],
    [['read'], { ...onOrders, group: 'g' }, 'specify exactly one resource']
  ])('rejects the operations %j with the options %j', async (operations, options, problem) => {
    await expect(addAcls(fakeSession(), 'alice', operations, options)).rejects.toThrow(problem)
  })
})
