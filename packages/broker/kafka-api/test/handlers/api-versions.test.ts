import { describe, expect, test } from '@jest/globals'
import { ConfigResourceType } from '@gregor/config'
import { featureRecord, features } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { ApiVersionsApi, type ApiVersionsRequestInput } from '@gregor/protocol/messages/api-versions'
import { CLUSTER_ID } from '../support/fake-cluster.ts'
import { Harness } from '../support/harness.ts'

const software: ApiVersionsRequestInput = { clientSoftwareName: 'apache-kafka-java', clientSoftwareVersion: '4.4.0' }

test('lists features in v3 and later, although a v3 response omits any feature whose minimum level is 0', async () => {
  const harness = new Harness()
  const at = async (version: number) => await harness.call(ApiVersionsApi, version, software)
  expect((await at(2)).finalizedFeatures).toEqual([])
  const ownFormats = { name: 'gregor.version', minVersion: 1, maxVersion: 7 }
  const clusterRelease = { name: 'metadata.version', minVersion: 30, maxVersion: 33 }
  expect((await at(3)).supportedFeatures).toEqual([ownFormats, clusterRelease])
  const newest = await at(4)
  expect(newest.supportedFeatures.map(({ name }) => name)).toContain('eligible.leader.replicas.version')
  expect(newest.finalizedFeaturesEpoch).toBe(harness.cluster.image.appliedIndex)
})

test("reports each feature's finalized level, and omits features at level 0", async () => {
  const harness = new Harness()
  const feature = features.find(({ name }) => name === 'transaction.version')!
  for (const level of [2, 1, 0]) {
    harness.cluster.replay([featureRecord(feature, level)])
    const { finalizedFeatures } = await harness.call(ApiVersionsApi, 4, software)
    const reported = finalizedFeatures.find(({ name }) => name === feature.name)
    expect(reported?.maxVersionLevel ?? 0).toBe(level)
  }
})

test('advertises the client metrics APIs only while there is a subscription', async () => {
  const harness = new Harness()
  const reported = async () =>
    (await harness.call(ApiVersionsApi, 4, software)).apiKeys.filter(({ apiKey }) => apiKey === 71 || apiKey === 72)
  const subscribe = (value: string | undefined) =>
    harness.cluster.replay([
      { type: 'config', resourceType: ConfigResourceType.clientMetrics, resourceName: 'all', key: 'metrics', value }
    ])
  expect(await reported()).toEqual([])
  subscribe('*')
  expect(await reported()).toHaveLength(2)
  subscribe(undefined)
  expect(await reported()).toEqual([])
})

describe('ApiVersions v5', () => {
  test.each<[string, Partial<ApiVersionsRequestInput>, number]>([
    ['succeeds if the client expects no particular cluster', {}, 0],
    ['succeeds if the client expects this cluster and node', { clusterId: CLUSTER_ID, nodeId: 1 }, 0],
    [
      'returns REBOOTSTRAP_REQUIRED if the client expects another cluster',
      { clusterId: 'other' },
      ErrorCode.REBOOTSTRAP_REQUIRED
    ],
    [
      'returns REBOOTSTRAP_REQUIRED if the client expects another node',
      { clusterId: CLUSTER_ID, nodeId: 2 },
      ErrorCode.REBOOTSTRAP_REQUIRED
    ]
  ])('%s', async (_name, whom, errorCode) => {
    const response = await new Harness().call(ApiVersionsApi, 5, { ...software, ...whom })
    expect(response.errorCode).toBe(errorCode)
  })
})

test.each(['', '-starts', 'ends.', 'new\nline', 'ünicode', '\u001b[31m'])(
  'rejects the client software name %j',
  async (name) => {
    const response = await new Harness().call(ApiVersionsApi, 3, { ...software, clientSoftwareName: name })
    expect(response).toMatchObject({ errorCode: ErrorCode.INVALID_REQUEST, apiKeys: [] })
  }
)
