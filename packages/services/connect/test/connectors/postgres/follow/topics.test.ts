import { expect, test } from '@jest/globals'
import { Topics } from '../../../../src/connectors/postgres/follow/topics.ts'

function topicsOf(names: string[], topics = new Topics('shop')): string[] {
  const tables = names.map((name, oid) => ({ oid, schema: 's', name }))
  topics.assign(tables, () => true)
  return tables.map((table) => topics.of(table).replace(/_[\da-f]{8}$/, '#'))
}

test.each([
  [
    ['orders', 'größe'],
    ['shop.s.orders', 'shop.s.gr__e']
  ],
  [
    ['订单', '客户'],
    ['shop.s.__', 'shop.s.__#']
  ],
  [
    ['a.b', 'a_b'],
    ['shop.s.a.b#', 'shop.s.a_b']
  ],
  [
    ['users', 'Users'],
    ['shop.s.users', 'shop.s.Users#']
  ]
])('the tables %j get the topics %j', (names, topics) => expect(topicsOf(names)).toEqual(topics))

test('a recorded topic stays with its table', () => {
  const topics = new Topics('shop', [{ schema: 's', name: 'a b', topic: 'shop.s.a_b' }])
  expect(topicsOf(['a_b', 'a b'], topics)).toEqual(['shop.s.a_b#', 'shop.s.a_b'])
})

test('topics that were written but not recorded stay, unless they were shared', () => {
  const topics = topicsOf(['users', 'Users', 'ä', 'ö'], new Topics('shop', [], true))
  expect(topics).toEqual(['shop.s.users', 'shop.s.Users', 'shop.s._', 'shop.s._#'])
})

test('names that are too long are cut and stay distinct', () => {
  const topics = new Topics('p'.repeat(240))
  const [first, second] = ['long_name_1', 'long_name_2'].map((name) => topics.of({ schema: 's', name }))
  expect([first!.length, second!.length, first === second]).toEqual([249, 249, false])
})
