import { checked } from '@gregor/client'
import { UpdateFeaturesApi } from '@gregor/protocol/messages/update-features'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { shareFeature, ShareLevel, shareLevelOf } from './share-level.ts'

const UPDATE_TIMEOUT_MS = 15_000

export const enableQueues = operation({
  name: 'queue enable',
  summary: 'Enables share groups and dead letters in an upgraded cluster.',
  route: 'POST /queues/enable',
  permission: { cluster: 'Alter' },
  input: s.object({
    dryRun: s.optional(s.boolean('Only check whether they can be enabled.'))
  }),
  result: s.object({
    feature: s.string(),
    before: s.integer('The previous level of the feature.'),
    level: s.integer('The current level of the feature.')
  }),
  async run({ cluster }, { dryRun = false }) {
    const before = await shareLevelOf(cluster)
    const level = ShareLevel.deadLetters
    if (before >= level) return { feature: shareFeature, before, level: before }
    const featureUpdates = [{ feature: shareFeature, maxVersionLevel: level, allowDowngrade: false }]
    const request = { timeoutMs: UPDATE_TIMEOUT_MS, featureUpdates, validateOnly: dryRun }
    const response = await cluster.request(UpdateFeaturesApi, request, { min: 1, extraMs: UPDATE_TIMEOUT_MS })
    for (const { errorCode, errorMessage } of [response, ...response.results])
      checked(errorCode, 'share groups cannot be turned on', errorMessage)
    return { feature: shareFeature, before, level: dryRun ? before : level }
  }
})
