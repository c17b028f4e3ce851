import { BrokerId } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import { features, finalizedLevel, type Reassignment } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { updateFeatures } from '../../src/core/admin/update-features.ts'
import { CoreHarness } from '../support/core-harness.ts'

const upgrade = 1
const downgrade = 2

function update(controller: CoreHarness, ...updates: readonly [feature: string, level: number, upgradeType: number][]) {
  return (validateOnly = false) => {
    const featureUpdates = updates.map(([feature, maxVersionLevel, upgradeType]) => ({
      feature,
      maxVersionLevel,
      upgradeType,
      allowDowngrade: false
    }))
    return controller.ask((state) => updateFeatures(state, { featureUpdates, validateOnly, timeoutMs: 1000 }))
  }
}

const levels = ({ image }: CoreHarness) =>
  Object.fromEntries(features.map((feature) => [feature.name, finalizedLevel(image, feature)]))

describe('UpdateFeatures', () => {
  test('lowers and raises transaction.version, unless the request is validate-only', () => {
    const controller = new CoreHarness()
    const highest = levels(controller)
    const lower = update(controller, ['transaction.version', 1, downgrade])
    expect(lower(true).errorCode).toBe(ErrorCode.NONE)
    expect(levels(controller)).toEqual(highest)
    expect(lower()).toMatchObject({ errorCode: ErrorCode.NONE, results: [{ feature: 'transaction.version' }] })
    expect(levels(controller)).toEqual({ ...highest, 'transaction.version': 1 })
    expect(update(controller, ['transaction.version', 2, upgrade])().errorCode).toBe(ErrorCode.NONE)
    expect(levels(controller)).toEqual(highest)
  })

  test.each(['__consumer_offsets', '__transaction_state', '__share_group_state'])(
    'allows gregor.coordinator.version to change only as long as %s does not exist',
    (topic) => {
      const name = 'gregor.coordinator.version'
      for (const [first, second] of [
        [0, 1],
        [1, 0]
      ] as const) {
        const controller = new CoreHarness()
        controller.up(1)
        const set = (level: number) => update(controller, [name, level, level === 0 ? downgrade : upgrade])()
        expect([set(second), set(first)]).toMatchObject([{ errorCode: ErrorCode.NONE }, { errorCode: ErrorCode.NONE }])
        controller.createTopic(topic, [[1]])
        expect(set(second).errorMessage).toContain(`it determines which partition of ${topic} holds each record`)
        expect(levels(controller)[name]).toBe(first)
      }
    }
  )

  test('changes nothing if one of several updates is invalid', () => {
    const controller = new CoreHarness()
    const before = levels(controller)
    const response = update(controller, ['transaction.version', 1, downgrade], ['shoe', 1, upgrade])()
    expect(response).toMatchObject({ errorCode: ErrorCode.INVALID_UPDATE_VERSION, results: [] })
    expect(levels(controller)).toEqual(before)
  })

  test.each([
    ['that is unknown', 'shoe', 1, upgrade, 'does not support this feature'],
    ['above its maximum level', 'metadata.version', 99, upgrade, 'only supports versions 30-33'],
    ['below level 0', 'group.version', -1, upgrade, 'cannot be less than 0'],
    ['that an upgrade would lower', 'transaction.version', 1, upgrade, 'without setting the upgrade type'],
    ['whose level is fixed', 'group.version', 0, downgrade, 'keeps it at 1'],
    ['with an unknown upgrade type', 'transaction.version', 1, 7, 'does not support the given upgrade type']
  ])('rejects a feature %s', (_, feature, level, upgradeType, problem) => {
    const response = update(new CoreHarness(), [feature, level, upgradeType])()
    expect(response.errorCode).toBe(ErrorCode.INVALID_UPDATE_VERSION)
    expect(response.errorMessage).toContain(problem)
  })

  test('if a Kafka release includes unsupported features, the error lists them and explains how to upgrade the remaining features', () => {
    const controller = new CoreHarness()
    const release = update(
      controller,
      ['metadata.version', 30, upgrade],
      ['share.version', 1, upgrade],
      ['future.version', 1, upgrade],
      ['transaction.version', 2, upgrade]
    )
    const missing = 'This cluster has no future.version. '
    update(controller, ['transaction.version', 1, downgrade])()
    expect(release().errorMessage).toContain(
      `${missing}Upgrade the others with: --feature share.version=1 --feature transaction.version=2`
    )
    update(controller, ['share.version', 2, upgrade], ['transaction.version', 2, upgrade])()
    expect(release().errorMessage).toContain(
      `${missing}All other features in the request are already at or above the requested versions`
    )
  })

  test('if one feature is already above the requested release, the error explains how to upgrade the others', () => {
    const controller = new CoreHarness()
    update(controller, ['share.version', 2, upgrade])()
    const { errorMessage } = update(controller, ['share.version', 1, upgrade], ['metadata.version', 31, upgrade])()
    expect(errorMessage).toMatch(/Can't downgrade .* Upgrade the others with: --feature metadata\.version=31$/)
  })

  test('raises share.version once all brokers support it, and lowers it again so that an older broker can join', () => {
    const controller = new CoreHarness()
    const earlier = { features: 'gregor.version=1-2' }
    controller.register(2, earlier)
    const raise = update(controller, ['share.version', 2, upgrade])
    expect(raise().errorMessage).toMatch(/ Broker 2 only supports versions 0-0. Upgrade it first$/)
    controller.register(2)
    expect(raise().errorCode).toBe(ErrorCode.NONE)
    expect(controller.register(3, earlier)).toMatchObject({
      refusal: { message: expect.stringMatching(/run: kafka-features downgrade --feature share.version=0$/) }
    })
    expect(update(controller, ['share.version', 0, downgrade])().errorCode).toBe(ErrorCode.NONE)
    expect(controller.register(3, earlier).type).toBe('registered')
  })

  test('refuses to raise a feature to a level that some node does not support, and the error names that node', () => {
    const controller = new CoreHarness()
    controller.up(1)
    controller.register(2, { features: '' })
    const raise = update(controller, ['gregor.version', 2, upgrade])
    expect(raise().errorMessage).toMatch(/ Broker 2 only supports versions 1-1. Upgrade it first$/)
    controller.register(2)
    expect(raise().errorCode).toBe(ErrorCode.NONE)
    expect(levels(controller)['gregor.version']).toBe(2)
  })

  test('allows lowering gregor.version to 1 if no reassignment is in progress', () => {
    const controller = new CoreHarness()
    controller.up(1, 2)
    controller.createTopic('t', [[1]])
    update(controller, ['gregor.version', 2, upgrade])()
    const { topicId, partition } = controller.partition('t')
    const move = (reassignment: Reassignment | undefined) =>
      controller.ask(() => ({
        records: [{ type: 'reassignment', topicId, partition, reassignment }],
        response: undefined
      }))
    move({ original: [BrokerId(1)], target: [BrokerId(2)] })
    const lower = update(controller, ['gregor.version', 1, downgrade])
    expect(lower().errorMessage).toContain('Partition reassignments are in progress')
    move(undefined)
    expect(lower().errorCode).toBe(ErrorCode.NONE)
    expect(controller.register(3, { features: '' }).type).toBe('registered')
  })
})
