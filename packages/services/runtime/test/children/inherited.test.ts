import { expect, test } from '@jest/globals'
import { inheritedFrom } from '../../src/children/inherited.ts'

test('a child inherits the trusted certificates, and no secrets', () => {
  const trust = { NODE_EXTRA_CA_CERTS: '/a.pem', NODE_USE_SYSTEM_CA: '1', SSL_CERT_DIR: '/b', SSL_CERT_FILE: '/c.pem' }
  const others = {
    AWS_SECRET_ACCESS_KEY: 'x',
    KAFKA_OPTS: 'x',
    NODE_OPTIONS: '-r x',
    NODE_TLS_REJECT_UNAUTHORIZED: '0'
  }
  expect(inheritedFrom({ ...trust, ...others }, []).env).toEqual(trust)
})

test('a child gets the certificates that `gregor dev` keeps from its brokers', () => {
  expect(inheritedFrom({ GREGOR_CHILD_CA_CERTS: '/a.pem' }, []).env).toEqual({ NODE_EXTRA_CA_CERTS: '/a.pem' })
})

test.each([
  ['', ['--inspect', '--use-system-ca'], ['--use-system-ca']],
  ['--max-old-space-size=4096  --use-openssl-ca -r ./agent.js', [], ['--use-openssl-ca']],
  ['"--use_system_ca" --use-bundled-ca=1', [], ['--use_system_ca', '--use-bundled-ca=1']],
  ['--title "a \\" --use-openssl-ca b" --use-system-cache', [], []],
  ['--use-system-ca', ['--no-use-system-ca'], ['--use-system-ca', '--no-use-system-ca']]
])('from NODE_OPTIONS=%j and the flags %j, a child gets %j', (options, execArgv, flags) => {
  expect(inheritedFrom({ NODE_OPTIONS: options }, execArgv).flags).toEqual(flags)
})
