import { expect, test } from '@jest/globals'
import { type Arrival, type KafkaListener, listenersFor } from '../../src/access/listeners.ts'

const plain: KafkaListener = { name: 'A', address: '', clientAuth: undefined, sasl: undefined }
const withLogin = { ...plain, sasl: { mechanisms: [], failureDelayMs: 0, frameBytesMax: 0 } }
const encrypted: KafkaListener = { ...withLogin, clientAuth: 'none' }
const certified: KafkaListener = { ...plain, clientAuth: 'required' }
const far: Arrival = { remoteAddress: '10.0.0.9', remotePort: 1, localAddress: '10.0.0.1', isAtClientPort: false }
const near = { ...far, remoteAddress: '127.0.0.1', localAddress: '127.0.0.1' }

test.each<[string, KafkaListener, Arrival]>([
  ['anybody on the same host', plain, near],
  ['anybody at a port for clients', plain, { ...far, isAtClientPort: true }],
  ['whoever can log in', withLogin, far],
  ['a login at the address of the listener', { ...withLogin, address: '10.0.0.1' }, far],
  ['a login in the clear that stays on the host', encrypted, near],
  ['a certificate', certified, { ...far, tls: { listener: 'A', user: 'alice' } }]
])('%s is admitted', (_, listener, arrival) => {
  expect(listenersFor(arrival, [listener], false)).toEqual([listener])
})

test.each<[string, KafkaListener, Arrival]>([
  ['anybody at a port that was opened for metrics', plain, far],
  ['another host where Kafka listens on loopback', { ...withLogin, address: '127.0.0.1' }, far],
  ['another network than that of Kafka', { ...plain, address: '10.1.0.1' }, { ...far, isAtClientPort: true }]
])('http.listener.names: %s is admitted only when the listener is named', (_, listener, arrival) => {
  expect(() => listenersFor(arrival, [listener], false)).toThrow('http.listener.names=A')
  expect(listenersFor(arrival, [listener], true)).toEqual([listener])
})

test.each<[string, KafkaListener, Arrival]>([
  ['a password in the clear where Kafka has TLS', encrypted, far],
  ['a client without a certificate, even on the same host,', certified, near],
  ['a certificate that another listener trusts', certified, { ...far, tls: { listener: 'B', user: 'alice' } }]
])('%s is never admitted', (_, listener, arrival) => {
  expect(() => listenersFor(arrival, [listener], true)).toThrow('https://')
})
