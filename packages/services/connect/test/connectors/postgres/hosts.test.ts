import { expect, test } from '@jest/globals'
import { parseHosts } from '../../../src/connectors/postgres/hosts.ts'
import { postgresKeys } from '../../../src/connectors/postgres/keys.ts'
import { checkSettings } from '../../../src/connectors/postgres/settings.ts'
import { Config } from '../../../src/kit/index.ts'

test('reads names and addresses, with or without a port', () => {
  expect(parseHosts('one, two:6432,::1,[2001:db8::1]:7', 5432)).toEqual([
    { host: 'one', port: 5432 },
    { host: 'two', port: 6432 },
    { host: '::1', port: 5432 },
    { host: '2001:db8::1', port: 7 }
  ])
})

test.each([
  [{ 'database.hostname': 'one,' }, ['database.hostname']],
  [{ 'database.hostname': 'one:70000' }, ['database.hostname']],
  [{ 'database.hostname': '${env:GREGOR_SECRET_HOST}' }, []],
  [{ 'database.sslmode': 'verify-ca' }, ['database.sslrootcert']],
  [{ 'database.sslmode': 'verify-ca', 'database.sslrootcert': 'ca.pem' }, []],
  [{ 'heartbeat.action.query': 'SELECT' }, ['heartbeat.action.query']]
])('%j has problems in %j', (given, keys) => {
  const all = { 'database.hostname': 'db', 'topic.prefix': 'shop', ...given }
  const problems = checkSettings(new Config(new Map(Object.entries(all)), postgresKeys(false)))
  expect(problems.map(({ key }) => key)).toEqual(keys)
})
