import { count, duration, printable, time } from '@gregor/base/format'
import { partitionText } from '@gregor/client'
import { type Finding, problem, remark } from '../health/finding.ts'
import { recordText } from '../queues/queue.ts'
import type { LeaderReport } from './share-reports.ts'

/** Describes a record's state in a few sentences. They say what the record is waiting for and what happens next. */
export interface RecordSentences {
  readonly status: string
  readonly details: readonly string[]
}

export function recordSentences(report: LeaderReport): RecordSentences {
  const { record, atMs, deliveryLimit } = report
  const nextAttempt = `attempt ${record.deliveryCount + 1} of ${deliveryLimit}`
  const when = (ms: number): string => `in ${duration(Math.max(0, ms - atMs))}, at ${time(ms)}`
  switch (record.state) {
    case 'done':
      return { status: 'it is done', details: ['The group will not deliver it again.'] }
    case 'not-written':
      return {
        status: 'it is not available yet',
        details: [`The group can read up to offset ${report.endOffset - 1}.`]
      }
    case 'unread':
    case 'available':
      return availableSentences(report, nextAttempt)
    case 'saving':
      return { status: 'a delivery attempt has just ended', details: ['The result is being saved.'] }
    case 'acquired': {
      const { memberId, clientId, host } = record.holder
      const isLast = record.deliveryCount >= deliveryLimit
      return {
        status: 'a worker has it',
        details: [
          memberId === ''
            ? 'The previous leader delivered it. A worker may still be processing the record, so it stays locked to keep records with the same key in order.'
            : `${printable(`Member ${memberId} (${clientId} at ${host.replace(/^\//, '')})`)} has held it for ${duration(Math.max(0, atMs - record.sinceMs))}, since ${time(record.sinceMs)}.`,
          `This is attempt ${record.deliveryCount} of ${deliveryLimit}. The lock expires ${when(record.untilMs)}, unless the worker renews it.`,
          `If this attempt fails, ${isLast ? endText(report) : 'the record is delivered again'}.`
        ]
      }
    }
    case 'scheduled':
      return {
        status: 'it is scheduled for later',
        details: [`According to its deliver-at header, it is due ${when(record.untilMs)}.`]
      }
    case 'backoff':
      return {
        status: 'it is waiting for a retry',
        details: [
          `Attempt ${record.deliveryCount} failed. The backoff before ${nextAttempt} ends ${when(record.untilMs)}.`
        ]
      }
    case 'blocked': {
      const earlier = recordText({ ...report, offset: record.byOffset })
      return {
        status: 'it is waiting for an earlier record with the same key',
        details: [
          `The group delivers records in order by key, and ${earlier} is not done. \`gregor why ${earlier} --group ${report.groupId}\` explains that record.`
        ]
      }
    }
    case 'archiving':
      return {
        status: 'the group has given up on it',
        details: [
          `It is being written to ${report.deadLetterTopic ?? 'the dead-letter topic'}.`,
          ...(record.problem === undefined ? [] : [`The write has not succeeded yet: ${record.problem}`])
        ]
      }
  }
}

function availableSentences(report: LeaderReport, nextAttempt: string): RecordSentences {
  const { record, readyOffset, startOffset, stall } = report
  if (startOffset < 0) return { status: 'its leader cannot load the state of the group', details: [] }
  const status = 'it is waiting for a worker'
  if (stall !== undefined) return { status: 'it is waiting because its partition is stalled', details: [] }
  if (record.offset > readyOffset) return { status, details: [`The workers have reached offset ${readyOffset}.`] }
  // A record's headers and key take effect only after the leader has read the record.
  const next =
    record.state === 'unread' ? 'is the next record that the leader will read' : 'goes to the next worker that fetches'
  return { status, details: [`It ${next}, for ${nextAttempt}.`] }
}

const endText = ({ deadLetterTopic }: LeaderReport): string =>
  deadLetterTopic === undefined
    ? 'the record is dropped, because the group has no dead-letter topic'
    : `the record goes to ${deadLetterTopic}`

export function partitionFindings(report: LeaderReport): Finding[] {
  const place = `group ${report.groupId} in ${partitionText(report)}`
  const stall = stallFinding(report, `${place} receives no new records`)
  const findings = stall === undefined ? [] : [stall]
  if (report.problem === undefined) return findings
  return [problem(`${place}: ${report.problem}`, `check the logs on broker ${report.leader}`), ...findings]
}

function stallFinding({ stall, counts, leader, groupId }: LeaderReport, stalled: string): Finding | undefined {
  const waiting = counts.available + counts.scheduled + counts.backoff + counts.blocked + counts.archiving
  switch (stall) {
    case undefined:
      return undefined
    case 'locks':
      return remark(
        `${stalled}: its workers hold ${count(counts.acquired, 'record')}, which is the limit`,
        'make the workers acknowledge sooner, or raise share.partition.max.record.locks'
      )
    case 'waiting-records':
      return problem(
        `${stalled}: it has reached the limit of ${waiting} records that are scheduled, blocked by their key or waiting for a retry`,
        'send messages with long delays to a separate topic, add partitions, or raise group.share.partition.max.waiting.records'
      )
    case 'memory':
      return problem(
        `${stalled}: broker ${leader} has no memory left for the records of share groups`,
        'reduce the number of waiting records, or raise gregor.memory.max.bytes'
      )
    case 'large-batch':
      return problem(
        `${stalled}: the next batch is too large to search for deliver-at and expires-at headers`,
        `raise gregor.memory.max.bytes, or ignore these headers with \`gregor configs set group ${groupId} share.time.headers.enable=false\``
      )
    case 'open-transaction':
      return remark(
        `${stalled}: it reads only committed records, and a transaction is open`,
        'wait for the producer to commit or abort; `gregor transactions list` lists open transactions'
      )
  }
}
