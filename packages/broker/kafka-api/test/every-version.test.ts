import { describe, expect, test } from '@jest/globals'
import { BrokerId, LeaderEpoch } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import { ApiKey, ErrorCode } from '@gregor/protocol'
import { ApiVersionsApi } from '@gregor/protocol/messages/api-versions'
import { apiSchemas } from '../../../shared/protocol/src/generator/schemas.ts'
import type { ApiSchema } from '../../../shared/protocol/src/schema/schema.ts'
import { advertisedApis } from '../src/handlers/all.ts'
import { Harness } from './support/harness.ts'
import { realTime } from './support/real-time.ts'
import { sampleMessage } from './support/sample-message.ts'

const name = 'flights'

/** Sets up a broker that leads the topic. Its controller has a canned response for this API. */
async function setUp({ key, response }: ApiSchema, version: number): Promise<{ harness: Harness; topicId: string }> {
  const harness = new Harness({ time: realTime })
  const topicId = harness.cluster.addTopic({ name, leaders: [1] })
  harness.cluster.addTopic({ name: '__consumer_offsets', leaders: [1] })
  harness.controller.answers.set(key, sampleMessage(response, version, topicId))
  await new Promise(setImmediate)
  return { harness, topicId }
}

/** Calls `check` for every version of every API that is served. */
function forEachVersion(check: (harness: Harness, ask: () => Promise<unknown>) => Promise<void>): void {
  const served = [...new Harness().registry].map(({ api }) => ({ api, ...api }))
  test.each(served)('$name v$versions.min-$versions.max', async ({ api, key, versions }) => {
    const schema = apiSchemas.find((candidate) => candidate.key === key)!
    for (let version = versions.min; version <= versions.max; version++) {
      const { harness, topicId } = await setUp(schema, version)
      await check(harness, () => harness.call(api, version, sampleMessage(schema.request, version, topicId)))
    }
  })
}

describe('every advertised version gets a response', () => {
  forEachVersion(async (harness, ask) => {
    await expect(ask()).resolves.toBeDefined()
    // Rejected logins are expected, because this listener does not use SASL.
    expect(harness.logger.lines.filter((line) => !line.startsWith('Rejected a login'))).toEqual([])
  })
})

describe('every advertised version gets a response when all dependencies fail', () => {
  forEachVersion(async (harness, ask) => {
    harness.controller.reachable = false
    harness.groups.close()
    const leaderHint = { leaderId: BrokerId(2), leaderEpoch: LeaderEpoch(9) }
    const topicId = harness.cluster.image.topicByName(name)!.id
    harness.replicas.refusals.set(`${topicId}-0`, { errorCode: 6, leaderHint })
    await expect(ask()).resolves.toBeDefined()
  })
})

/** Returns every error code in a response. UNKNOWN_SERVER_ERROR is returned as 'unknown'. */
function errorsIn(value: unknown): (number | 'unknown')[] {
  if (Array.isArray(value)) return value.flatMap(errorsIn)
  if (value === null || typeof value !== 'object' || Buffer.isBuffer(value)) return []
  return Object.entries(value).flatMap(([key, inner]) => {
    if (!/errorcode$/i.test(key)) return errorsIn(inner)
    return inner === ErrorCode.UNKNOWN_SERVER_ERROR ? ['unknown'] : [inner as number]
  })
}

describe('every version returns UNKNOWN_SERVER_ERROR when its handler throws', () => {
  forEachVersion(async (harness, ask) => {
    harness.breakHandlers()
    expect(errorsIn(await ask())).toContain('unknown')
    expect(harness.logger.lines).toEqual(['A request failed'])
  })
})

test('ApiVersions lists every supported API', async () => {
  const harness = new Harness()
  // The client metrics APIs are advertised only if a subscription exists.
  const subscription = {
    resourceType: ConfigResourceType.clientMetrics,
    resourceName: 'all',
    key: 'metrics',
    value: '*'
  }
  harness.cluster.replay([{ type: 'config', ...subscription }])
  const { apiKeys } = await harness.call(ApiVersionsApi, 4, { clientSoftwareName: 'test', clientSoftwareVersion: '1' })
  expect(apiKeys).toEqual(
    advertisedApis.map(({ apiKey, minVersion, maxVersion }) => ({ apiKey, minVersion, maxVersion }))
  )
  expect(apiKeys[0]).toEqual({ apiKey: ApiKey.Produce, minVersion: 0, maxVersion: 13 })
})
