import { expect, test } from '@jest/globals'
import { aclsFor, type GrantForm, needs } from '../../../src/areas/access/purposes.ts'
import { aclCommands, rulesOf, ruleText } from '../../../src/areas/access/rules.ts'

const form = (names: GrantForm['names']): GrantForm => ({ who: 'alice', names, host: '', deny: false })

test('a trailing * turns a name into a prefix, and a lone * matches everything', () => {
  const acls = aclsFor(needs.reads, form({ topic: 'shop.*', group: '*' }))
  expect(rulesOf(acls).map(ruleText)).toEqual([
    'Allow User:alice: Read on all groups',
    'Allow User:alice: Read on topics that begin with shop.'
  ])
  expect(aclCommands('add', acls)).toEqual([
    "gregor acls add User:alice Read --group '*'",
    'gregor acls add User:alice Read --topic shop. --prefix'
  ])
})

test('no ACL is created until all required names have been entered', () => {
  expect(aclsFor(needs.transactional, form({ topic: 'orders' }))).toEqual([])
  expect(aclsFor(needs.transactional, form({ topic: 'orders', transactionalId: 'pay' }))).toHaveLength(2)
})

test('a name is ignored if the selected use case does not need it', () => {
  expect(aclsFor(needs.writes, form({ topic: 'orders', group: 'billing' }))).toMatchObject([
    { operation: 'Write', name: 'orders' }
  ])
})
