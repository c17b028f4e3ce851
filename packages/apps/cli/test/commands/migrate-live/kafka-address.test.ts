import { expect, test } from '@jest/globals'
import { clientAddress } from '../../../src/commands/migrate-live/kafka-address.ts'

test.each([
  ['', 'localhost:9092'],
  ['listeners=C://:1,P://0.0.0.0:2\ncontroller.listener.names=C', 'localhost:2'],
  ['listeners=P://:2\nadvertised.listeners=P://[::1]:3', '[::1]:3'],
  ['listeners=IN://a:1, OUT://b:2\ninter.broker.listener.name=IN', 'b:2'],
  ['listeners=IN://a:1\ninter.broker.listener.name=IN', 'a:1']
])('given %j, finds the client address %s', (text, address) => {
  expect(clientAddress('f', text)).toBe(address)
})

test('finds no client address in the properties of a controller', () => {
  expect(() => clientAddress('f', 'listeners=C://:1\ncontroller.listener.names=C')).toThrow('--from HOST:PORT')
})
