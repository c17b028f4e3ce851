import { expect, test } from '@jest/globals'
import { nodeConfigFrom } from '../../src/config/node-config.ts'

/** Configures a broker with two listeners, A and B, and returns the ones that are used for HTTP. */
function chosen(protocols: string, settings: Readonly<Record<string, string>> = {}): string {
  const all = {
    'process.roles': 'broker,controller',
    'node.id': '1',
    'controller.quorum.voters': '1@127.0.0.1:3',
    'controller.listener.names': 'C',
    listeners: 'A://:1,B://:2,C://:3',
    'listener.security.protocol.map': `${protocols},C:PLAINTEXT`,
    'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    ...settings
  }
  return nodeConfigFrom('test', Object.entries(all))
    .httpListeners.map(({ name }) => name)
    .join()
}

test.each([
  ['A:PLAINTEXT,B:PLAINTEXT', {}, 'A,B'],
  ['A:PLAINTEXT,B:SSL', {}, 'B'],
  ['A:SSL,B:SASL_PLAINTEXT', {}, 'B'],
  ['A:SSL,B:SASL_SSL', { 'ssl.client.auth': 'required' }, 'A,B'],
  ['A:PLAINTEXT,B:SASL_SSL', { 'http.listener.names': 'a' }, 'A']
])('given the listeners %s and the config %j, HTTP uses the settings of %s', (protocols, settings, names) => {
  expect(chosen(protocols, settings)).toBe(names)
})

test.each([
  [{ 'http.listener.names': 'C' }, 'the client listeners are A, B'],
  [{ 'rest.port': '0' }, 'must be a port'],
  [{ 'rest.port': '8082', 'http.enable': 'false' }, 'needs http.enable=true']
])('%j is rejected', (settings, message) => {
  expect(() => chosen('A:PLAINTEXT,B:PLAINTEXT', settings)).toThrow(message)
})
