import { expect, test } from '@jest/globals'
import { parseBrokerConfig } from '@gregor/config'
import { listenerTlsValues, rejectUnsupportedClasses, securityWarnings } from '../../src/config/listener-security.ts'

const config = (settings: Readonly<Record<string, string>>) =>
  parseBrokerConfig(new Map(Object.entries(settings))).config

test('ssl.client.auth: on a SASL listener, only the listener-prefixed key applies', () => {
  const settings = { 'ssl.client.auth': 'required' }
  const own = { ...settings, 'listener.name.outside.ssl.client.auth': 'requested' }
  const clientAuth = (given: Readonly<Record<string, string>>, securityProtocol: 'SSL' | 'SASL_SSL' | 'PLAINTEXT') =>
    listenerTlsValues(config(given), { name: 'OUTSIDE', securityProtocol })?.['ssl.client.auth']
  expect([clientAuth(settings, 'SSL'), clientAuth(own, 'SSL')]).toEqual(['required', 'requested'])
  expect([clientAuth(settings, 'SASL_SSL'), clientAuth(own, 'SASL_SSL')]).toEqual(['none', 'requested'])
  expect(clientAuth(own, 'PLAINTEXT')).toBeUndefined()
  const clientListeners = [{ name: 'OUTSIDE', securityProtocol: 'SASL_SSL' }] as const
  expect(securityWarnings(config(settings), clientListeners)).toContainEqual(
    expect.stringContaining('set listener.name.outside.ssl.client.auth')
  )
})

test('a secured listener does not start if it requires an unsupported class', () => {
  const given = config({
    'ssl.engine.factory.class': 'com.example.Engine',
    'listener.name.outside.principal.builder.class': 'com.example.Builder'
  })
  const refused = (securityProtocol: 'SSL' | 'PLAINTEXT'): string[] => {
    const keys: string[] = []
    const listeners = [{ name: 'OUTSIDE', securityProtocol }]
    rejectUnsupportedClasses(given, listeners, (key) => keys.push(key))
    return keys.toSorted()
  }
  expect(refused('SSL')).toEqual(['listener.name.outside.principal.builder.class', 'ssl.engine.factory.class'])
  expect(refused('PLAINTEXT')).toEqual([])
})
