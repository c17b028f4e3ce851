import type { Report, Session } from '@gregor/admin'
import { shareFeature, ShareLevel, shareLevelOf } from '@gregor/admin/queues'
import { checked } from '@gregor/client'
import { UpdateFeaturesApi } from '@gregor/protocol/messages/update-features'

/** How long the controller may take. */
const UPDATE_MS = 15_000

/** `gregor queue enable`. The controller refuses while a node runs a version without share groups. */
export async function enableQueues({ cluster }: Session, { dryRun }: { readonly dryRun?: boolean }): Promise<Report> {
  const before = await shareLevelOf(cluster)
  const json = (level: number) => ({ feature: shareFeature, before, level })
  if (before >= ShareLevel.deadLetters)
    return { json: json(before), text: `Share groups and dead letters are on already (share.version ${before}).` }
  const level = ShareLevel.deadLetters
  const connection = await cluster.any()
  const answer = await connection.request(
    UpdateFeaturesApi,
    {
      timeoutMs: UPDATE_MS,
      featureUpdates: [{ feature: shareFeature, maxVersionLevel: level, allowDowngrade: false }],
      validateOnly: dryRun === true
    },
    { min: 1, extraMs: UPDATE_MS }
  )
  for (const { errorCode, errorMessage } of [answer, ...answer.results])
    checked(errorCode, 'share groups cannot be turned on', errorMessage)
  return dryRun === true
    ? { json: json(before), text: 'Share groups and dead letters can be turned on. Nothing was changed.' }
    : { json: json(level), text: `Share groups and dead letters are on (share.version ${level}).` }
}
