import { expect, test } from '@jest/globals'
import { maskText } from '../../src/config/mask-text.ts'
import { maskConfig, restoreSecrets, withOwnSecrets } from '../../src/config/masks.ts'

const stored = {
  'connector.class': 'database-sink',
  'connection.url': 'jdbc:postgresql://db/shop?password=in-url',
  'connection.password': 'hunter2',
  topics: 'orders'
}
const { masked } = maskConfig(stored)

test.each([
  ['https://app:pw@host/hook?b=c', 'https://app:********@host/hook?b=********'],
  ['https://app:p@w@host/hook', 'https://app:********@host/hook'],
  ['https://app:p/w@host/hook', 'https://app:********@host/hook'],
  ['https://token@host/', 'https://********@host/'],
  ['https://host:8443/users/@me', 'https://host:8443/********/********'],
  ['https://host/a?api_key=k&page=2&sig=s', 'https://host/********?api_key=********&page=********&sig=********'],
  ['https://host/services/Tq1/abc/', 'https://host/services/********/********/'],
  ['HTTPS://host\\abc?def#ghi', 'HTTPS://host\\********?********#********'],
  ['https://host/api/${file:a/b:c}', 'https://host/api/${file:a/b:c}'],
  ['${env:GREGOR_SECRET_HOST}/abc?d=e', '${env:GREGOR_SECRET_HOST}/********?d=********'],
  ['${env:GREGOR_SECRET_URL}', '${env:GREGOR_SECRET_URL}'],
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

const hook = {
  'connector.class': 'webhook-sink',
  topics: 'payments',
  'webhook.url': 'https://host/payments/Zx81kQp0aLm3?k=q%2Fv8w',
  'webhook.authorization': 'Bearer t0k/en+"ü>?>?',
  'webhook.secret': 'whsec_c2lnbmluZy1rZXktb2YtMjQtYnl0ZXMh'
}
const token = 't0k/en+"ü>?>?'
const bytes = Buffer.from(token)

test.each([
  'Zx81kQp0aLm3',
  '/payments/Zx81kQp0aLm3?k=q%2Fv8w',
  'q/v8w',
  'c2lnbmluZy1rZXktb2YtMjQtYnl0ZXMh',
  token,
  encodeURIComponent(token).toLowerCase(),
  encodeURIComponent(encodeURIComponent(token)),
  new URLSearchParams({ a: `Bearer ${token}` }).toString().slice(2),
  String.raw`t0k\/en\u002B\"\u00fc\u003e?\u003e?`,
  't0k&#x2F;en&#43;&quot;ü&gt;?&gt;?',
  bytes.toString('hex'),
  bytes.toString('base64url')
])('masks the echo %s', (echo) => {
  const { secrets } = maskConfig(hook)
  expect(maskText(`50%25 of payments: "${echo}" &amp; more`, secrets)).toBe('50%25 of payments: "********" &amp; more')
})

test.each(['', 'a', 'ab'])('masks a secret inside Base64 data that begins with "%s"', (prefix) => {
  const echo = Buffer.from(`${prefix}${token}!!`).toString('base64')
  expect(maskText(echo, [token])).toMatch(/^[^*]{0,3}\*{8}[^*]{0,6}$/)
})

test('masks the password of a Basic login that a server has decoded', () => {
  const { secrets } = maskConfig({ ...hook, 'webhook.authorization': `Basic ${btoa('app:hunter2')}` })
  expect(maskText('wrong password hunter2 for app', secrets)).toBe('wrong password ******** for app')
})

test.each(['*******', '****x****', '*******x', 'x********', '*', '**a**b**c**'])(
  'refuses the edited mask %s',
  (edited) => {
    const { problems } = restoreSecrets({ ...masked, 'connection.password': edited }, stored)
    expect(problems).toEqual([{ key: 'connection.password', message: expect.stringContaining('or a part of it') }])
  }
)

test('refuses an edited mask inside a URL', () => {
  const url = masked['connection.url']!.slice(0, -1)
  const { problems } = restoreSecrets({ ...stored, 'connection.url': url }, stored)
  expect(problems.map(({ key }) => key)).toEqual(['connection.url'])
})

test('accepts a new password with a few asterisks, and the stored one with many', () => {
  const starry = { ...stored, 'connection.password': 'a***b' }
  expect(restoreSecrets({ ...stored, 'connection.password': '*a**b' }, stored).problems).toEqual([])
  expect(restoreSecrets(starry, starry).problems).toEqual([])
})

test('a copy keeps the secrets that this cluster has, unless the source has changed the address', () => {
  expect(withOwnSecrets({ ...masked, topics: 'bids' }, stored)).toEqual({ ...stored, topics: 'bids' })
  const referring = { ...stored, 'connection.password': '${env:GREGOR_SECRET_SHOP}' }
  expect(withOwnSecrets(masked, referring, { 'connection.password': masked['connection.password']! })).toEqual(
    referring
  )
  const moved = maskConfig({ ...stored, 'connection.url': 'jdbc:postgresql://other/shop' }).masked
  expect(withOwnSecrets(moved, stored)).toEqual(moved)
})
