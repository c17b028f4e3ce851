import { BrokerId } from '@gregor/base'
import { finalizedLevel, gregorVersion, type MetadataRecord, supportedFeatures } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { describe, expect, test } from '@jest/globals'
import { raiseFeature } from '../../src/core/feature-levels.ts'
import { CoreHarness } from '../support/core-harness.ts'

const firstRelease = { features: '' }

/** Raises gregor.version as if a request needed level 2. Returns the error message, if any. */
function raise(controller: CoreHarness): string | undefined {
  return controller.ask((state) => {
    const raised = raiseFeature(state, gregorVersion, 2)
    if ('code' in raised) {
      expect(raised.code).toBe(ErrorCode.UNSUPPORTED_VERSION)
      return { records: [], response: raised.message }
    }
    return { records: raised, response: undefined }
  })
}

const level = ({ image }: CoreHarness): number => finalizedLevel(image, gregorVersion)

const voter = (id: number): MetadataRecord => {
  const member = { nodeId: BrokerId(id), directoryId: `disk-${id}`, host: 'localhost', port: 9093, voter: true }
  return { type: 'quorumMember', member }
}

describe('a feature level that a request needs', () => {
  test('is enabled by the first request that needs it, if all brokers support it', () => {
    const controller = new CoreHarness()
    controller.up(1, 2)
    expect(level(controller)).toBe(1)
    expect(raise(controller)).toBeUndefined()
    expect(level(controller)).toBe(2)
    const { index } = controller
    expect(raise(controller)).toBeUndefined()
    expect(controller.index).toBe(index)
  })

  test('cannot be enabled while any broker runs an earlier version, even if that broker is down', () => {
    const controller = new CoreHarness()
    controller.up(1)
    controller.register(2, firstRelease)
    expect(raise(controller)).toBe('Broker 2 runs a version that cannot move partitions. Upgrade it first')
    controller.register(2)
    expect(raise(controller)).toBeUndefined()
  })

  test('cannot be enabled while a controller-only node does not support it', () => {
    const controller = new CoreHarness()
    controller.up(1)
    controller.ask(() => ({ records: [voter(1), voter(5)], response: undefined }))
    expect(raise(controller)).toBe(
      'Controller 5 is not running, so it is unknown whether its version can move partitions. Start it, or remove it from the quorum'
    )
    controller.memberFeatures.set(BrokerId(5), '')
    expect(raise(controller)).toBe('Controller 5 runs a version that cannot move partitions. Upgrade it first')
    controller.memberFeatures.set(BrokerId(5), supportedFeatures)
    expect(raise(controller)).toBeUndefined()
  })
})

describe('when a broker registers', () => {
  test('the broker must support the finalized feature levels', () => {
    const controller = new CoreHarness()
    controller.up(1)
    raise(controller)
    const response = controller.register(2, firstRelease)
    expect(response).toMatchObject({ type: 'refused', refusal: { code: ErrorCode.UNSUPPORTED_VERSION } })
    expect(response).toHaveProperty(
      'refusal.message',
      expect.stringMatching(
        /finalized version 2 of gregor.version.*run: kafka-features downgrade --feature gregor.version=1$/
      )
    )
    expect(controller.image.brokers.has(BrokerId(2))).toBe(false)
  })

  test("a new controller records the broker's features if the old controller did not", () => {
    const controller = new CoreHarness()
    controller.register(1, { incarnationId: 'same', ...firstRelease })
    controller.beat(1)
    const before = controller.image.brokers.get(BrokerId(1))!
    expect(raise(controller)).toContain('Broker 1')
    expect(controller.register(1, { incarnationId: 'same' })).toEqual({ type: 'registered', brokerEpoch: before.epoch })
    expect(controller.image.brokers.get(BrokerId(1))).toEqual({ ...before, features: supportedFeatures })
    expect(raise(controller)).toBeUndefined()
  })
})
