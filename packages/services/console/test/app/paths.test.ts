import { expect, test } from '@jest/globals'
import { matchPath, path, withQuery } from '../../src/app/paths.ts'

test.each(['billing', 'a/b?c#d', '100%', '%2F', '..', '<b>ü', ''])(
  'the name "%s" round-trips through a URL',
  (group) => {
    expect(matchPath('/groups/:group/members', path`/groups/${group}/members`)).toEqual({ group })
  }
)

test('matchPath accepts an unescaped percent sign and rejects a path that does not match', () => {
  expect(matchPath('/groups/:group', '/topics/a')).toBeUndefined()
  expect(matchPath('/groups/:group', '/groups/a/members')).toBeUndefined()
  expect(matchPath('/groups/:group', '/groups/5%')).toEqual({ group: '5%' })
})

test('a query string omits only undefined values', () => {
  expect(withQuery('records', { at: 0, key: '', text: 'a&b', to: undefined })).toBe('records?at=0&key=&text=a%26b')
  expect(withQuery('records', { to: undefined })).toBe('records')
})
