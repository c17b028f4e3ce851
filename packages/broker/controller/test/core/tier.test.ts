import { describe, expect, test } from '@jest/globals'
import { ConfigResourceType } from '@gregor/config'
import { finalizedLevel, gregorVersion, type KeptTopic } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { alterConfigs, incrementalAlterConfigs } from '../../src/core/admin/alter-configs.ts'
import { deleteTopics } from '../../src/core/admin/delete-topics.ts'
import { updateFeatures } from '../../src/core/admin/update-features.ts'
import { changeTier } from '../../src/core/tier/tier-changes.ts'
import { CoreHarness } from '../support/core-harness.ts'

type Configs = Readonly<Record<string, string>>

const tiered = { 'remote.storage.enable': 'true' }
const turnedOff = { 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' }
const dayMs = 86_400_000

function cluster(settings: Configs = {}): CoreHarness {
  const controller = new CoreHarness({ 'remote.log.storage.system.enable': 'true', ...settings })
  controller.up(1, 2)
  return controller
}

/** Creates a cluster that has a tiered topic named t. */
function withTopic(settings: Configs = {}) {
  const controller = cluster(settings)
  controller.createTopic('t', [[1, 2]], tiered)
  const topicId = controller.image.topicByName('t')!.id
  return {
    controller,
    topicId,
    state: () => controller.image.leftovers.get(topicId)?.state,
    step: (kind: 'empty' | 'swept' | 'forget') => controller.ask(changeTier({ kind, topicId }))?.message,
    remove: () => controller.ask(deleteTopics({ topicNames: ['t'], topics: [], timeoutMs: 1000 }))
  }
}

/** Alters configs. A null value deletes a config. Returns the error message, if any. */
function alter(controller: CoreHarness, name: string, changes: Readonly<Record<string, string | null>>): string | null {
  const configs = Object.entries(changes).map(([key, value]) => ({
    name: key,
    value,
    configOperation: value === null ? 1 : 0
  }))
  const resourceType = /^\d*$/.test(name) ? ConfigResourceType.broker : ConfigResourceType.topic
  const resources = [{ resourceType, resourceName: name, configs }]
  const [response] = controller.ask(incrementalAlterConfigs({ resources, validateOnly: false })).responses
  expect([ErrorCode.NONE, ErrorCode.INVALID_CONFIG]).toContain(response!.errorCode)
  return response!.errorMessage ?? null
}

describe('the configs of a tiered topic', () => {
  test.each<[Configs, RegExp]>([
    [{ 'cleanup.policy': 'compact' }, /needs cleanup.policy=delete/],
    [{ 'cleanup.policy': 'delete,compact' }, /needs cleanup.policy=delete/],
    [{ 'retention.ms': '10', 'local.retention.ms': '11' }, /local.retention.ms \(11\) .* retention.ms \(10\)/],
    [{ 'local.retention.ms': '-1' }, /\(-1, no limit\) must not be above retention.ms \(604800000\)/],
    [{ 'retention.bytes': '10', 'local.retention.bytes': '11' }, /must not be above retention.bytes/],
    [{ 'remote.log.copy.disable': 'true', 'local.retention.ms': '5' }, /set local.retention.ms to -2/],
    [{ 'remote.copy.lag.ms': '6', 'local.retention.ms': '5' }, /remote.copy.lag.ms \(6\) .* local.retention.ms/],
    [{ 'remote.copy.lag.bytes': '6', 'retention.bytes': '5' }, /remote.copy.lag.bytes \(6\) .* retention.bytes/]
  ])('are rejected if they contain %j, no matter which API sets them', (configs, message) => {
    const { controller } = withTopic()
    expect(() => controller.createTopic('new', [[1]], { ...tiered, ...configs })).toThrow(message)
    expect(alter(controller, 't', configs)).toMatch(message)
    controller.createTopic('plain', [[1]], configs)
    expect(alter(controller, 'plain', tiered)).toMatch(message)
  })

  test.each<Configs>([
    { 'cleanup.policy': '' },
    { 'retention.ms': '-1', 'local.retention.ms': '-1' },
    { 'retention.ms': '10', 'local.retention.ms': '10', 'remote.log.copy.disable': 'true' },
    { 'local.retention.ms': '5', 'remote.copy.lag.ms': '5', 'remote.copy.lag.bytes': '99' }
  ])('are accepted if they contain %j', (configs) => {
    expect(alter(withTopic().controller, 't', configs)).toBeNull()
  })

  test('tiering cannot be enabled for internal topics or in a cluster without a bucket', () => {
    const without = cluster({ 'remote.log.storage.system.enable': 'false' })
    expect(() => without.createTopic('t', [[1]], tiered)).toThrow('Set remote.log.storage.system.enable=true')
    expect(() => cluster().createTopic('__consumer_offsets', [[1]], tiered)).toThrow('internal topic')
  })

  test('a broker default is rejected if it would make the topic configs invalid', () => {
    expect(() => withTopic({ 'log.cleanup.policy': 'compact' })).toThrow('needs cleanup.policy=delete')
    const { controller } = withTopic()
    const compact = { 'log.cleanup.policy': 'compact' }
    for (const broker of ['', '2']) expect(alter(controller, broker, compact)).toMatch('The tiered topic t inherits')
    expect(alter(controller, 't', { 'cleanup.policy': 'delete' })).toBeNull()
    expect(alter(controller, '2', compact)).toBeNull()
    expect(alter(controller, 't', { 'cleanup.policy': null })).toMatch('needs cleanup.policy=delete')
  })

  test('remote.log.delete.on.disable: tiering can be disabled only if this config is set', () => {
    const { controller, state, step } = withTopic()
    for (const value of ['false', null]) {
      expect(alter(controller, 't', { 'remote.storage.enable': value })).toMatch(
        'set remote.log.delete.on.disable=true'
      )
    }
    const resources = [{ resourceType: ConfigResourceType.topic, resourceName: 't', configs: [] }]
    const { responses } = controller.ask(alterConfigs({ resources, validateOnly: false }))
    expect(responses[0]!.errorCode).toBe(ErrorCode.INVALID_CONFIG)
    expect([alter(controller, 't', turnedOff), state()]).toEqual([null, 'emptying'])
    expect(alter(controller, 't', tiered)).toMatch('still being deleted')
    step('swept')
    expect([alter(controller, 't', tiered), state()]).toEqual([null, undefined])
    expect(step('empty')).toMatch('must be kept')
  })
})

describe('gregor.version 3', () => {
  test('is not enabled until all brokers support it', () => {
    const controller = cluster()
    controller.register(3, { features: 'gregor.version=1-2' })
    expect(() => controller.createTopic('t', [[1]], tiered)).toThrow('Broker 3 runs a version that cannot keep records')
    expect(finalizedLevel(controller.image, gregorVersion)).toBe(1)
  })

  test('cannot be lowered until the bucket is empty', () => {
    const { controller, step } = withTopic()
    const featureUpdates = [{ feature: 'gregor.version', maxVersionLevel: 2, upgradeType: 2, allowDowngrade: true }]
    const lower = () =>
      controller.ask((state) => updateFeatures(state, { featureUpdates, validateOnly: false, timeoutMs: 1 }))
        .errorMessage
    expect(lower()).toMatch('Topic t keeps records in a bucket')
    alter(controller, 't', turnedOff)
    step('forget')
    expect(lower()).toMatch('The bucket contains objects')
    step('swept')
    step('forget')
    expect([lower(), finalizedLevel(controller.image, gregorVersion)]).toEqual([null, 2])
  })
})

test('as long as a partition has no leader, the controller remembers that tiering was disabled', () => {
  const { controller, state, step } = withTopic()
  controller.fence(1)
  controller.fence(2)
  alter(controller, 't', turnedOff)
  step('swept')
  step('forget')
  expect([state(), alter(controller, 't', tiered)]).toEqual(['swept', expect.stringMatching('t-0 has no leader')])
})

describe('a deleted tiered topic', () => {
  const origin = { epoch: 50, partitions: [{ startOffset: 3, endOffset: 9, epochs: [] }] }

  function deleted() {
    const made = withTopic()
    const { controller, topicId } = made
    made.remove()
    const { manifest, deletedMs } = controller.image.leftovers.get(topicId) as KeptTopic
    const change = { topicId, manifest, origin, deletedMs, nextProducerId: 7000, validateOnly: false }
    return { ...made, restore: () => controller.ask(changeTier({ kind: 'restore', ...change }))?.message }
  }

  test('gregor.tier.undelete.ms: the objects are kept for this long, and after that the topic cannot be undeleted', () => {
    const { controller, state, step, restore } = deleted()
    controller.nowMs += dayMs - 1
    expect([step('empty'), state()]).toEqual([expect.stringMatching('must be kept'), 'kept'])
    alter(controller, '', { 'gregor.tier.undelete.ms': String(dayMs - 1) })
    expect([step('empty'), state()]).toEqual([undefined, 'emptying'])
    expect(restore()).toBe("The topic's objects are being deleted")
    step('swept')
    step('forget')
    expect(restore()).toMatch('has changed in the meantime')
  })

  test('gets higher epochs when it is undeleted, but keeps its id and objects', () => {
    const { controller, topicId, step, restore, remove } = deleted()
    controller.nowMs += dayMs
    expect([restore(), restore()]).toEqual([undefined, undefined])
    expect(controller.partition('t')).toMatchObject({ topicId, leaderEpoch: 50, partitionEpoch: 50 })
    expect([controller.image.origins.get(topicId), controller.image.nextProducerId]).toEqual([origin, 7000])
    expect(step('empty')).toMatch('must be kept')
    remove()
    expect(controller.image.origins.get(topicId)).toBeUndefined()
    expect(controller.image.leftovers.get(topicId)).toMatchObject({ state: 'kept', epoch: 50 })
  })

  test('cannot be restored if a newer topic has the same name', () => {
    const { controller, restore, state } = deleted()
    controller.createTopic('t', [[1]])
    expect([restore(), state()]).toEqual([expect.stringMatching('Another topic has the name t'), 'kept'])
  })
})
