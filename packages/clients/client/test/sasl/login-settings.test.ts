import { expect, test } from '@jest/globals'
import { saslLogin } from '../../src/sasl/login-settings.ts'

const scram = 'org.apache.kafka.common.security.scram.ScramLoginModule'
const login = (settings: Readonly<Record<string, string>>) => saslLogin(new Map(Object.entries(settings)))

test('reads the credentials from Kafka client properties', () => {
  const sasl = {
    'sasl.mechanism': 'SCRAM-SHA-512',
    'sasl.jaas.config': `${scram} required username="a" password="b c";`
  }
  expect(login(sasl)).toEqual({
    mechanism: 'SCRAM-SHA-512',
    user: 'a',
    password: 'b c'
  })
})

test.each([
  [{}, 'sasl.mechanism is missing'],
  [{ 'sasl.mechanism': 'PLAIN' }, 'sasl.jaas.config is missing'],
  [{ 'sasl.mechanism': 'PLAIN', 'sasl.jaas.config': 'user:secret' }, 'sasl.jaas.config needs the word "required"'],
  [
    { 'sasl.mechanism': 'PLAIN', 'sasl.jaas.config': `${scram} required username="a";` },
    'username="…" and password="…"'
  ]
])('rejects %j', (settings, says) => {
  expect(() => login(settings)).toThrow(says)
})
