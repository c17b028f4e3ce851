import { aclOf, entryOf } from '@gregor/admin/acls'
import { rights } from '@gregor/http'
import type { Acl } from '@gregor/metadata/acls'
import { expect, test } from '@jest/globals'
import type { AclRow } from '../../src/access/answers.ts'
import { lostBy, type Policy, type PolicyChange, verdictOf } from '../../src/access/policy.ts'

const acl = (row: Partial<AclRow> = {}): Acl =>
  aclOf({ principal: 'alice', operation: 'Write', resource: 'topic', name: 'orders', ...row })
const policy = (...acls: Acl[]): Policy => ({ acls, superUsers: new Set(), allowsWithoutAcl: false })

function aliceLoses(before: Policy, change: Partial<PolicyChange>): boolean {
  const use = { principal: 'User:alice', host: '10.0.0.1', right: rights.topic.write, name: 'orders' }
  return lostBy(before, { add: [], remove: [], removedUser: undefined, ...change })(use)
}

test('a row names the ACL that it was made of, and never a filter for many', () => {
  const denial = acl({ resource: 'transactionalId', prefixed: true, deny: true, host: '10.0.0.1' })
  expect(acl(entryOf(denial))).toEqual(denial)
  expect(() => acl({ operation: 'Any' })).toThrow('operation Any')
})

test('a verdict names the deciding rule, and the addresses for which it is different', () => {
  const rules = policy(acl({ name: 'ord', prefixed: true }), acl({ deny: true, host: '10.0.0.9' }))
  expect(verdictOf(rules, acl())).toEqual({
    allowed: true,
    sentence: 'User:alice has the right Write on topic orders.',
    reason: 'The ACL that decides: Allow User:alice: Write on topics that begin with ord.',
    exceptFrom: ['10.0.0.9']
  })
  expect(verdictOf(rules, acl({ host: '10.0.0.9' }))).toMatchObject({ allowed: false, exceptFrom: [] })
})

test('a right is lost with its last ACL only', () => {
  expect(aliceLoses(policy(acl()), { remove: [acl()] })).toBe(true)
  expect(aliceLoses(policy(acl(), acl({ principal: '*' })), { remove: [acl()] })).toBe(false)
})

test('a right is lost by a Deny, with its user, and by the first ACL on an open topic', () => {
  expect(aliceLoses(policy(acl()), { add: [acl({ name: '*', deny: true })] })).toBe(true)
  expect(aliceLoses(policy(acl()), { removedUser: 'User:alice' })).toBe(true)
  expect(aliceLoses({ ...policy(), allowsWithoutAcl: true }, { add: [acl({ principal: 'bob' })] })).toBe(true)
})

test('what was lost before is not lost again', () => {
  expect(aliceLoses(policy(), { removedUser: 'User:alice' })).toBe(false)
})
