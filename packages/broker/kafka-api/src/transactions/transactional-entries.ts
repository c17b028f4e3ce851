import { groupBy, Offset, type PartitionIndex, ProducerEpoch, ProducerId, TimestampMs } from '@gregor/base'
import { TransactionVersion } from '@gregor/coordinator'
import {
  attributesOf,
  BATCH_HEADER_BYTES,
  ErrorCode,
  errorInfo,
  isTransactional,
  MAGIC_V2,
  magicOf,
  producerEpochOf,
  producerIdOf
} from '@gregor/protocol'
import type { AppendEntry, AppendOutcome } from '@gregor/replication'
import { type Verdict, type VerificationPorts, verifyTargets } from './verification.ts'

export interface TransactionalEntry {
  /** The batch's index in the list of entries to append. */
  readonly entry: number
  readonly topic: string
  readonly partition: PartitionIndex
  readonly producerId: ProducerId
  readonly producerEpoch: ProducerEpoch
}

/** Returns the producer of a transactional batch, or undefined for any other batch. */
export function transactionOfBatch(
  records: Buffer
): Pick<TransactionalEntry, 'producerId' | 'producerEpoch'> | undefined {
  if (records.length < BATCH_HEADER_BYTES || magicOf(records) !== MAGIC_V2) return undefined
  if (!isTransactional(attributesOf(records))) return undefined
  return { producerId: ProducerId(producerIdOf(records)), producerEpoch: ProducerEpoch(producerEpochOf(records)) }
}

export interface TransactionalAppend {
  readonly transactionalId: string
  /** If true, the coordinator adds the partitions. If false, it only checks that they were added. */
  readonly adds: boolean
  readonly entries: readonly AppendEntry[]
  readonly transactional: readonly TransactionalEntry[]
}

/** Holds the entries that may be appended, and the outcome of each rejected entry, keyed by the entry's index. */
export interface VerifiedEntries {
  readonly entries: readonly AppendEntry[]
  readonly refused: ReadonlyMap<number, AppendOutcome>
}

const NO_OFFSET = Offset(-1)
const NO_TIMESTAMP = TimestampMs(-1)

const NONE_REFUSED: ReadonlyMap<number, AppendOutcome> = new Map()

/** Used for non-transactional batches, which do not need verification. */
export const unverified = (entries: readonly AppendEntry[]): VerifiedEntries => ({ entries, refused: NONE_REFUSED })

/** Verifies entries with the coordinator if necessary. Returns a promise only if the coordinator is queried. */
export function verifyEntries(
  ports: VerificationPorts,
  append: TransactionalAppend
): VerifiedEntries | Promise<VerifiedEntries> {
  const { transactionalId, adds, entries, transactional } = append
  // A valid request contains batches from only one producer.
  const byProducer = groupBy(transactional, ({ producerId, producerEpoch }) => `${producerId} ${producerEpoch}`)
  const judged = Array.from(byProducer.values(), (group) => {
    const { producerId, producerEpoch } = group[0]!
    const targets = group.map(({ entry, topic, partition }) => ({ topicId: entries[entry]!.topicId, topic, partition }))
    const verdicts = verifyTargets(ports, { transactionalId, producerId, producerEpoch, adds }, targets)
    return { group, verdicts }
  })
  const waits = judged.some(({ verdicts }) => verdicts instanceof Promise)
  if (!waits) return unverified(entries)
  return Promise.all(judged.map(async ({ group, verdicts }) => ({ group, verdicts: await verdicts }))).then((all) =>
    withVerdicts(ports, append, all)
  )
}

function withVerdicts(
  { replicas }: VerificationPorts,
  { entries, adds }: TransactionalAppend,
  judged: readonly { readonly group: readonly TransactionalEntry[]; readonly verdicts: readonly Verdict[] }[]
): VerifiedEntries {
  const guarded = [...entries]
  const refused = new Map<number, AppendOutcome>()
  for (const { group, verdicts } of judged) {
    for (const [index, { entry }] of group.entries()) {
      const { errorCode, guard: transactionGuard } = verdicts[index]!
      const requested = entries[entry]!
      if (errorCode === ErrorCode.NONE) {
        guarded[entry] = {
          ...requested,
          transactionGuard,
          transactionVersion: adds ? TransactionVersion.v2 : TransactionVersion.v1
        }
        continue
      }
      refused.set(entry, refusedOutcome(errorCode))
      if (errorInfo(errorCode).retriable) replicas.postpone(requested)
    }
  }
  return { entries: guarded.filter((_, index) => !refused.has(index)), refused }
}

/** Marks additional entries as rejected. `more` identifies them by their original index. */
export function alsoRefusing(verified: VerifiedEntries, more: VerifiedEntries['refused']): VerifiedEntries {
  if (more.size === 0) return verified
  const { entries, refused } = verified
  const places = Array.from({ length: entries.length + refused.size }, (_, place) => place).filter(
    (place) => !refused.has(place)
  )
  return { entries: entries.filter((_, index) => !more.has(places[index]!)), refused: new Map([...refused, ...more]) }
}

export function refusedOutcome(errorCode: number): AppendOutcome {
  return {
    errorCode,
    errorMessage: errorInfo(errorCode).message,
    baseOffset: NO_OFFSET,
    lastOffset: NO_OFFSET,
    logAppendTimeMs: NO_TIMESTAMP,
    logStartOffset: NO_OFFSET,
    leaderHint: undefined
  }
}

/** Merges the outcomes of appended and rejected entries, restoring the original order. */
export function withRefused(
  outcomes: readonly AppendOutcome[],
  { refused }: VerifiedEntries
): readonly AppendOutcome[] {
  if (refused.size === 0) return outcomes
  const appended = outcomes.values()
  const count = outcomes.length + refused.size
  return Array.from({ length: count }, (_, place) => refused.get(place) ?? (appended.next().value as AppendOutcome))
}
