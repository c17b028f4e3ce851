import { expect, test } from '@jest/globals'
import { addressText } from '@gregor/base'
import { parseBootstrap } from '../src/address.ts'

test('parses several addresses, including IPv6 with or without brackets', () => {
  const addresses = parseBootstrap('a.example:9092, [::1]:9093, ::1:9094')
  expect(addresses).toEqual([
    { host: 'a.example', port: 9092 },
    { host: '::1', port: 9093 },
    { host: '::1', port: 9094 }
  ])
  expect(addresses.map(addressText)).toEqual(['a.example:9092', '[::1]:9093', '[::1]:9094'])
})

test.each(['', 'host', 'host:', 'host:0', 'host:65536', 'host:9092,', ':9092', 'a b:1', 'a:b:1'])(
  'rejects %j and shows the expected format',
  (text) => {
    expect(() => parseBootstrap(text)).toThrow(/expected host:port\[,host:port\.\.\], as in 127\.0\.0\.1:9092/)
  }
)
