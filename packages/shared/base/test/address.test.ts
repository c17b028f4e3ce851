import { expect, test } from '@jest/globals'
import { addressText, isAnyHost, plainAddress, remoteText, whereToListen } from '../src/index.ts'

test.each([
  ['broker.example', 'broker.example:9092'],
  ['10.0.0.1', '10.0.0.1:9092'],
  ['::1', '[::1]:9092'],
  ['', '*:9092']
])('formats %j as %s', (host, text) => {
  expect(addressText({ host, port: 9092 })).toBe(text)
})

test.each(['', '0.0.0.0', '::'])('a server on %j accepts connections over IPv4 and IPv6', (host) => {
  expect(isAnyHost(host)).toBe(true)
  expect(whereToListen({ host, port: 1 })).toEqual({ port: 1 })
})

test('a server bound to a specific address accepts connections on it', () => {
  expect(isAnyHost('::1')).toBe(false)
  expect(whereToListen({ host: '::1', port: 1 })).toEqual({ host: '::1', port: 1 })
})

test('an IPv4 client of a dual-stack socket is shown with its IPv4 address', () => {
  expect(['::ffff:10.0.0.1', '2001:db8::1'].map(plainAddress)).toEqual(['10.0.0.1', '2001:db8::1'])
  expect(remoteText({ remoteAddress: '::ffff:10.0.0.1', remotePort: 5 })).toBe('10.0.0.1:5')
})
