import type { SharePartitionReport } from '@gregor/share'
import type { Schema } from '../schema.ts'
import type { Session } from '../session.ts'
import { urlWith } from '../admin-port.ts'
import { queryLeaders, type LeaderReports } from '../leader-reports.ts'

export interface LeaderReport extends SharePartitionReport {
  readonly topic: string
  readonly leader: number
  /** The leader's current time. Compare the other timestamps with this value. */
  readonly atMs: number
}

export const leaderReport: Schema<LeaderReport> = {
  type: 'object',
  description: "The leader's report on the partition, in the same format as the response of GET /groups/deliveries."
}

/** A leader keeps state for a partition only while group members are fetching from it. */
export type GroupReports = LeaderReports<LeaderReport>

/** The optional fields narrow the query. `partition` requires `topic`, and `offset` requires `partition`. */
export interface ReportQuestion {
  readonly group: string
  readonly topic?: string | undefined
  readonly partition?: number | undefined
  readonly offset?: number | undefined
}

export const reportsPath = '/groups/deliveries'

export const reportsUrl = ({ group, topic, partition, offset }: ReportQuestion): string =>
  urlWith(reportsPath, { group, topic, partition, offset })

export const leaderReports = (session: Session, question: ReportQuestion): Promise<GroupReports> =>
  queryLeaders<GroupReports>(session, reportsUrl(question))
