import type { Report, Session } from '@gregor/admin'
import { printable } from '@gregor/admin/format/table'
import { type DeadLetter, DeadLetterReader, recordText } from '@gregor/admin/queues'
import { queueFacts, type QueueFacts, queueFindings, type RecordSentences, recordSentences } from '@gregor/admin/why'
import { count, time } from '@gregor/base/format'
import {
  type Address,
  endOffsets,
  type FetchPosition,
  ifAllowed,
  logPlace,
  offsetsAt,
  partitionText
} from '@gregor/client'
import { adviceLines } from './why-queue.ts'

type RecordQuestion = FetchPosition & { readonly group: string }

export interface RecordFacts {
  readonly question: RecordQuestion
  readonly queue: Pick<QueueFacts, 'partitions' | 'reports' | 'offsetReset'>
  readonly logStart: number
  readonly logEnd: number
  /** Its dead letter, if one was found. */
  readonly death: { readonly letter: DeadLetter; readonly wasRedriven: boolean } | undefined
}

/** `gregor why TOPIC-PARTITION@OFFSET`. */
export async function explainRecord(
  session: Session,
  question: RecordQuestion,
  admin: Address | undefined
): Promise<Report> {
  const { cluster } = session
  const [start] = await offsetsAt(cluster, [question], logPlace.earliest)
  const [end] = await endOffsets(cluster, [question])
  const queue = await queueFacts(session, question, admin)
  const mayBeDead =
    queue.deadLetterTopic !== undefined && (queue.reports.partitions[0]?.record.state ?? 'done') === 'done'
  const death = mayBeDead && question.offset < end!.offset ? await ifAllowed(deathOf(session, question)) : undefined
  const { status, details } = judgeRecord({ question, queue, logStart: start!.offset, logEnd: end!.offset, death })
  const { reports, partitions } = queue
  const isOver = death !== undefined || question.offset < (partitions[0]?.startOffset ?? 0)
  const findings = isOver ? [] : queueFindings(queue)
  return {
    json: {
      ...question,
      status,
      details,
      report: reports.partitions[0] ?? null,
      deadLetter: death?.letter.place ?? null,
      findings,
      missing: reports.missing
    },
    text: [
      `${recordText(question)} in group ${question.group}: ${status}`,
      ...details,
      ...adviceLines(queue, findings)
    ].join('\n'),
    healthy: findings.every(({ level }) => level !== 'problem')
  }
}

async function deathOf(session: Session, question: RecordQuestion): Promise<RecordFacts['death']> {
  const mailbox = await DeadLetterReader.open(session, question.group)
  for await (const letter of mailbox.letters({ withRedriven: true }))
    if (recordText(letter.source) === recordText(question)) return { letter, wasRedriven: mailbox.wasRedriven(letter) }
  return undefined
}

export function judgeRecord(facts: RecordFacts): RecordSentences {
  const { question, queue, logStart, logEnd, death } = facts
  const name = partitionText(question)
  const [report] = queue.reports.partitions
  const startOffset = report?.startOffset ?? queue.partitions[0]?.startOffset ?? null
  if (question.offset >= logEnd)
    return { status: 'there is no such record yet', details: [`The next record of ${name} gets offset ${logEnd}.`] }
  const isDone = report === undefined ? question.offset < (startOffset ?? 0) : report.record.state === 'done'
  if (death !== undefined && (isDone || report === undefined)) return deathSentences(death)
  if (question.offset < logStart)
    return {
      status: 'it is deleted',
      details: [`${name} begins at offset ${logStart}. Retention deletes records whether they are done or not.`]
    }
  if (isDone) return doneSentences(facts, startOffset!)
  if (report !== undefined) return recordSentences(report)
  if (startOffset === null)
    return { status: `the group has not read ${name} yet`, details: [beginningText(queue.offsetReset)] }
  const isFirst = question.offset === startOffset
  const noHolder =
    queue.reports.missing.length === 0 ? ['No worker has it: none has fetched from the leader lately.'] : []
  return {
    status: isFirst ? 'it is not done' : 'it may not be done',
    details: [...noHolder, `The first record that is not done is ${isFirst ? 'this one' : `at offset ${startOffset}`}.`]
  }
}

function deathSentences({ letter, wasRedriven }: NonNullable<RecordFacts['death']>): RecordSentences {
  const tries = letter.tries ? `, after ${count(letter.tries, 'try', 'tries')}` : ''
  return {
    status: 'it is a dead letter',
    details: [
      `The group gave it up at ${time(letter.diedMs)}${tries}: ${printable(letter.reason)}.`,
      wasRedriven ? 'It was sent again, as a new record.' : `\`gregor queue redrive ${letter.group}\` sends it again.`
    ]
  }
}

/** Brokers remember that a record is done, but not why. */
function doneSentences({ question, queue }: RecordFacts, startOffset: number): RecordSentences {
  const { group, topic, partition, offset } = question
  const details = ['A worker has accepted it, or the group has dropped it. It is not delivered again.']
  if (offset >= startOffset || queue.offsetReset === 'earliest') return { status: 'it is done', details }
  return {
    status: 'it is done, or was skipped',
    details: [
      ...details,
      `If it was written before the first worker came, the group has skipped it${queue.offsetReset === undefined ? ', unless share.auto.offset.reset is earliest' : `: share.auto.offset.reset is ${queue.offsetReset}`}.`,
      `To go back, stop the workers and run \`gregor groups reset-offsets ${group} --topic ${topic}:${partition} --to-offset ${offset}\`.`
    ]
  }
}

function beginningText(offsetReset: string | undefined): string {
  if (offsetReset === 'earliest') return 'Its first worker begins with the oldest record.'
  if (offsetReset === 'latest')
    return 'Its first worker will skip this record, because share.auto.offset.reset is latest. `gregor queue setup` changes that.'
  return 'Its config share.auto.offset.reset says where its first worker begins.'
}
