import type { TierReport } from '@gregor/tier'
import { sum } from '../health/history.ts'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'
import type { ConfigEntry } from '../configs/resources.ts'
import { callAdminPort, urlWith } from '../admin-port.ts'
import { queryLeaders, type LeaderReports } from '../leader-reports.ts'

export interface LeaderTier extends TierReport {
  readonly leader: number
  /** The leader's current time. Compare the other timestamps with this value. */
  readonly atMs: number
}

export interface TierReports extends LeaderReports<LeaderTier> {
  /** The brokers that have been unable to use the bucket since they started, or that are getting no response from it. */
  readonly withoutBucket: readonly { readonly broker: number; readonly message: string }[]
}

/** If a topic is given, only the leaders of its partitions are queried. Otherwise, all brokers are queried. */
export interface TierQuery {
  readonly topic?: string | undefined
  readonly partition?: number | undefined
}

export const tierPath = '/tier'

const tierUrl = ({ topic, partition }: TierQuery): string => urlWith(tierPath, { topic, partition })

export async function tierReports(session: Session, query: TierQuery): Promise<TierReports> {
  return { withoutBucket: [], ...(await queryLeaders<TierReports>(session, tierUrl(query))) }
}

const backlog = { segments: s.integer(), bytes: s.integer() }

export const tierReportsSchema = s.object({
  partitions: s.array(
    s.object({
      topic: s.string(),
      topicId: s.string(),
      partition: s.integer(),
      leader: s.integer(),
      atMs: s.number("The current time on the leader's clock. Compare the other timestamps with this one."),
      logStartOffset: s.integer(),
      localStartOffset: s.integer(),
      tierEndOffset: s.integer('The first offset that is not in the bucket.'),
      logEndOffset: s.integer(),
      localBytes: s.integer(),
      remote: s.optional(
        s.object(
          { objects: s.integer(), bytes: s.integer() },
          'Absent until the leader has listed the objects in the bucket.'
        )
      ),
      toUpload: s.object(
        {
          ...backlog,
          hold: s.optional(
            s.oneOf(
              ['due', 'uncommitted', 'copy-lag', 'copy-disabled'],
              'Why the next segment has not been uploaded yet.'
            )
          ),
          sinceMs: s.optional(s.number())
        },
        'The closed segments that are not in the bucket yet.'
      ),
      toDelete: s.object(backlog),
      discarded: s.optional(s.object(backlog, 'The objects with records that are no longer part of the log.')),
      retentionUsed: s.object(
        { total: s.optional(s.number()), local: s.optional(s.number()) },
        'The total size as a fraction of retention.bytes, and the local size as a fraction of local.retention.bytes.'
      ),
      uploadedMs: s.optional(s.number("The time of this leader's last upload.")),
      problems: s.array(
        s.object({
          activity: s.oneOf(['list', 'upload', 'delete', 'read']),
          cause: s.string(),
          message: s.string(),
          sinceMs: s.number()
        })
      )
    })
  ),
  withoutBucket: s.array(
    s.object({ broker: s.integer(), message: s.string() }),
    'The brokers that have been unable to use the bucket since they started, or that are getting no response from it.'
  ),
  missing: s.array(s.string(), 'The reasons why some partitions may be missing.')
})

export type TierState = s.Infer<typeof tierReportsSchema>

export const describeTier = operation({
  name: 'tier describe',
  summary: 'For each tiered partition, returns its local size, remote size, upload backlog and failures.',
  route: 'GET /tier',
  runsOn: 'leaders',
  permission: { cluster: 'Describe', topic: 'Describe' },
  input: s.object({
    topic: s.optional(s.name('Report only this topic.')),
    partition: s.optional(s.id('Report only this partition of the topic.'))
  }),
  result: tierReportsSchema,
  async run(session, input) {
    if (input.topic !== undefined) await session.cluster.topic(input.topic)
    return (await callAdminPort<TierReports>(session, { runsOn: 'leaders', url: tierUrl(input) })).body
  }
})

export const isTieredBy = (configs: readonly ConfigEntry[]): boolean =>
  configs.some(({ name, value }) => name === 'remote.storage.enable' && value === 'true')

/** Counts only one replica per partition. `remoteBytes` is null until all leaders have listed the bucket. */
export function tierSizes(reports: TierState['partitions']) {
  return {
    localBytes: sum(reports.map(({ localBytes }) => localBytes)),
    remoteBytes: reports.every(({ remote }) => remote) ? sum(reports.map(({ remote }) => remote!.bytes)) : null,
    toUploadBytes: sum(reports.map(({ toUpload }) => toUpload.bytes))
  }
}
