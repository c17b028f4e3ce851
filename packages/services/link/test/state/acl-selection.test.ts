import { expect, test } from '@jest/globals'
import { type Acl, AclOperation, AclPatternType, AclPermission, AclResourceType, fenceAcl } from '@gregor/metadata'
import { type LocalState, selectAcls } from '../../src/state/acl-selection.ts'
import { linkWith } from '../support/state.ts'

const allow = (resourceName: string, fields: Partial<Acl> = {}): Acl => ({
  resourceType: AclResourceType.topic,
  resourceName,
  patternType: AclPatternType.literal,
  principal: 'User:alice',
  host: '*',
  operation: AclOperation.read,
  permission: AclPermission.allow,
  ...fields
})
const deny = (name: string, fields: Partial<Acl> = {}): Acl =>
  allow(name, { ...fields, permission: AclPermission.deny })
const here = (topics: Record<string, 'mirror' | 'writable' | 'other'> = {}, owned: Acl[] = []): LocalState => ({
  topics: new Map(Object.entries(topics)),
  owned
})
const prefixed = { patternType: AclPatternType.prefixed }
const group = { resourceType: AclResourceType.group }

test('leaves out the fence of a promotion, and the Allow ACLs for resources that the link does not copy', () => {
  const link = linkWith({ topics: ['shop.*'], groups: ['shop'], fencedTopics: ['shop.orders'] })
  const copied = [
    allow('shop.orders'),
    allow('*'),
    allow('s', prefixed),
    allow('shop', group),
    deny('other'),
    fenceAcl('shop.frozen')
  ]
  const omitted = [allow('other'), allow('shop.local'), allow('other', group), fenceAcl('shop.orders')]
  expect(selectAcls(link, [...copied, ...omitted], here({ 'shop.local': 'other' }))).toEqual({
    acls: copied,
    problems: []
  })
})

test.each([
  ['an unknown operation', { operation: 99 }, ['User:bob']],
  ['a host name', { host: 'example.test' }, ['User:bob']],
  ['a principal that is not a user', { principal: 'Group:interns' }, []]
])('a Deny with %s is reported, and the Allow ACLs that it may restrict are left out', (_, fields, spared) => {
  const overlapping = [allow('pay.eu'), allow('p', prefixed), allow('*', { principal: 'User:*' })]
  const unrelated = [allow('orders'), allow('pay.eu', group)]
  const all = [
    deny('pay', { ...prefixed, ...fields }),
    ...overlapping,
    ...unrelated,
    allow('pay.eu', { principal: 'User:bob' })
  ]
  const { acls, problems } = selectAcls(linkWith(), all, here())
  expect(acls).toEqual([...unrelated, ...spared.map((principal) => allow('pay.eu', { principal }))])
  expect(problems).toMatchObject([
    { code: 'acl-not-copied', message: expect.stringContaining('Allow for User:alice on pay.eu') }
  ])
})

test('the ACLs that name a writable topic are neither added nor removed', () => {
  const state = here({ moved: 'writable', orders: 'mirror' }, [deny('moved'), deny('orders')])
  const atSource = [allow('moved'), fenceAcl('moved'), allow('orders')]
  expect(selectAcls(linkWith(), atSource, state).acls).toEqual([allow('orders'), deny('moved')])
})

test('an Allow ACL for many topics is narrowed if it would grant access to local topics that the link does not copy', () => {
  const link = linkWith({ topics: ['shop.*', 'sales', 'moved'] })
  const mirrors = { 'shop.a': 'mirror', sales: 'mirror', moved: 'writable', __consumer_offsets: 'other' } as const
  const harmless = [deny('*'), allow('shop', prefixed), allow('*', group)]
  const all = [allow('*'), allow('sal', prefixed), allow('salar', prefixed), ...harmless]
  expect(selectAcls(link, all, here({ ...mirrors, 'sales.diverged': 'other' })).acls).toEqual(all)
  const shared = here({ ...mirrors, salaries: 'other' })
  expect(selectAcls(linkWith(), all, shared).acls).toEqual(all)
  const narrowed = [allow('shop.', prefixed), allow('sales'), allow('moved'), allow('sales')]
  expect(selectAcls(link, all, shared).acls).toEqual([...narrowed, ...harmless])
})
