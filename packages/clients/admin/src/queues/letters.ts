import type { FetchPosition, TopicPartition } from '@gregor/client'
import { crc32c, type KafkaRecord, readTimeHeader } from '@gregor/protocol'
import { recordText } from './queue.ts'

/** The record that a broker writes when a share group gives up on a message (KIP-1191). */
export interface DeadLetter {
  /** The position of the dead letter itself. */
  readonly place: FetchPosition
  readonly diedMs: number
  readonly group: string
  /** The position of the original record, which may have been deleted. */
  readonly source: FetchPosition
  readonly tries: number | null
  readonly reason: string
  /** The error of the last failed attempt, or null if none is known. */
  readonly error: string | null
  /** Undefined if the group does not copy records, or if the record was too large. */
  readonly copy: Message | undefined
  readonly record: Message
}

export type Message = Pick<KafkaRecord, 'key' | 'value' | 'headers'>

const prefix = '__dlq.errors.'

const reasons = new Map<string | undefined, string>([
  ['Offset rejected by client.', 'rejected'],
  ['Offset delivery count exceeded the threshold.', 'no tries left'],
  ['Offset expired before it was delivered.', 'expired'],
  ['Offset has a deliver-at or expires-at header that cannot be read.', 'unreadable time'],
  ['Offset is scheduled for delivery after the retention period of its topic.', 'delay beyond retention'],
  // Stored dead letters may have this older message for the same cause.
  ['Offset is due later than its topic keeps records.', 'delay beyond retention'],
  ['Offset was deleted from its topic before it was due.', 'deleted before its time']
])

export const headerText = ({ headers }: Message, name: string): string | undefined =>
  headers.findLast(({ key }) => key === name)?.value?.toString()

/** Returns undefined if the record is not a dead letter, which can happen since any producer may write to the topic. */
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
    error: text('detail') ?? null,
    copy: key === null && value === null && headers.length === 0 ? undefined : { key, value, headers },
    record
  }
}

const ERROR_WORDS = /error|exception|fatal|fail|panic/i

/** Shortens an error text to its first line and the later line that most likely names the cause. */
export function errorSummary(error: string): string {
  const [first = '', ...rest] = error.split(/[\r\n]+/).filter((line) => line.trim() !== '')
  // The frames of a stack trace are indented.
  const messages = rest.filter((line) => !/^\s/.test(line))
  const cause = messages.findLast((line) => ERROR_WORDS.test(line)) ?? messages.at(-1)
  return cause === undefined ? first : `${first}: ${cause}`
}

export interface FoundMessage extends Message {
  readonly from: 'source' | 'copy'
}

/** Prefers the original record, which is complete. If the copy differs from it, the topic must have been recreated. */
export function messageOf({ copy }: DeadLetter, source: Message | undefined): FoundMessage | undefined {
  const isSame = (a: Buffer | null, b: Buffer | null): boolean => a === null || (b !== null && a.equals(b))
  if (source && (copy === undefined || (isSame(copy.key, source.key) && isSame(copy.value, source.value))))
    return { key: source.key, value: source.value, headers: source.headers, from: 'source' }
  return copy && { ...copy, from: 'copy' }
}

/** In a resent message, this header holds the position of the original record. */
export const originHeader = 'redriven-from'

/** Includes checksums, because two messages can have the same offset if their topic was deleted and recreated. */
export const messageName = (origin: string, message: Message | undefined): string =>
  [origin, ...[message?.key, message?.value].map((bytes) => bytes && crc32c(bytes))].join()

/**
 * Increments the redrive count. Removes any time header that is in the past or that would cause the message to be
 * dead-lettered again.
 */
export function redriven(message: Message, source: FetchPosition, nowMs: number, retentionMs: number): Message {
  const before = Number(/^\d{1,9}$/.exec(headerText(message, 'redriven') ?? '')?.[0] ?? 0)
  const dropped = ['redriven', originHeader, ...(hasExpired(message, nowMs) ? ['expires-at'] : [])]
  const delayMs = delayMsOf(message, nowMs)
  if (!(delayMs > 0 && delayMs <= retentionMs)) dropped.push('deliver-at')
  const kept = message.headers.filter(({ key }) => !dropped.includes(key))
  const origin = { key: originHeader, value: Buffer.from(recordText(source)) }
  const counter = { key: 'redriven', value: Buffer.from(String(before + 1)) }
  return { key: message.key, value: message.value, headers: [...kept, origin, counter] }
}

/** An unparsable time counts as expired, because it would cause the message to be dead-lettered again. */
function hasExpired({ headers }: Message, nowMs: number): boolean {
  const value = headers.findLast(({ key }) => key === 'expires-at')?.value
  return value !== undefined && !(readTimeHeader(value) > nowMs)
}

/** Returns the remaining delay of a message, or NaN if its deliver-at header cannot be parsed. */
export function delayMsOf({ headers }: Message, nowMs: number): number {
  const value = headers.findLast(({ key }) => key === 'deliver-at')?.value
  return value === undefined ? 0 : readTimeHeader(value) - nowMs
}

/** Returns notes that tell the user how the time headers of a resent message are handled. */
export function timeNotes(message: Message, nowMs: number, retentionMs: number): string[] {
  const delayMs = delayMsOf(message, nowMs)
  const notes = hasExpired(message, nowMs) ? ['without its expires-at'] : []
  if (Number.isNaN(delayMs)) notes.push('runs immediately: its deliver-at cannot be parsed')
  else if (delayMs > retentionMs) notes.push('runs immediately: its deliver-at is beyond the retention period')
  else if (delayMs > 0) notes.push('waits for its deliver-at')
  return notes
}
