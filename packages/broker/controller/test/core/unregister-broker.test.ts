import { BrokerId } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import { ConfigResourceType } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import { incrementalAlterConfigs } from '../../src/core/admin/alter-configs.ts'
import { unregisterBroker } from '../../src/core/admin/unregister-broker.ts'
import { isDraining } from '../../src/core/draining.ts'
import { CoreHarness } from '../support/core-harness.ts'

const unregister = (controller: CoreHarness, brokerId: number) =>
  controller.ask((state) => unregisterBroker(state, { brokerId }))

function cluster(replicas: number[][]): CoreHarness {
  const controller = new CoreHarness()
  controller.up(1, 2, 3)
  controller.createTopic('t', replicas, { 'min.insync.replicas': '2' })
  return controller
}

describe('UnregisterBroker', () => {
  test('removes a broker that is down and has no replicas', () => {
    const controller = cluster([[1, 2]])
    expect(unregister(controller, 3).errorMessage).toMatch(/is running.* Stop it first/)
    controller.fence(3)
    expect(unregister(controller, 3)).toEqual({ errorCode: ErrorCode.NONE, errorMessage: null })
    expect([...controller.image.brokers.keys()]).toEqual([1, 2])
    expect(unregister(controller, 3)).toEqual({
      errorCode: ErrorCode.BROKER_ID_NOT_REGISTERED,
      errorMessage: 'Broker ID 3 is not currently registered'
    })
  })

  test('gregor.drain: unregistering a broker clears this config, so that a new broker with the same id can get replicas', () => {
    const controller = cluster([[1, 2]])
    const drained = { resourceType: ConfigResourceType.broker, resourceName: '3' }
    const configs = [{ name: 'gregor.drain', configOperation: 0, value: 'true' }]
    controller.ask(incrementalAlterConfigs({ resources: [{ ...drained, configs }], validateOnly: false }))
    expect(isDraining(controller.image, BrokerId(3))).toBe(true)
    controller.fence(3)
    expect(unregister(controller, 3).errorCode).toBe(ErrorCode.NONE)
    expect(isDraining(controller.image, BrokerId(3))).toBe(false)
  })

  test('refuses to remove a broker that still has replicas, and explains how to move them', () => {
    const controller = cluster([
      [1, 2],
      [2, 3],
      [3, 1]
    ])
    controller.fence(3)
    expect(unregister(controller, 3)).toEqual({
      errorCode: ErrorCode.INVALID_REQUEST,
      errorMessage:
        'Broker 3 still has 2 replicas (for example, t-1). Move them to other brokers first: gregor brokers drain 3'
    })
    expect(controller.image.brokers.has(BrokerId(3))).toBe(true)
  })
})
