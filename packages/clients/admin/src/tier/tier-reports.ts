import { KafkaError } from '@gregor/client'
import type { TierProblem } from '@gregor/tier'
import { sum } from '../health/history.ts'
import { nodeOperation } from '../node-operation.ts'
import type { InputOf } from '../operation.ts'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'
import type { ConfigEntry } from '../configs/resources.ts'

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
          cause: s.string() as s.Schema<TierProblem['cause']>,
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

export type TierReports = s.Infer<typeof tierReportsSchema>
export type LeaderTier = TierReports['partitions'][number]

export const describeTier = nodeOperation({
  name: 'tier describe',
  summary: 'For each tiered partition, returns its local size, remote size, upload backlog and failures.',
  route: 'GET /tier',
  runsOn: 'leaders',
  permission: { cluster: 'Describe', topic: 'Describe' },
  input: s.object({
    topic: s.optional(s.name('Report only this topic.')),
    partition: s.optional(s.id('Report only this partition of the topic.'))
  }),
  result: tierReportsSchema
})

/** A failure is listed in `missing` instead of being thrown, because callers can work without the reports. */
export const tierReports = (session: Session, input: InputOf<typeof describeTier>): Promise<TierReports> =>
  describeTier.run(session, input).catch((error: unknown) => {
    if (!(error instanceof KafkaError)) throw error
    return { partitions: [], withoutBucket: [], missing: [error.message] }
  })

export const isTieredBy = (configs: readonly ConfigEntry[]): boolean =>
  configs.some(({ name, value }) => name === 'remote.storage.enable' && value === 'true')

/** Counts only one replica per partition. `remoteBytes` is null until all leaders have listed the bucket. */
export function tierSizes(reports: readonly LeaderTier[]) {
  return {
    localBytes: sum(reports.map(({ localBytes }) => localBytes)),
    remoteBytes: reports.every(({ remote }) => remote) ? sum(reports.map(({ remote }) => remote!.bytes)) : null,
    toUploadBytes: sum(reports.map(({ toUpload }) => toUpload.bytes))
  }
}
