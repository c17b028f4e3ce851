import { expect, test } from '@jest/globals'
import { type BrokerConfigValues, defaultBrokerConfig } from '@gregor/config'
import { readNodeConfig } from '../../src/config/node-config.ts'

const node = `process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:19092
listeners=CLIENTS://127.0.0.1:9092,CONTROLLER://127.0.0.1:19092
listener.security.protocol.map=CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL
controller.listener.names=CONTROLLER
log.dirs=/data
`
const read = (...lines: readonly string[]) => readNodeConfig('f', node + lines.join('\n'))
const vault = ['config.providers=vault', 'config.providers.vault.class=com.example.Vault']

// 0.1.0 accepts all of these values.
test.each<[keyof BrokerConfigValues, string]>([
  ['replica.selector.class', 'com.example.Selector'],
  ['group.share.assignors', 'com.example.Assignor'],
  ['group.streams.assignors', 'com.example.Assignor'],
  ['log.cleaner.io.max.bytes.per.second', '-1'],
  ['leader.replication.throttled.rate', '-1'],
  ['compression.gzip.level', '0'],
  ['offsets.topic.replication.factor', '40000'],
  ['ssl.client.auth', 'false'],
  ['ssl.enabled.protocols', 'TLSv1.2,SSLv3'],
  ['connections.max.reauth.ms', '-1'],
  ['super.users', 'admin']
])('%s=%s causes a warning, and the default is used', (key, value) => {
  const { values, broker, warnings } = read(`${key}=${value}`)
  expect([values[key], broker.explicit.has(key)]).toEqual([defaultBrokerConfig[key], false])
  expect(warnings).toContainEqual(expect.stringContaining(`f:8: ${key}=${value}`))
})

test('per-address limits still apply if one entry in the list is a host name', () => {
  const key = 'max.connections.per.ip.overrides'
  const { values, warnings } = read(`${key}=hostName:100, 127.0.0.1:200,[::1]:5`)
  expect([values[key], warnings]).toEqual(['127.0.0.1:200,::1:5', [expect.stringContaining('host names')]])
})

test('an unknown config provider prevents startup only if a relevant setting uses it', () => {
  expect(read(...vault, 'ssl.key.password=${vault:a:b}', 'plugin.secret=${vault:a:b}').warnings).toContainEqual(
    expect.stringContaining('provider vault needs')
  )
  expect(() => read(...vault, 'broker.rack=${vault:a:b}')).toThrow('provider vault needs')
})

test.each([
  ['ssl.client.auth=true', 'listener.security.protocol.map=CLIENTS:SSL,CONTROLLER:PLAINTEXT'],
  ['ssl.client.auth=true', 'listener.security.protocol.map=CLIENTS:PLAINTEXT,CONTROLLER:SSL'],
  ['super.users=admin', 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'],
  ['compression.gzip.level=10', '']
])('%s prevents startup when combined with "%s"', (line, other) => {
  expect(() => read(line, other)).toThrow(`${line}: expected`)
})
