import { describe, expect, test } from '@jest/globals'
import { allowedAddress } from '../../src/safety/addresses.ts'
import type { SafetySettings } from '../../src/safety/settings.ts'

const names: Readonly<Record<string, readonly string[]>> = {
  'db.example.com': ['2001:db8::5', '192.0.2.5'],
  'broker-2': ['192.0.2.2'],
  localhost: ['::1', '127.0.0.1'],
  'sneaky.example.com': ['169.254.169.254'],
  'inward.example.com': ['127.0.0.1'],
  'mixed.example.com': ['127.0.0.1', '192.0.2.9'],
  'fe80::1%eth0': ['fe80::1%eth0'],
  // The system's resolver accepts these notations.
  '2130706433': ['127.0.0.1'],
  '0x7f.1': ['127.0.0.1'],
  '0177.0.0.1': ['127.0.0.1']
}

function check(
  host: string,
  settings: Partial<SafetySettings> = {},
  port = 5432,
  lookups: string[] = []
): Promise<string> {
  const defaults = {
    allowedHosts: [],
    isLoopbackOnly: false,
    clusterAddresses: [],
    fileRoots: [],
    closedDirectories: []
  }
  const resolve = async (name: string) => {
    lookups.push(name)
    return names[name] ?? Promise.reject(new Error('unknown name'))
  }
  return allowedAddress({ host, port }, { ...defaults, ...settings }, { resolve, localAddresses: () => ['192.0.2.1'] })
}

describe('allowedAddress', () => {
  test('resolves a name once, and returns an address that it has checked', async () => {
    const lookups: string[] = []
    expect(await check('DB.example.com.', {}, 5432, lookups)).toBe('192.0.2.5')
    expect(lookups).toEqual(['db.example.com'])
    expect(await check('mixed.example.com')).toBe('192.0.2.9')
    expect(await check('[2001:DB8:0::1]')).toBe('2001:db8::1')
  })

  const loopback = [
    '127.0.0.1',
    '127.9.9.9',
    '0.0.0.0',
    '::',
    '[::1]',
    '0:0:0:0:0:0:0:1',
    '::ffff:127.0.0.1',
    '::ffff:7f00:1',
    '::127.0.0.1',
    '64:ff9b::7f00:1',
    '2130706433',
    '0x7f.1',
    '0177.0.0.1',
    'localhost',
    'inward.example.com'
  ]
  test.each(loopback)('allows %s only if all broker listeners are bound to loopback addresses', async (host) => {
    await expect(check(host)).rejects.toThrow('is a loopback address')
    await expect(check(host, { isLoopbackOnly: true })).resolves.toBeDefined()
  })

  const linkLocal = [
    '169.254.169.254',
    '::ffff:169.254.169.254',
    '64:ff9b::a9fe:a9fe',
    'fe80::1%eth0',
    'fd00:ec2::254',
    '100.100.100.200',
    'sneaky.example.com'
  ]
  test.each(linkLocal)('rejects %s even if a wide network or its name is listed', async (host) => {
    for (const allowedHosts of [[], ['0.0.0.0/0', '::/0', '*.example.com', 'sneaky.example.com']])
      await expect(check(host, { allowedHosts, isLoopbackOnly: true })).rejects.toThrow('link-local or cloud metadata')
  })

  test('allows only the listed names and networks', async () => {
    const settings = { allowedHosts: ['10.0.0.0/8', '*.example.com', 'broker-2', '198.51.100.7'], isLoopbackOnly: true }
    for (const host of ['10.1.2.3', '::ffff:10.1.2.3', 'db.example.com', 'broker-2', '198.51.100.7'])
      await expect(check(host, settings)).resolves.toBeDefined()
    for (const host of ['11.0.0.1', '192.0.2.5', 'localhost'])
      await expect(check(host, settings)).rejects.toThrow('is not in connect.allowed.hosts')
  })

  test('allows a loopback or link-local address that is listed explicitly', async () => {
    expect(await check('localhost', { allowedHosts: ['localhost'] })).toBe('127.0.0.1')
    expect(await check('127.0.0.1', { allowedHosts: ['*', '127.0.0.0/8'] })).toBe('127.0.0.1')
    expect(await check('169.254.0.7', { allowedHosts: ['169.254.0.7'] })).toBe('169.254.0.7')
    await expect(check('inward.example.com', { allowedHosts: ['*.example.com'] })).rejects.toThrow('loopback')
  })

  test("rejects the cluster's own ports on every address of the cluster's machines", async () => {
    const clusterAddresses = ['', 'broker-2', 'gone'].map((host) => ({ host, port: 9092 }))
    const settings = { clusterAddresses, isLoopbackOnly: true }
    for (const host of ['localhost', '127.0.0.2', '192.0.2.1', '::ffff:192.0.2.2', 'broker-2']) {
      await expect(check(host, settings, 9092)).rejects.toThrow('is a port of this cluster')
      await expect(check(host, settings, 5432)).resolves.toBeDefined()
    }
    expect(await check('db.example.com', settings, 9092)).toBe('192.0.2.5')
  })
})
