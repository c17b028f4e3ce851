import { expect, test } from '@jest/globals'
import { featureRecord, finalizedLevel, gregorVersion, hasJobs } from '@gregor/metadata'
import { deleteTopics } from '../../src/core/admin/delete-topics.ts'
import { updateFeatures } from '../../src/core/admin/update-features.ts'
import { balanceCluster } from '../../src/core/balance/balance-cluster.ts'
import { CoreHarness } from '../support/core-harness.ts'

const configs = { 'cleanup.policy': 'compact', 'gregor.protected': 'true' }
const earlier = { features: 'gregor.version=1-4,share.version=0-2' }

function cluster(): CoreHarness {
  const controller = new CoreHarness()
  controller.up(1)
  return controller
}

function setLevel(controller: CoreHarness, maxVersionLevel: number, upgradeType: number): string | null | undefined {
  const featureUpdates = [{ feature: 'gregor.version', maxVersionLevel, allowDowngrade: false, upgradeType }]
  const request = { featureUpdates, validateOnly: false, timeoutMs: 1000 }
  return controller.ask((state) => updateFeatures(state, request)).errorMessage
}

test('the jobs topic is refused while a broker runs an earlier version', () => {
  const controller = cluster()
  controller.register(2, earlier)
  expect(() => controller.createTopic('__jobs', [[1]], configs)).toThrow(
    'Broker 2 runs a version that cannot run jobs. Upgrade it first'
  )
})

test('creating the jobs topic raises gregor.version, and the level can be lowered again after the topic is deleted', () => {
  const controller = cluster()
  controller.createTopic('__jobs', [[1]], configs)
  expect(finalizedLevel(controller.image, gregorVersion)).toBe(5)
  expect(controller.register(2, earlier).type).not.toBe('registered')
  expect(setLevel(controller, 4, 2)).toContain('Delete all jobs, and then the topic __jobs')
  controller.ask(deleteTopics({ topicNames: ['__jobs'], topics: [], timeoutMs: 1000 }))
  expect(setLevel(controller, 4, 2)).toBeNull()
  expect(controller.register(2, earlier).type).toBe('registered')
})

test('a user topic named __jobs that was created under an earlier version is never used for jobs', () => {
  const controller = cluster()
  controller.createTopic('__jobs', [[1]], configs)
  controller.ask(() => ({ records: [featureRecord(gregorVersion, 4)], response: undefined }))
  expect(hasJobs(controller.image)).toBe(false)
  expect(setLevel(controller, 5, 1)).toContain('was not created by the job runner')
  expect(() => controller.createTopic('__job.a.0', [[1]], configs)).toThrow('was not created by the job runner')
})

test('an ordinary topic cannot have a name that is reserved for jobs', () => {
  for (const name of ['__jobs', '__job.a'])
    expect(() => cluster().createTopic(name, [[1]])).toThrow('reserved for jobs')
})

test('the balancer does not move the partitions of the jobs topic', () => {
  const controller = cluster()
  controller.createTopic('__jobs', [[1]], configs)
  const knowledge = { loads: controller.core.state.loads, nowMs: 0, replaceAfterMs: -1, activeSinceMs: 0, wallMs: 1e15 }
  const partitions = [...balanceCluster(controller.core.state, knowledge).partitions]
  expect(partitions).toMatchObject([{ topic: '__jobs', pinned: 'runs jobs' }])
})

test("a connector's topic needs gregor.version 6, and the level can be lowered once the topic is deleted", () => {
  const controller = cluster()
  controller.createTopic('__jobs', [[1]], configs)
  controller.register(2, { features: 'gregor.version=1-5,share.version=0-2' })
  expect(() => controller.createTopic('__job.a.connector', [[1]], configs)).toThrow(
    'Broker 2 runs a version that cannot run connectors. Upgrade it first'
  )
  const upgraded = cluster()
  for (const name of ['__jobs', '__job.a.connector']) upgraded.createTopic(name, [[1]], configs)
  expect(finalizedLevel(upgraded.image, gregorVersion)).toBe(6)
  expect(setLevel(upgraded, 5, 2)).toContain('such as __job.a.connector')
  upgraded.ask(deleteTopics({ topicNames: ['__job.a.connector'], topics: [], timeoutMs: 1000 }))
  expect(setLevel(upgraded, 5, 2)).toBeNull()
})
