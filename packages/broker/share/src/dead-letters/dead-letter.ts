import type { KafkaRecord, NewRecord } from '@gregor/protocol'
import type { Cause } from '../core/share-state.ts'

export interface Origin {
  readonly groupId: string
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly deliveryCount: number
  readonly cause: Cause
  /** The error of the last failed attempt. */
  readonly errorText?: string | undefined
}

const PREFIX = '__dlq.errors.'
/** Kafka does not write this header. */
const DETAIL = `${PREFIX}detail`

/** The first two messages are the same as Kafka's. */
const MESSAGES: Readonly<Record<Cause, string>> = {
  rejected: 'Offset rejected by client.',
  'delivery-limit': 'Offset delivery count exceeded the threshold.',
  expired: 'Offset expired before it was delivered.',
  'unreadable-time': 'Offset has a deliver-at or expires-at header that cannot be read.',
  'beyond-retention': 'Offset is scheduled for delivery after the retention period of its topic.',
  deleted: 'Offset was deleted from its topic before it was due.'
}

/** A saved cause may come from a later release. */
export const knownCause = (saved: string | undefined): Cause | undefined =>
  saved !== undefined && Object.hasOwn(MESSAGES, saved) ? (saved as Cause) : undefined

/**
 * Builds the dead letter for a record (KIP-1191), including a copy of the record if one is given. If the dead letter
 * would exceed `bytesMax`, the error text is omitted. If that is not enough, the copy is omitted instead, and as a last
 * resort both are.
 */
export function deadLetter(
  origin: Origin,
  {
    timestamp,
    copy,
    bytesMax
  }: { readonly timestamp: number; readonly copy: KafkaRecord | undefined; readonly bytesMax: number }
): NewRecord {
  const complete = build(origin, timestamp, copy)
  if (letterBytes(complete) <= bytesMax) return complete
  const withoutError = { ...origin, errorText: undefined }
  const smaller = [build(withoutError, timestamp, copy), build(origin, timestamp)]
  return smaller.find((letter) => letterBytes(letter) <= bytesMax) ?? build(withoutError, timestamp)
}

function build(origin: Origin, timestamp: number, copy?: KafkaRecord): NewRecord {
  const { topic, partition, offset, groupId: group, deliveryCount, cause, errorText } = origin
  const fields = { topic, partition, offset, group, 'delivery.count': deliveryCount, message: MESSAGES[cause] }
  const ours = Object.entries(fields).map(([name, value]) => ({
    key: PREFIX + name,
    value: Buffer.from(String(value))
  }))
  if (errorText !== undefined) ours.push({ key: DETAIL, value: Buffer.from(errorText) })
  const theirs = copy?.headers.filter(({ key }) => key !== DETAIL && ours.every((header) => header.key !== key)) ?? []
  return { timestamp, key: copy?.key ?? null, value: copy?.value ?? null, headers: [...theirs, ...ours] }
}

/** Whether a dead letter still holds the copy that it was built with. */
export const hasCopy = ({ key, value }: NewRecord, copy: KafkaRecord | undefined): boolean =>
  copy !== undefined && key === copy.key && value === copy.value

/** An upper bound on the record's size in a batch. */
export function letterBytes({ key, value, headers = [] }: NewRecord): number {
  const ofHeaders = headers.reduce(
    (sum, header) => sum + 10 + Buffer.byteLength(header.key) + (header.value?.length ?? 0),
    0
  )
  return 32 + (key?.length ?? 0) + (value?.length ?? 0) + ofHeaders
}
