import { describe, expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import {
  type Acl,
  AclOperation,
  AclPatternType,
  AclPermission,
  AclResourceType,
  AclRules,
  decodeMetadataBatch,
  encodeMetadataBatch,
  type MetadataRecord,
  MetadataStore,
  normalHost,
  superUsersOf
} from '../../src/index.ts'

const { literal, prefixed } = AclPatternType
const { allow, deny } = AclPermission
const closed = { superUsers: new Set<string>(), allowsWithoutAcl: false }
const alice = { principal: 'User:alice', host: '10.0.0.1' }

function acl(given: Partial<Acl>): Acl {
  return {
    resourceType: AclResourceType.topic,
    resourceName: 'orders',
    patternType: literal,
    principal: 'User:alice',
    host: '*',
    operation: AclOperation.read,
    permission: allow,
    ...given
  }
}

const may = (acls: readonly Acl[], operation: number, name = 'orders', actor = alice): boolean =>
  new AclRules(acls, closed).decide(actor, { operation, resourceType: AclResourceType.topic }, name).allowed

describe('an authorization decision', () => {
  test('grants access only if there is an Allow rule, and reports which rule was applied', () => {
    const rules = new AclRules([acl({}), acl({ permission: deny, resourceName: 'o', patternType: prefixed })], closed)
    const read = { operation: AclOperation.read, resourceType: AclResourceType.topic }
    expect(rules.decide(alice, read, 'orders')).toMatchObject({ allowed: false, rule: { permission: deny } })
    expect(rules.decide(alice, read, 'x')).toEqual({ allowed: false, rule: 'no ACL allows it' })
    expect(may([acl({})], AclOperation.read)).toBe(true)
  })

  test.each([
    ['read', 'describe', true],
    ['write', 'describe', true],
    ['delete', 'describe', true],
    ['alter', 'describe', true],
    ['alterConfigs', 'describeConfigs', true],
    ['create', 'describe', false],
    ['describeConfigs', 'describe', false],
    ['describe', 'read', false],
    ['all', 'write', true]
  ] as const)('an Allow rule for %s also allows %s: %s', (given, asked, implied) => {
    expect(may([acl({ operation: AclOperation[given] })], AclOperation[asked])).toBe(implied)
  })

  test('a Deny rule does not extend to implied operations, but a Deny rule for All covers every operation', () => {
    const all = acl({ operation: AclOperation.all })
    expect(may([all, acl({ permission: deny })], AclOperation.describe)).toBe(true)
    expect(may([all, acl({ permission: deny, operation: AclOperation.all })], AclOperation.describe)).toBe(false)
  })

  test('matches the address regardless of its notation', () => {
    const local = acl({ host: '0:0:0:0:0:0:0:1' })
    expect(may([local], AclOperation.read, 'orders', { ...alice, host: normalHost('::1') })).toBe(true)
    expect(may([local], AclOperation.read)).toBe(false)
    expect(normalHost('::ffff:10.0.0.1')).toBe('10.0.0.1')
    expect(normalHost('FE80::0001')).toBe('fe80::1')
  })

  test('allows super users to do everything (super.users is split at semicolons)', () => {
    const superUsers = superUsersOf('User:admin; User:CN=tools,O=us;')
    const rules = new AclRules([acl({ principal: 'User:*', permission: deny })], { ...closed, superUsers })
    const read = { operation: AclOperation.read, resourceType: AclResourceType.topic }
    expect(superUsers).toEqual(new Set(['User:admin', 'User:CN=tools,O=us']))
    expect(rules.decide({ ...alice, principal: 'User:admin' }, read, 'orders').allowed).toBe(true)
    expect(rules.decide(alice, read, 'orders').allowed).toBe(false)
  })
})

const small = ['a', 'ab', 'abc', 'b', '*'] as const
const anyAcl: fc.Arbitrary<Acl> = fc.record({
  resourceType: fc.constantFrom(AclResourceType.topic, AclResourceType.group),
  resourceName: fc.constantFrom(...small),
  patternType: fc.constantFrom(literal, prefixed),
  principal: fc.constantFrom('User:alice', 'User:bob', 'User:*', 'Other:alice'),
  host: fc.constantFrom('*', '10.0.0.1', '10.0.0.2'),
  operation: fc.constantFrom(...Object.values(AclOperation).filter((code) => code !== AclOperation.any)),
  permission: fc.constantFrom(allow, deny)
})

const implying: Readonly<Record<number, readonly number[]>> = {
  [AclOperation.describe]: [AclOperation.read, AclOperation.write, AclOperation.delete, AclOperation.alter],
  [AclOperation.describeConfigs]: [AclOperation.alterConfigs]
}

/** A naive implementation of the rules in Kafka's documentation. It scans a plain list of ACLs. */
function naive(
  acls: readonly Acl[],
  asked: { readonly operation: number; readonly name: string; readonly open: boolean }
): boolean {
  const { operation, name, open } = asked
  const about = acls.filter(
    ({ resourceType, patternType, resourceName }) =>
      resourceType === AclResourceType.topic &&
      (patternType === prefixed ? name.startsWith(resourceName) : [name, '*'].includes(resourceName))
  )
  const mine = about.filter(
    ({ principal, host }) => [alice.principal, 'User:*'].includes(principal) && ['*', alice.host].includes(host)
  )
  const covers = (one: Acl): boolean => [operation, AclOperation.all].includes(one.operation)
  if (mine.some((one) => one.permission === deny && covers(one))) return false
  const allows = (one: Acl): boolean => covers(one) || (implying[operation] ?? []).includes(one.operation)
  return mine.some((one) => one.permission === allow && allows(one)) || (about.length === 0 && open)
}

test('agrees with a naive search of the ACL list after any sequence of additions and removals', () => {
  const changes = fc.array(fc.record({ acl: anyAcl, remove: fc.boolean(), again: fc.nat(20) }), { maxLength: 25 })
  fc.assert(
    fc.property(changes, fc.boolean(), (steps, open) => {
      const store = new MetadataStore()
      const left: Acl[] = []
      for (const [index, { acl: one, remove, again }] of steps.entries()) {
        // Most removals should target an ACL that exists, because in CVE-2024-27309, removing one of several ACLs
        // disabled the others.
        const chosen = remove ? (left[again] ?? one) : one
        const record: MetadataRecord = { type: remove ? 'removeAcl' : 'acl', acl: chosen }
        store.replay(index + 1, decodeMetadataBatch(encodeMetadataBatch([record])))
        const same = left.findIndex((known) => JSON.stringify(known) === JSON.stringify(chosen))
        if (remove && same >= 0) left.splice(same, 1)
        else if (!remove && same < 0) left.push(chosen)
      }
      const rules = new AclRules(store.acls.values(), { ...closed, allowsWithoutAcl: open })
      expect(store.acls.size).toBe(left.length)
      const asked = ['a', 'ab', 'abc', 'abcd', 'b', 'c'].flatMap((name) =>
        Object.values(AclOperation).map((operation) => ({ name, operation, open }))
      )
      const decided = asked.map(({ name, operation }) => {
        const action = { operation, resourceType: AclResourceType.topic }
        return rules.decide(alice, action, name).allowed
      })
      expect(decided).toEqual(asked.map((one) => naive(left, one)))
    }),
    { numRuns: 300 }
  )
})

describe('Write on any topic', () => {
  const write = { operation: AclOperation.write, resourceType: AclResourceType.topic }
  const anyTopic = (...acls: readonly Partial<Acl>[]): boolean =>
    new AclRules(
      acls.map((given) => acl({ operation: AclOperation.write, ...given })),
      closed
    ).allowsOnAny(alice, write)

  test.each([
    ['one topic', true, [{}]],
    ['Read only', false, [{ operation: AclOperation.read }]],
    ['All', true, [{ operation: AclOperation.all }]],
    ['somebody else', false, [{ principal: 'User:bob' }]],
    ['the same topic denied', false, [{}, { permission: deny }]],
    ['a prefix of it denied', false, [{}, { permission: deny, resourceName: 'ord', patternType: prefixed }]],
    ['all denied', false, [{}, { permission: deny, resourceName: '*' }]],
    [
      'a longer prefix denied',
      true,
      [
        { resourceName: 'o', patternType: prefixed },
        { permission: deny, resourceName: 'ord', patternType: prefixed }
      ]
    ],
    ['another topic denied', true, [{ resourceName: '*' }, { permission: deny }]]
  ] as const)('%s: %s', (_, allowed, acls) => expect(anyTopic(...acls)).toBe(allowed))
})

test("an ACL grants Read on a job's state topic only to a user with Alter on the cluster", () => {
  const everything = acl({ resourceName: '*', operation: AclOperation.all })
  const cluster = { resourceType: AclResourceType.cluster, resourceName: 'kafka-cluster' }
  const alter = acl({ ...cluster, operation: AclOperation.alter })
  const state = '__job.totals.0123456789ab'
  expect(may([everything], AclOperation.read, state)).toBe(false)
  expect(may([alter], AclOperation.read, state)).toBe(false)
  expect(may([everything, alter], AclOperation.read, state)).toBe(true)
  expect(may([everything, alter], AclOperation.write, state)).toBe(false)
  expect(may([everything, alter], AclOperation.read, '__jobs')).toBe(false)
})
