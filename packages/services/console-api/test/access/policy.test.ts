import { type AclEntry, aclOf, entryOf } from '@gregor/admin/acls'
import { permissions } from '@gregor/http'
import type { Acl } from '@gregor/metadata/acls'
import { expect, test } from '@jest/globals'
import { lostBy, type Policy, type PolicyChange, verdictOf } from '../../src/access/policy.ts'

const acl = (row: Partial<AclEntry> = {}): Acl =>
  aclOf({ principal: 'alice', operation: 'Write', resource: 'topic', name: 'orders', ...row })
const policy = (...acls: Acl[]): Policy => ({ acls, superUsers: new Set(), allowsWithoutAcl: false })

function aliceLoses(before: Policy, change: Partial<PolicyChange>): boolean {
  const use = { principal: 'User:alice', host: '10.0.0.1', permission: permissions.topic.write, name: 'orders' }
  return lostBy(before, { add: [], remove: [], removedUser: undefined, ...change })(use)
}

test('an ACL entry survives a round trip and never matches more than one ACL', () => {
  const denial = acl({ resource: 'transactionalId', prefixed: true, deny: true, host: '10.0.0.1' })
  expect(acl(entryOf(denial))).toEqual(denial)
  expect(() => acl({ operation: 'Any' })).toThrow('operation Any')
})

test('an access check returns the matching rule and lists the addresses for which the result differs', () => {
  const rules = policy(acl({ name: 'ord', prefixed: true }), acl({ deny: true, host: '10.0.0.9' }))
  expect(verdictOf(rules, acl())).toEqual({
    allowed: true,
    sentence: 'User:alice has the permission Write on topic orders.',
    reason: 'The deciding ACL: Allow User:alice: Write on topics that begin with ord.',
    exceptFrom: ['10.0.0.9']
  })
  expect(verdictOf(rules, acl({ host: '10.0.0.9' }))).toMatchObject({ allowed: false, exceptFrom: [] })
})

test('a permission is lost only when its last ACL is removed', () => {
  expect(aliceLoses(policy(acl()), { remove: [acl()] })).toBe(true)
  expect(aliceLoses(policy(acl(), acl({ principal: '*' })), { remove: [acl()] })).toBe(false)
})

test('a user can lose a permission when a Deny ACL is added, when the user is removed, or when a topic that was open to everyone gets its first ACL', () => {
  expect(aliceLoses(policy(acl()), { add: [acl({ name: '*', deny: true })] })).toBe(true)
  expect(aliceLoses(policy(acl()), { removedUser: 'User:alice' })).toBe(true)
  expect(aliceLoses({ ...policy(), allowsWithoutAcl: true }, { add: [acl({ principal: 'bob' })] })).toBe(true)
})

test('a permission is not reported as lost if it was already denied before the change', () => {
  expect(aliceLoses(policy(), { removedUser: 'User:alice' })).toBe(false)
})
