import { count, duration, time } from '@gregor/base/format'
import { partitionText } from '@gregor/client'
import { printable } from '../format/table.ts'
import { type Finding, problem, remark } from '../health/finding.ts'
import { recordText } from '../queues/queue.ts'
import type { LeaderReport } from './share-reports.ts'

/** The state of a record in a few words, and then what it waits for and what happens next. */
export interface RecordSentences {
  readonly status: string
  readonly details: readonly string[]
}

export function recordSentences(report: LeaderReport): RecordSentences {
  const { record, atMs, deliveryLimit } = report
  const nextTry = `try ${record.deliveryCount + 1} of ${deliveryLimit}`
  const when = (ms: number): string => `in ${duration(Math.max(0, ms - atMs))}, at ${time(ms)}`
  switch (record.state) {
    case 'done':
      return { status: 'it is done', details: ['The group does not deliver it again.'] }
    case 'not-written':
      return { status: 'it is not there yet', details: [`The group can read up to offset ${report.endOffset - 1}.`] }
    case 'unread':
    case 'available':
      return turnSentences(report, nextTry)
    case 'saving':
      return { status: 'a try has just ended', details: ['The result is being saved.'] }
    case 'acquired': {
      const { memberId, clientId, host } = record.holder
      const isLast = record.deliveryCount >= deliveryLimit
      return {
        status: 'a worker has it',
        details: [
          memberId === ''
            ? 'The previous leader delivered it. A worker may still be running it, so the order of its key keeps it locked.'
            : `${printable(`Member ${memberId} (${clientId} at ${host.replace(/^\//, '')})`)} has had it for ${duration(Math.max(0, atMs - record.sinceMs))}, since ${time(record.sinceMs)}.`,
          `This is try ${record.deliveryCount} of ${deliveryLimit}. The lock ends ${when(record.untilMs)}, unless the worker renews it.`,
          `If this try fails, ${isLast ? endText(report) : 'the record is delivered again'}.`
        ]
      }
    }
    case 'scheduled':
      return {
        status: 'it waits for its time',
        details: [`Its header deliver-at lets it out ${when(record.untilMs)}.`]
      }
    case 'backoff':
      return {
        status: 'it waits for another try',
        details: [`Try ${record.deliveryCount} has failed. The pause before ${nextTry} ends ${when(record.untilMs)}.`]
      }
    case 'blocked': {
      const earlier = recordText({ ...report, offset: record.byOffset })
      return {
        status: 'it waits for an earlier record of its key',
        details: [
          `The group keeps the order by key, and ${earlier} is not done. \`gregor why ${earlier} --group ${report.groupId}\` explains that one.`
        ]
      }
    }
    case 'archiving':
      return {
        status: 'it is given up',
        details: [
          `It is on its way to ${report.deadLetterTopic ?? 'the dead letters'}.`,
          ...(record.problem === undefined ? [] : [`It has not arrived: ${record.problem}`])
        ]
      }
  }
}

function turnSentences({ record, readyOffset, startOffset, stall }: LeaderReport, nextTry: string): RecordSentences {
  if (startOffset < 0) return { status: 'its leader cannot load the state of the group', details: [] }
  const status = 'it waits for a worker'
  if (stall !== undefined) return { status: 'it waits, because its partition is held up', details: [] }
  if (record.offset > readyOffset) return { status, details: [`The workers have come to offset ${readyOffset}.`] }
  // Its headers and its key count only from when the leader reads it.
  const next = record.state === 'unread' ? 'is the next that the leader looks at' : 'goes to the next worker that asks'
  return { status, details: [`It ${next}, for ${nextTry}.`] }
}

const endText = ({ deadLetterTopic }: LeaderReport): string =>
  deadLetterTopic === undefined
    ? 'the record is dropped, because the group has no topic for dead letters'
    : `the record goes to ${deadLetterTopic}`

/** What keeps a whole partition from delivering. */
export function partitionFindings(report: LeaderReport): Finding[] {
  const place = `group ${report.groupId} in ${partitionText(report)}`
  const fault =
    report.problem === undefined
      ? []
      : [problem(`${place}: ${report.problem}`, `see the log of broker ${report.leader}`)]
  return [...fault, ...stallFindings(report, `${place} gets no new records`)]
}

function stallFindings({ stall, counts, leader }: LeaderReport, stalled: string): Finding[] {
  const waiting = counts.available + counts.scheduled + counts.backoff + counts.blocked + counts.archiving
  switch (stall) {
    case undefined:
      return []
    case 'locks':
      return [
        remark(
          `${stalled}: its workers hold ${count(counts.acquired, 'record')}, which is the limit`,
          'let the workers acknowledge sooner, or raise share.partition.max.record.locks'
        )
      ]
    case 'waiting-records':
      return [
        problem(
          `${stalled}: ${waiting} wait for their time, their key or another try, which is the limit`,
          'send jobs for much later to a topic of their own, add partitions, or raise group.share.partition.max.waiting.records'
        )
      ]
    case 'memory':
      return [
        problem(
          `${stalled}: broker ${leader} has no memory left for the records of share groups`,
          'let fewer records wait, or raise gregor.memory.max.bytes'
        )
      ]
    case 'open-transaction':
      return [
        remark(
          `${stalled}: it reads only committed ones, and a transaction is open`,
          'wait for the producer to end it; the console lists open transactions'
        )
      ]
  }
}
