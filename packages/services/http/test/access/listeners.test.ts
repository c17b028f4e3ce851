import { expect, test } from '@jest/globals'
import { type Arrival, type KafkaListener, listenersFor } from '../../src/access/listeners.ts'

const plain: KafkaListener = { name: 'A', address: '', clientAuth: undefined, sasl: undefined }
const withLogin = { ...plain, sasl: { mechanisms: [], failureDelayMs: 0, frameBytesMax: 0 } }
const encrypted: KafkaListener = { ...withLogin, clientAuth: 'none' }
const certified: KafkaListener = { ...plain, clientAuth: 'required' }
const far: Arrival = { remoteAddress: '10.0.0.9', remotePort: 1, localAddress: '10.0.0.1', isAtClientPort: false }
const near = { ...far, remoteAddress: '127.0.0.1', localAddress: '127.0.0.1' }

test.each<[string, KafkaListener, Arrival]>([
  ['any client on the same host', plain, near],
  ['any client on a client port', plain, { ...far, isAtClientPort: true }],
  ['a client that can log in', withLogin, far],
  ['a login at the address of the listener', { ...withLogin, address: '10.0.0.1' }, far],
  ['a plaintext login from the same host', encrypted, near],
  ['a certificate', certified, { ...far, tls: { listener: 'A', user: 'alice' } }]
])('%s is admitted', (_, listener, arrival) => {
  expect(listenersFor(arrival, [listener], false)).toEqual([listener])
})

test.each<[string, KafkaListener, Arrival]>([
  ['any client on a port that was opened for metrics', plain, far],
  ['a client on another host, when Kafka listens on loopback,', { ...withLogin, address: '127.0.0.1' }, far],
  ["a client on a different network than Kafka's", { ...plain, address: '10.1.0.1' }, { ...far, isAtClientPort: true }]
])('http.listener.names: %s is admitted only if the listener is listed', (_, listener, arrival) => {
  expect(() => listenersFor(arrival, [listener], false)).toThrow('http.listener.names=A')
  expect(listenersFor(arrival, [listener], true)).toEqual([listener])
})

test.each<[string, KafkaListener, Arrival]>([
  ['a plaintext password, when Kafka uses TLS,', encrypted, far],
  ['a client without a certificate, even on the same host,', certified, near],
  ['a certificate that only another listener trusts', certified, { ...far, tls: { listener: 'B', user: 'alice' } }]
])('%s is never admitted', (_, listener, arrival) => {
  expect(() => listenersFor(arrival, [listener], true)).toThrow('https://')
})
