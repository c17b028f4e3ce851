import type { FetchPosition, TopicPartition } from '@gregor/client'
import { crc32c, type KafkaRecord, readTimeHeader } from '@gregor/protocol'
import { recordText } from './queue.ts'

/** What a broker writes when a group gives a record up (KIP-1191). */
export interface DeadLetter {
  /** Where the letter itself is. */
  readonly place: FetchPosition
  readonly diedMs: number
  readonly group: string
  /** Where the record is, or was. */
  readonly source: FetchPosition
  readonly tries: number | null
  readonly reason: string
  /** Undefined = the group makes no copies, or the record was too large. */
  readonly copy: Job | undefined
  /** The letter as it is in its topic. */
  readonly record: Job
}

export type Job = Pick<KafkaRecord, 'key' | 'value' | 'headers'>

const prefix = '__dlq.errors.'

/** Short forms of the messages of brokers. */
const reasons = new Map<string | undefined, string>([
  ['Offset rejected by client.', 'rejected'],
  ['Offset delivery count exceeded the threshold.', 'no tries left'],
  ['Offset expired before it was delivered.', 'expired'],
  ['Offset has a deliver-at or expires-at header that cannot be read.', 'unreadable time'],
  ['Offset is due later than its topic keeps records.', 'delay beyond retention'],
  ['Offset was deleted from its topic before it was due.', 'deleted before its time']
])

/** The last header of that name, as text. */
export const headerText = ({ headers }: Job, name: string): string | undefined =>
  headers.findLast(({ key }) => key === name)?.value?.toString()

/** Undefined for a record that is no dead letter: anybody may write to the topic. */
export function letterOf({ topic, partition }: TopicPartition, record: KafkaRecord): DeadLetter | undefined {
  const text = (name: string): string | undefined => headerText(record, prefix + name)
  const number = (name: string): number | undefined =>
    /^\d{1,16}$/.test(text(name) ?? '') ? Number(text(name)) : undefined
  const [group, from, fromPartition, offset] = [text('group'), text('topic'), number('partition'), number('offset')]
  if (group === undefined || from === undefined || fromPartition === undefined || offset === undefined) return undefined
  const { key, value } = record
  const headers = record.headers.filter((header) => !header.key.startsWith(prefix))
  return {
    place: { topic, partition, offset: record.offset },
    diedMs: record.timestamp,
    group,
    source: { topic: from, partition: fromPartition, offset },
    tries: number('delivery.count') ?? null,
    reason: reasons.get(text('message')) ?? text('message') ?? '',
    copy: key === null && value === null && headers.length === 0 ? undefined : { key, value, headers },
    record
  }
}

/** The record of a dead letter, and where it was found. */
export interface FoundJob extends Job {
  readonly from: 'source' | 'copy'
}

/** The record at the source is complete, but it may be another one if its topic was deleted and made again. */
export function jobOf({ copy }: DeadLetter, source: Job | undefined): FoundJob | undefined {
  const isSame = (a: Buffer | null, b: Buffer | null): boolean => a === null || (b !== null && a.equals(b))
  if (
    source !== undefined &&
    (copy === undefined || (isSame(copy.key, source.key) && isSame(copy.value, source.value)))
  )
    return { key: source.key, value: source.value, headers: source.headers, from: 'source' }
  return copy && { ...copy, from: 'copy' }
}

/** The header of a job that was sent again which names the record that had died. */
export const originHeader = 'redriven-from'

/** Two jobs can have died at one offset, if their topic was deleted and made again. */
export const jobName = (origin: string, job: Job | undefined): string =>
  [origin, ...[job?.key, job?.value].map((bytes) => bytes && crc32c(bytes))].join()

/** The job as it is sent again: it counts the redrives, and loses the times that have passed or would kill it again. */
export function redriven(job: Job, source: FetchPosition, nowMs: number, retentionMs: number): Job {
  const before = Number(/^\d{1,9}$/.exec(headerText(job, 'redriven') ?? '')?.[0] ?? 0)
  const dropped = ['redriven', originHeader, ...(hasExpired(job, nowMs) ? ['expires-at'] : [])]
  const delayMs = delayMsOf(job, nowMs)
  if (!(delayMs > 0 && delayMs <= retentionMs)) dropped.push('deliver-at')
  const kept = job.headers.filter(({ key }) => !dropped.includes(key))
  return {
    key: job.key,
    value: job.value,
    headers: [
      ...kept,
      { key: originHeader, value: Buffer.from(recordText(source)) },
      { key: 'redriven', value: Buffer.from(String(before + 1)) }
    ]
  }
}

/** A time that cannot be read counts as passed: it would make the job a dead letter again. */
function hasExpired({ headers }: Job, nowMs: number): boolean {
  const value = headers.findLast(({ key }) => key === 'expires-at')?.value
  return value !== undefined && !(readTimeHeader(value) > nowMs)
}

/** How long the job still has to wait. NaN if its time cannot be read. */
export function delayMsOf({ headers }: Job, nowMs: number): number {
  const value = headers.findLast(({ key }) => key === 'deliver-at')?.value
  return value === undefined ? 0 : readTimeHeader(value) - nowMs
}

/** What the user should know about the times of a job that is sent again. */
export function timeNotes(job: Job, nowMs: number, retentionMs: number): string[] {
  const delayMs = delayMsOf(job, nowMs)
  const notes = hasExpired(job, nowMs) ? ['without its expires-at'] : []
  if (Number.isNaN(delayMs)) notes.push('runs at once: its deliver-at cannot be read')
  else if (delayMs > retentionMs) notes.push('runs at once: its deliver-at is beyond the retention')
  else if (delayMs > 0) notes.push('waits for its deliver-at')
  return notes
}
