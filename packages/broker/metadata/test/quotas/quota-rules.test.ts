import { describe, expect, test } from '@jest/globals'
import { type EntityQuotas, QuotaRules } from '../../src/index.ts'

type Names = Readonly<Record<string, string | null>>

const quota = (names: Names, limit: number, key = 'producer_byte_rate'): EntityQuotas => ({
  entity: new Map(Object.entries(names)),
  limits: new Map([[key, limit]])
})

const clientDefault = quota({ 'client-id': null }, 2000)
const userDefault = quota({ user: null }, 1000)
const bothDefault = quota({ user: null, 'client-id': null }, 3000)
const named = [
  quota({ user: 'userA' }, 4000),
  quota({ user: 'userA', 'client-id': 'client1' }, 5000),
  quota({ user: 'userB' }, 6000),
  quota({ user: 'userB', 'client-id': 'client1' }, 7000),
  quota({ user: 'userB', 'client-id': null }, 8000),
  quota({ user: 'userC' }, 10_000),
  quota({ 'client-id': 'client1' }, 9000)
]

describe('quota resolution', () => {
  // These cases follow Apache Kafka's ClientQuotaManagerTest.
  test.each([
    ['a (user, client id) quota to a user quota', 'userA', 'client1', 5000],
    ['a user quota to the default quotas', 'userA', 'client2', 4000],
    ['a (user, client id) quota to a (user, default client id) quota', 'userB', 'client1', 7000],
    ['a (user, default client id) quota to a user quota', 'userB', 'client2', 8000],
    ['a user quota to a client id quota', 'userC', 'client1', 10_000],
    ['a (default user, default client id) quota to a client id quota', 'userD', 'client1', 3000]
  ])('prefers %s', (_, user, clientId, limit) => {
    const rules = new QuotaRules([clientDefault, userDefault, bothDefault, ...named], 'producer_byte_rate')
    expect(rules.find({ user, clientId })?.limit).toBe(limit)
  })

  test('falls back to the next matching quota when one is removed', () => {
    const limitAmong = (quotas: readonly EntityQuotas[], clientId: string) =>
      new QuotaRules(quotas, 'producer_byte_rate').find({ user: 'userD', clientId })?.limit
    expect(limitAmong([clientDefault, userDefault, ...named], 'client1')).toBe(1000)
    expect(limitAmong([clientDefault, ...named], 'client1')).toBe(9000)
    expect(limitAmong([clientDefault, ...named], 'client2')).toBe(2000)
    expect(limitAmong(named, 'client2')).toBeUndefined()
  })

  test('resolves each quota key separately', () => {
    const quotas = [
      quota({ user: 'userA', 'client-id': 'client1' }, 5, 'request_percentage'),
      quota({ 'client-id': null }, 7)
    ]
    const client = { user: 'userA', clientId: 'client1' }
    expect(new QuotaRules(quotas, 'producer_byte_rate').find(client)?.limit).toBe(7)
    expect(new QuotaRules(quotas, 'request_percentage').find(client)?.limit).toBe(5)
    expect(new QuotaRules(quotas, 'consumer_byte_rate').isEmpty).toBe(true)
  })

  test('finds an IP quota regardless of the address notation', () => {
    const quotas = [
      quota({ ip: '0:0:0:0:0:0:0:1' }, 3, 'connection_creation_rate'),
      quota({ ip: null }, 9, 'connection_creation_rate')
    ]
    const rules = new QuotaRules(quotas, 'connection_creation_rate')
    expect(rules.find({ user: '::1', clientId: '' })?.limit).toBe(3)
    expect(rules.find({ user: '10.0.0.1', clientId: '' })?.limit).toBe(9)
  })
})

describe('clients share a quota', () => {
  const rules = new QuotaRules([clientDefault, ...named], 'producer_byte_rate')
  const shared = (one: readonly [string, string], other: readonly [string, string]): boolean => {
    const [left, right] = [one, other].map(([user, clientId]) => rules.find({ user, clientId })!.sharedBy)
    return left === right
  }

  test.each([
    ['if they have the same user', ['userA', 'client2'], ['userA', 'client3'], true],
    ['unless one client has its own quota', ['userA', 'client1'], ['userA', 'client2'], false],
    ["unless it is the user's default for client ids", ['userB', 'client2'], ['userB', 'client3'], false],
    ['if they have the same client id, regardless of the user', ['userD', 'client1'], ['userE', 'client1'], true],
    ['unless it is the default for client ids', ['userD', 'client2'], ['userD', 'client3'], false]
  ] as const)('%s', (_, one, other, expected) => {
    expect(shared(one, other)).toBe(expected)
  })
})
