import { coordinatorVersion, finalizedLevel, gregorVersion, shareVersion } from '@gregor/metadata'
import { UpdateFeaturesApi, type UpdateFeaturesResponse } from '@gregor/protocol/messages/update-features'
import { afterEach, expect, test } from '@jest/globals'
import { TestCluster } from '../support/test-cluster.ts'

let cluster: TestCluster
afterEach(() => cluster.stop())

function raise(level: number): Promise<UpdateFeaturesResponse> {
  const update = { feature: gregorVersion.name, maxVersionLevel: level, upgradeType: 1, allowDowngrade: false }
  const request = { featureUpdates: [update], timeoutMs: 5_000, validateOnly: false }
  const options = { timeoutMs: 5_000, from: { principal: 'User:test', clientId: 'test' } }
  return cluster.finish(cluster.node(1).client.forward(UpdateFeaturesApi, 2, request, options))
}

test('a controller-only node reports its supported features', async () => {
  cluster = new TestCluster()
  cluster.controllersOnly.add(3)
  cluster.outdated.add(3)
  await cluster.start()
  await cluster.untilReady()
  expect((await raise(2)).errorMessage).toContain('Controller 3 only supports versions 1-1. Upgrade it first')
  await cluster.kill(3)
  cluster.outdated.clear()
  await cluster.start(3)
  await cluster.untilReady()
  await cluster.time.pass(1_000)
  expect((await raise(2)).errorMessage).toBeNull()
})

test.each([
  ["enables share groups and Kafka's group placement", [], 2, 1],
  ["enables neither share groups nor Kafka's group placement if a voter does not support them", [3], 0, 0]
])('a new cluster %s', async (_, earlier, level, coordinatorLevel) => {
  cluster = new TestCluster()
  for (const id of earlier) cluster.outdated.add(id)
  await cluster.start()
  await cluster.untilReady()
  expect(finalizedLevel(cluster.node(1).image, shareVersion)).toBe(level)
  expect(finalizedLevel(cluster.node(1).image, coordinatorVersion)).toBe(coordinatorLevel)
})
