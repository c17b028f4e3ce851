import * as s from '@gregor/admin/schema'
import type { ShareOffset } from '@gregor/admin/groups'
import type { Finding } from '@gregor/admin/health'
import { deadLetterFault, stateFaults } from '@gregor/admin/queues'
import {
  describeDeliveries,
  type GroupReports,
  type LeaderReport,
  partitionFindings,
  recordSentences
} from '@gregor/admin/why'
import { ifAllowed } from '@gregor/client'
import { type HttpRequest, permissions } from '@gregor/http'
import { shareConfigOf } from '@gregor/rest'
import { long, queryOf } from '../input.ts'
import type { DeliveriesResponse, RecordDescription, ShareGroupFacts } from './responses.ts'

export const noReports: GroupReports = { partitions: [], missing: [] }

export async function lookUpRecord(request: HttpRequest, group: string): Promise<DeliveriesResponse> {
  const place = queryOf(request, s.object({ topic: s.name(), partition: s.id(), offset: s.optional(long) }))
  return deliveriesIn(await request.caller.call(describeDeliveries, { group, ...place }))
}

function deliveriesIn({ partitions, missing }: GroupReports): DeliveriesResponse {
  return {
    partitions: partitions.map((report) => ({
      topic: report.topic,
      partition: report.partition,
      counts: report.counts,
      record: describeRecord(report),
      findings: partitionFindings(report).map(findingText)
    })),
    missing
  }
}

function describeRecord(report: LeaderReport): RecordDescription {
  return { offset: String(report.record.offset), ...recordSentences(report) }
}

const findingText = ({ what, todo }: Finding): string => `${what}. What to do: ${todo}.`

export async function shareFacts(
  { node, caller, session }: HttpRequest,
  group: string,
  { reports, offsets }: { readonly reports: GroupReports; readonly offsets: readonly ShareOffset[] }
): Promise<ShareGroupFacts> {
  const faults = (await stateFaults(session.cluster, group, offsets)).map(findingText)
  const config = shareConfigOf(node, group)
  const topic = config['errors.deadletterqueue.topic.name']
  if (topic === '') return { ...deliveriesIn(reports), faults, deadLetters: null }
  const fault = await ifAllowed(deadLetterFault(session.cluster, group, topic))
  // A caller who is not allowed to describe a topic must not learn whether the topic exists.
  const isMissing =
    caller.may(permissions.topic.describe, topic) && node.metadata.image.topicByName(topic) === undefined
  const areCopies = config['errors.deadletterqueue.copy.record.enable']
  return {
    ...deliveriesIn(reports),
    faults,
    deadLetters: { topic, isMissing, areCopies, fault: fault === undefined ? null : findingText(fault) }
  }
}
