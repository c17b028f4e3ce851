import { count, printable, time } from '@gregor/base/format'
import { endOffsets, type FetchPosition, ifAllowed, logPlace, offsetsAt, partitionText } from '@gregor/client'
import { retryWhileMoving } from '../groups/coordinator.ts'
import { finding } from '../health/finding.ts'
import { operation } from '../operation.ts'
import { DeadLetterReader } from '../queues/dead-letter-reader.ts'
import type { DeadLetter } from '../queues/letters.ts'
import { recordText } from '../queues/queue.ts'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'
import { requirePartition } from '../topics/require-partition.ts'
import { queueFacts, type QueueFacts, queueFindings } from './queue-facts.ts'
import { leaderReport } from './share-reports.ts'
import { type RecordSentences, recordSentences } from './share-sentences.ts'

type RecordQuestion = FetchPosition & { readonly group: string }

export interface RecordFacts {
  readonly question: RecordQuestion
  readonly queue: Pick<QueueFacts, 'partitions' | 'reports' | 'offsetReset'>
  readonly logStart: number
  readonly logEnd: number
  /** The record's dead letter, if one was found. */
  readonly deadLetter: { readonly letter: DeadLetter; readonly wasRedriven: boolean } | undefined
}

const positionFields = { ...s.partitionInput, offset: s.integer('The offset.', { min: 0 }) }

export const explainRecord = operation({
  name: 'why record',
  summary:
    "Explains the delivery state of one record in a share group. To see the record's dead letter, the caller also needs Read on the dead-letter topic.",
  route: 'GET /why/queues/{group}/records/{topic}/{partition}/{offset}',
  permission: { group: 'Describe', topic: 'Describe' },
  input: s.object({ group: s.name('The share group.'), ...positionFields }),
  result: s.object({
    group: s.string(),
    ...positionFields,
    status: s.string('A short description of the state of the record.'),
    details: s.array(s.string()),
    report: s.nullable(leaderReport),
    deadLetter: s.nullable(s.object(positionFields, 'The position of its dead letter.')),
    findings: s.array(finding),
    missing: s.array(s.string(), "The reasons why the leader's report may be missing.")
  }),
  async run(session, question) {
    const { cluster } = session
    await requirePartition(cluster, question)
    const [start] = await offsetsAt(cluster, [question], logPlace.earliest)
    const [end] = await endOffsets(cluster, [question])
    const queue = await retryWhileMoving(session, () => queueFacts(session, question))
    const mayBeDead =
      queue.deadLetterTopic !== undefined && (queue.reports.partitions[0]?.record.state ?? 'done') === 'done'
    const deadLetter =
      mayBeDead && question.offset < end!.offset ? await ifAllowed(findDeadLetter(session, question)) : undefined
    const sentences = judgeRecord({ question, queue, logStart: start!.offset, logEnd: end!.offset, deadLetter })
    const { reports, partitions } = queue
    const isOver = deadLetter !== undefined || question.offset < (partitions[0]?.startOffset ?? 0)
    const findings = isOver ? [] : queueFindings(queue)
    const [report = null] = reports.partitions
    const position = deadLetter?.letter.place ?? null
    return { ...question, ...sentences, report, deadLetter: position, findings, missing: reports.missing }
  }
})

async function findDeadLetter(session: Session, question: RecordQuestion): Promise<RecordFacts['deadLetter']> {
  const reader = await DeadLetterReader.open(session, question.group)
  for await (const letter of reader.letters({ withRedriven: true }))
    if (recordText(letter.source) === recordText(question)) return { letter, wasRedriven: reader.wasRedriven(letter) }
  return undefined
}

export function judgeRecord(facts: RecordFacts): RecordSentences {
  const { question, queue, logStart, logEnd, deadLetter } = facts
  const name = partitionText(question)
  const [report] = queue.reports.partitions
  const startOffset = report?.startOffset ?? queue.partitions[0]?.startOffset ?? null
  if (question.offset >= logEnd)
    return {
      status: 'there is no such record yet',
      details: [`The next record written to ${name} will have offset ${logEnd}.`]
    }
  const isDone = report === undefined ? question.offset < (startOffset ?? 0) : report.record.state === 'done'
  if (deadLetter !== undefined && (isDone || report === undefined)) return deadLetterSentences(deadLetter)
  if (question.offset < logStart)
    return {
      status: 'it has been deleted',
      details: [
        `${name} begins at offset ${logStart}. Retention deletes records whether or not they have been processed.`
      ]
    }
  if (isDone) return doneSentences(facts, startOffset!)
  if (report !== undefined) return recordSentences(report)
  if (startOffset === null)
    return { status: `the group has not read ${name} yet`, details: [beginningText(queue.offsetReset)] }
  const isFirst = question.offset === startOffset
  const noHolder =
    queue.reports.missing.length === 0
      ? ['No worker holds it, because no worker has fetched from the leader recently.']
      : []
  return {
    status: isFirst ? 'it is not done' : 'it may not be done',
    details: [...noHolder, `The oldest unfinished record is ${isFirst ? 'this one' : `at offset ${startOffset}`}.`]
  }
}

function deadLetterSentences({ letter, wasRedriven }: NonNullable<RecordFacts['deadLetter']>): RecordSentences {
  const tries = letter.tries ? `, after ${count(letter.tries, 'try', 'tries')}` : ''
  return {
    status: 'it is a dead letter',
    details: [
      `The group gave up on it at ${time(letter.diedMs)}${tries}: ${printable(letter.reason)}.`,
      ...(letter.error === null ? [] : errorLines(letter.error)),
      wasRedriven
        ? 'It was resent as a new record.'
        : `Run \`gregor queue redrive ${letter.group} ${recordText(letter.source)} --execute\` to resend it.`
    ]
  }
}

function errorLines(error: string): string[] {
  const [first, ...rest] = error.split(/\r?\n/).map((line) => printable(line.replaceAll('\t', '  ')))
  return [`Error: ${first}`, ...rest.map((line) => `  ${line}`)]
}

/** Brokers store only that a record is finished. They do not store why. */
function doneSentences({ question, queue }: RecordFacts, startOffset: number): RecordSentences {
  const { group, topic, partition, offset } = question
  const details = ['A worker accepted it, or the group dropped it. It will not be delivered again.']
  if (offset >= startOffset || queue.offsetReset === 'earliest') return { status: 'it is done', details }
  return {
    status: 'it is done, or was skipped',
    details: [
      ...details,
      `If it was written before the first worker joined, the group skipped it${queue.offsetReset === undefined ? ', unless share.auto.offset.reset is earliest' : `: share.auto.offset.reset is ${queue.offsetReset}`}.`,
      `To deliver it, stop the workers and run \`gregor groups reset-offsets ${group} --topic ${topic}:${partition} --to-offset ${offset}\`.`
    ]
  }
}

function beginningText(offsetReset: string | undefined): string {
  if (offsetReset === 'earliest') return "The group's first worker will start with the oldest record."
  if (offsetReset === 'latest')
    return "The group's first worker will skip this record, because share.auto.offset.reset is latest. Run `gregor queue setup` to change this setting."
  return "The group's config share.auto.offset.reset determines where its first worker starts."
}
