import { expect, test } from '@jest/globals'
import { ConfigResourceType } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import { incrementalAlterConfigs } from '../../src/core/admin/alter-configs.ts'
import { updateFeatures } from '../../src/core/admin/update-features.ts'
import { CoreHarness } from '../support/core-harness.ts'

const earlier = { features: 'gregor.version=1-3,share.version=0-2' }

function setAttempts(controller: CoreHarness, attempts: number) {
  const configs = [{ name: 'share.delivery.count.limit', value: String(attempts), configOperation: 0 }]
  const resources = [{ resourceType: ConfigResourceType.group, resourceName: 'mail', configs }]
  return controller.ask(incrementalAlterConfigs({ resources, validateOnly: false })).responses[0]!
}

test('rejects a delivery count limit that an older broker would clamp', () => {
  const controller = new CoreHarness()
  controller.register(2, earlier)
  expect(setAttempts(controller, 1)).toMatchObject({
    errorCode: ErrorCode.UNSUPPORTED_VERSION,
    errorMessage: expect.stringContaining('share.delivery.count.limit=1: Broker 2 runs a version that cannot')
  })
  expect(setAttempts(controller, 10).errorCode).toBe(ErrorCode.NONE)
})

test('an older broker cannot register until the delivery count limit is reverted and the feature level is lowered', () => {
  const controller = new CoreHarness()
  const featureUpdates = [
    { feature: 'gregor.share.version', maxVersionLevel: 0, allowDowngrade: false, upgradeType: 2 }
  ]
  const lower = () =>
    controller.ask((state) => updateFeatures(state, { featureUpdates, validateOnly: false, timeoutMs: 1000 }))
  expect(setAttempts(controller, 100).errorCode).toBe(ErrorCode.NONE)
  expect(controller.register(2, earlier).type).not.toBe('registered')
  expect(lower().errorMessage).toContain('Group mail has share.delivery.count.limit=100')
  setAttempts(controller, 5)
  expect(lower().errorCode).toBe(ErrorCode.NONE)
  expect(controller.register(2, earlier).type).toBe('registered')
})
