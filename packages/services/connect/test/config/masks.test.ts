import { expect, test } from '@jest/globals'
import { maskConfig, maskText, restoreSecrets } from '../../src/config/masks.ts'

const stored = {
  'connector.class': 'database-sink',
  'connection.url': 'jdbc:postgresql://db/shop?password=in-url',
  'connection.password': 'hunter2',
  topics: 'orders'
}
const { masked } = maskConfig(stored)

test.each([
  ['https://app:pw@host/a?b=c', 'https://app:********@host/a?b=c'],
  ['https://app:p@w@host/a', 'https://app:********@host/a'],
  ['https://app:p/w@host/a', 'https://app:********@host/a'],
  ['https://token@host/', 'https://********@host/'],
  ['https://host:8443/users/@me', 'https://host:8443/users/@me'],
  ['https://host/a?api_key=k&page=2&sig=s', 'https://host/a?api_key=********&page=2&sig=********'],
  ['jdbc:mysql://h/db?user=a@b&password=p;w', 'jdbc:mysql://h/db?user=a@b&password=********'],
  ['jdbc:postgresql:shop?password=pw', 'jdbc:postgresql:shop?password=********'],
  [
    'https://app:${file:a:b}@host/?key=${env:GREGOR_SECRET_A}',
    'https://app:${file:a:b}@host/?key=${env:GREGOR_SECRET_A}'
  ]
])('shows the URL %s as %s', (url, shown) => {
  expect(maskConfig({ ...stored, 'connection.url': url }).masked['connection.url']).toBe(shown)
})

test('shows a password only if it consists entirely of secret references', () => {
  const shown = ['${file:db:password}', 'a${file:db:password}'].map(
    (password) => maskConfig({ ...stored, 'connection.password': password }).masked['connection.password']
  )
  expect(shown).toEqual(['${file:db:password}', '********'])
})

test('masks a secret in a message even if it is escaped, but does not mask a short secret inside a word', () => {
  expect(maskText('a"b c/d, a%22b%20c%2Fd and a\\"b c/d', ['a"b c/d'])).toBe('********, ******** and ********')
  expect(maskText('password "or" for orders', ['or', ''])).toBe('password "********" for orders')
})

test('the stored secrets are kept if a client changes other keys and sends the masked values back', () => {
  expect(JSON.stringify(masked)).not.toMatch(/hunter2|in-url/)
  expect(restoreSecrets({ ...masked, topics: 'b' }, stored)).toEqual({
    config: { ...stored, topics: 'b' },
    problems: []
  })
})

test.each<Record<string, string>>([
  { 'connection.url': 'jdbc:postgresql://other/shop' },
  { 'connection.url': 'jdbc:postgresql://other/shop?password=********' },
  { 'connector.class': 'io.confluent.connect.jdbc.JdbcSinkConnector' },
  { 'connection.user': '********' }
])('does not restore masked secrets after the config change %j', (change) => {
  const { config, problems } = restoreSecrets({ ...masked, ...change }, stored)
  expect(problems).not.toEqual([])
  expect(JSON.stringify([config, problems])).not.toMatch(/hunter2|in-url/)
})

test('rejects a masked secret in the config of a new connector', () => {
  expect(restoreSecrets(masked).problems.map(({ key }) => key)).toEqual(['connection.url', 'connection.password'])
})
