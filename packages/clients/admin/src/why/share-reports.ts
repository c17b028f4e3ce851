import { KafkaError } from '@gregor/client'
import type { SharePartitionReport } from '@gregor/share'
import { nodeOperation } from '../node-operation.ts'
import type { InputOf, ResultOf } from '../operation.ts'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'

export interface LeaderReport extends SharePartitionReport {
  readonly topic: string
  readonly leader: number
  /** The leader's current time. Compare the other timestamps with this value. */
  readonly atMs: number
}

export const leaderReport: s.Schema<LeaderReport> = {
  type: 'object',
  description: "The leader's report on the acquired and waiting records of the partition."
}

/** A leader keeps state for a partition only while group members are fetching from it. */
export const describeDeliveries = nodeOperation({
  name: 'deliveries',
  summary: 'Returns the acquired and waiting records of a share group, for `gregor why`.',
  route: 'GET /private/deliveries',
  isNew: true,
  runsOn: 'leaders',
  permission: { group: 'Describe', topic: 'Describe' },
  input: s.object({
    group: s.string(),
    topic: s.optional(s.name()),
    partition: s.optional(s.id()),
    offset: s.optional(s.integer(undefined, { min: 0 }))
  }),
  result: s.object({ partitions: s.array(leaderReport), missing: s.array(s.string()) })
})

export type ReportQuestion = InputOf<typeof describeDeliveries>
export type GroupReports = ResultOf<typeof describeDeliveries>

/** A failure is listed in `missing` instead of being thrown, because callers can work without the reports. */
export const leaderReports = (session: Session, question: ReportQuestion): Promise<GroupReports> =>
  describeDeliveries.run(session, question).catch((error: unknown) => {
    if (!(error instanceof KafkaError)) throw error
    return { partitions: [], missing: [error.message] }
  })
