import { describe, expect, test } from '@jest/globals'
import { BrokerId } from '@gregor/base'
import { ConfigResourceType, parseBrokerConfig } from '@gregor/config'
import { liveListenerSettings } from '../../src/configs/live-settings.ts'
import { ConnectionQuota, type ConnectionLimits } from '../../src/network/connection-quota.ts'
import { ListenerQuota } from '../../src/network/listener-quota.ts'
import { FakeCluster } from '../support/fake-cluster.ts'

const unlimited: ConnectionLimits = {
  'max.connections': 1000,
  'max.connections.per.ip': 1000,
  'max.connections.per.ip.overrides': '',
  'max.connection.creation.rate': 1000
}

describe('the connection quota', () => {
  test('a per-address override takes precedence over the general per-address limit', () => {
    const limits = {
      ...unlimited,
      'max.connections.per.ip': 1,
      'max.connections.per.ip.overrides': '10.0.0.7:2, ::1:0, [2001:db8::1]:0'
    }
    const quota = new ConnectionQuota(() => limits)
    const admit = (address: string): unknown => quota.admit(address, 0)
    expect([admit('10.0.0.8'), admit('10.0.0.8')]).toEqual([{ delayMs: 0 }, { refusedBy: 'max.connections.per.ip' }])
    expect([admit('10.0.0.7'), admit('10.0.0.7')]).toEqual([{ delayMs: 0 }, { delayMs: 0 }])
    expect(admit('10.0.0.7')).toEqual({ refusedBy: 'max.connections.per.ip.overrides' })
    expect(admit('::1')).toEqual({ refusedBy: 'max.connections.per.ip.overrides' })
    expect(admit('2001:db8::1')).toEqual({ refusedBy: 'max.connections.per.ip.overrides' })
    quota.release('10.0.0.8')
    expect(admit('10.0.0.8')).toEqual({ delayMs: 0 })
  })

  test('admits connections only while the process has file descriptors for them', () => {
    const quota = new ConnectionQuota(() => unlimited, 2)
    const admit = (): unknown => quota.admit('10.0.0.7', 0)
    expect([admit(), admit(), admit()]).toEqual([{ delayMs: 0 }, { delayMs: 0 }, { refusedBy: 'open files' }])
    expect(quota.isOutOfDescriptors).toBe(true)
    quota.release('10.0.0.7')
    expect(quota.isOutOfDescriptors).toBe(false)
    expect(admit()).toEqual({ delayMs: 0 })
  })

  test("allows a burst of one second's worth of connections, then enforces the rate", () => {
    const quota = new ConnectionQuota(() => ({ ...unlimited, 'max.connection.creation.rate': 10 }))
    const delays = Array.from({ length: 13 }, () => quota.admit('a', 5000)).map((it) =>
      'delayMs' in it ? it.delayMs : it
    )
    expect(delays).toEqual([...Array.from({ length: 10 }, () => 0), 100, 200, 300])
    expect(quota.admit('a', 7000)).toEqual({ delayMs: 0 })
  })

  describe('per listener', () => {
    const ownMax = 'listener.name.external.max.connections'
    const start = (file: Readonly<Record<string, string>>, all: Partial<ConnectionLimits> = {}) => {
      const metadata = new FakeCluster()
      const { config } = parseBrokerConfig(new Map(Object.entries(file)))
      const quota = new ConnectionQuota(() => ({ ...unlimited, ...all }))
      const of = (name: string, isExempt = false) =>
        new ListenerQuota(quota, liveListenerSettings({ nodeId: BrokerId(1), config, metadata }, name), isExempt)
      const set = (key: string, value: string) =>
        metadata.replay([{ type: 'config', resourceType: ConfigResourceType.broker, resourceName: '1', key, value }])
      return { of, set }
    }
    const admitted = (listener: ListenerQuota, nowMs = 0): unknown => listener.admit('10.0.0.7', nowMs)

    test("the listener's maximum applies in addition to the broker's, and can change at runtime", () => {
      const { of, set } = start({ [ownMax]: '1' }, { 'max.connections': 3 })
      const [external, internal] = [of('EXTERNAL'), of('INTERNAL')]
      const full = { refusedBy: 'max.connections of this listener' }
      expect([admitted(external), admitted(external)]).toEqual([{ delayMs: 0 }, full])
      expect(admitted(internal)).toEqual({ delayMs: 0 })
      set(ownMax, '9')
      expect(admitted(external)).toEqual({ delayMs: 0 })
      expect([admitted(external), admitted(internal)]).toEqual([
        { refusedBy: 'max.connections' },
        { refusedBy: 'max.connections' }
      ])
      internal.release('10.0.0.7')
      expect(admitted(external)).toEqual({ delayMs: 0 })
    })

    test("a listener's own limits apply even if the listener is exempt from the broker-wide limits", () => {
      const { of } = start({ [ownMax]: '2' }, { 'max.connections': 0 })
      const external = of('EXTERNAL', true)
      const responses = [admitted(external), admitted(external), admitted(external)]
      expect(responses).toEqual([{ delayMs: 0 }, { delayMs: 0 }, { refusedBy: 'max.connections of this listener' }])
    })

    test("new connections are limited to the listener's rate", () => {
      const { of } = start({ 'listener.name.external.max.connection.creation.rate': '2' })
      const external = of('EXTERNAL')
      const responses = Array.from({ length: 4 }, () => admitted(external, 5000))
      expect(responses).toEqual([{ delayMs: 0 }, { delayMs: 0 }, { delayMs: 500 }, { delayMs: 1000 }])
      expect(admitted(of('INTERNAL'), 5000)).toEqual({ delayMs: 0 })
    })
  })
})
