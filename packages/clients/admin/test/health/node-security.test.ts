import { expect, test } from '@jest/globals'
import { hasOpenNodePort } from '../../src/health/node-security.ts'

test.each([
  ['PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT', '', false],
  ['PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT', '', true],
  ['PLAINTEXT:PLAINTEXT', 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', true],
  ['PLAINTEXT:SSL,CONTROLLER:SSL', 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', false]
])('with the protocols %s and the authorizer "%s", hasOpenNodePort returns %s', (map, name, isOpen) => {
  const configs = new Map([
    ['authorizer.class.name', name],
    ['controller.listener.names', 'CONTROLLER'],
    ['listener.security.protocol.map', map],
    ['listeners', 'PLAINTEXT://h:1,CONTROLLER://h:2']
  ])
  expect(hasOpenNodePort(configs)).toBe(isOpen)
})
