import { type ClientContext, endOffsets, fetchAt, KafkaError, retry } from '@gregor/client'
import { ErrorCode, type KafkaRecord } from '@gregor/protocol'
import { replay } from '@gregor/runtime/replay'
import { type Copy, originText, ownHeadersOf, parseCopy } from '../run/rejected.ts'
import type { Discard, Ledger } from './ledger.ts'

export interface CopySource {
  readonly topic: string
  /** The tasks of a query share the topic. */
  readonly isOwn: (copy: Copy) => boolean
  /** For a ledger of the past, where the topic ended then. */
  readonly end?: number | undefined
}

/** The owner of a query needs only Write on its topic for rejected records. */
export async function mayRead(context: ClientContext, topic: string): Promise<boolean> {
  const place = { topic, partition: 0 }
  try {
    await retry(context, async () => {
      const [end] = await endOffsets(context.cluster, [place])
      await fetchAt(context.cluster, { ...place, offset: end!.offset }, { bytesMax: 1 })
    })
    return true
  } catch (error) {
    if (error instanceof KafkaError && error.code === ErrorCode.TOPIC_AUTHORIZATION_FAILED) return false
    throw error
  }
}

const endOf = async (context: ClientContext, topic: string): Promise<number> =>
  (await retry(context, () => endOffsets(context.cluster, [{ topic, partition: 0 }])))[0]!.offset

const topicIdOf = async (context: ClientContext, topic: string): Promise<string> =>
  (await retry(context, () => context.cluster.topic(topic))).topicId

/** The list is part of every checkpoint. */
const DISCARDS_MAX = 100

/** Returns the ledger's discards, with one more for the records that it counts. */
export async function discardsAfter(
  context: ClientContext,
  topic: string,
  ledger: Ledger
): Promise<readonly Discard[]> {
  const { rejectedRecords, rejectedFrom, discards = [] } = ledger
  if (rejectedRecords === 0) return discards
  const [topicId, end] = await Promise.all([topicIdOf(context, topic), endOf(context, topic)])
  return [...discards, { rejectedRecords, rejectedFrom, topicId, end }].slice(-DISCARDS_MAX)
}

/** Returns the copies of the records that a stream with one task lacks, including the discarded ones. */
export async function* lackedCopies(context: ClientContext, topic: string, ledger: Ledger): AsyncGenerator<Copy[]> {
  const source = { topic, isOwn: () => true }
  for (const discard of ledger.discards ?? [])
    if (discard.topicId === (await topicIdOf(context, topic)))
      yield* countedCopies(context, { ...source, end: discard.end }, discard)
  yield* countedCopies(context, source, ledger)
}

/** Returns the copies of the records that a ledger counts, oldest first. Expired copies are missing. */
export async function* countedCopies(
  context: ClientContext,
  { topic, isOwn, end: knownEnd }: CopySource,
  { rejectedRecords, rejectedFrom: from = 0, replaced }: Ledger
): AsyncGenerator<Copy[]> {
  if (rejectedRecords === 0) return
  const place = { topic, partition: 0 }
  const end = knownEnd ?? (await endOf(context, topic))
  const skipped = new Set(replaced)
  // The last fetch can reach beyond the end.
  const isCounted = (copy: Copy): boolean =>
    copy.record.offset < end && isOwn(copy) && !skipped.has(originText(copy.origin))
  async function* pages(start: number): AsyncGenerator<Copy[]> {
    for await (const { records } of replay(context, place, { from: start, end }))
      yield [...records].flatMap((record) => parseCopy(record) ?? []).filter(isCounted)
  }
  // The first copy is found by its offset, because retention may delete others between the two passes.
  const offsets: number[] = []
  for await (const page of pages(from)) {
    for (const { record } of page) offsets.push(record.offset)
    if (offsets.length > 2 * rejectedRecords) offsets.splice(0, offsets.length - rejectedRecords)
  }
  const first = offsets[Math.max(0, offsets.length - rejectedRecords)]
  if (first !== undefined) yield* pages(first)
}

/** Returns the record as the query first read it, or undefined if it can no longer be had. */
export async function originalOf(context: ClientContext, copy: Copy): Promise<KafkaRecord | undefined> {
  const { record, origin, timestamp, isWhole } = copy
  const { offset, ...place } = origin
  if (!isWhole) return undefined
  if (timestamp !== undefined) return { ...record, offset, timestamp, headers: ownHeadersOf(record) }
  // Release 0.3.0 did not copy the timestamp. The value tells whether the offset still holds the same record.
  const [{ offset: end } = { offset: 0 }] = await retry(context, () => endOffsets(context.cluster, [place]))
  for await (const { records } of replay(context, place, { from: offset, end: Math.min(end, offset + 1) })) {
    const found = [...records].find((other) => other.offset === offset)
    if (found?.value?.toString('latin1') === record.value?.toString('latin1')) return found
  }
  return undefined
}
