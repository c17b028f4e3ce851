import { err, NO_EPOCH, Offset, ok, pause, TimestampMs, type LeaderEpoch } from '@gregor/base'
import { isTiered, type PartitionLog, type TimestampedOffset } from '@gregor/log'
import { ErrorCode } from '@gregor/protocol'
import type { ReplicationContext } from '../context.ts'
import type { Led, HostedPartitions } from '../hosted-partitions.ts'
import { endOfLatestEpoch } from '../mirror/consumers.ts'
import {
  OffsetSpec,
  type EpochEndOutcome,
  type ListOffsetEntry,
  type ListOffsetOutcome,
  type Replicas
} from '../types.ts'
import { type ColdRecordsOf, noTierAdvice } from './cold-records.ts'
import { readableEnd } from './fetch-entry.ts'
import { ledLogOf } from './led-log.ts'

const NO_OFFSET = Offset(-1)
const NO_TIMESTAMP = TimestampMs(-1)
/** How long and how often ListOffsets polls while a new leader prepares a tiered log or a mirror. */
const ROLE_WAIT = { maxMs: 3000, stepMs: 20 }

/** Serves queries about offsets, epochs and producers. Most queries require this broker to be the partition leader. */
export class PartitionQueries {
  readonly #context: ReplicationContext
  readonly #partitions: HostedPartitions

  constructor(context: ReplicationContext, partitions: HostedPartitions) {
    this.#context = context
    this.#partitions = partitions
  }

  readonly listOffset: Replicas['listOffset'] = async (entry, { readCommitted }) => {
    const find = () => this.#partitions.findLed(entry.topicId, entry.partition, entry.currentLeaderEpoch)
    let led = find()
    // Wait instead of failing, because librdkafka does not retry a watermark query after an error.
    for (
      let waitedMs = 0;
      !led.ok && waitedMs < ROLE_WAIT.maxMs && this.#isAboutToLead(entry);
      waitedMs += ROLE_WAIT.stepMs
    ) {
      await pause(this.#context.scheduler, ROLE_WAIT.stepMs)
      led = find()
    }
    if (!led.ok) return withoutOffset(led.errorCode)
    switch (entry.timestamp) {
      case OffsetSpec.latest:
        return latest(led, readCommitted)
      case OffsetSpec.earliest:
        return at(led, led.log.logStartOffset)
      case OffsetSpec.earliestLocal:
        return at(led, led.log.localStartOffset)
      case OffsetSpec.latestTiered:
      case OffsetSpec.earliestPendingUpload:
        return endOfTier(led, entry.timestamp)
      default:
        return this.#byTimestamp(entry, led, readCommitted)
    }
  }

  readonly endOffsetForEpoch: Replicas['endOffsetForEpoch'] = (topicId, partition, epochs) => {
    const led = this.#partitions.findLed(topicId, partition, epochs.currentLeaderEpoch)
    if (!led.ok) return { errorCode: led.errorCode, leaderEpoch: NO_EPOCH, endOffset: NO_OFFSET }
    return { errorCode: ErrorCode.NONE, ...epochEnd(led, epochs.leaderEpoch) }
  }

  readonly ledLog: Replicas['ledLog'] = (topicId, partition) => {
    const led = this.#partitions.findLed(topicId, partition, NO_EPOCH)
    return led.ok ? ok(ledLogOf(led)) : err(led.errorCode)
  }

  readonly activeProducers: Replicas['activeProducers'] = (topicId, partition) => {
    const found = this.#partitions.findLog(topicId, partition)
    if (!found.ok) return { errorCode: found.errorCode, producers: [] }
    return { errorCode: ErrorCode.NONE, producers: found.log.activeProducers() }
  }

  readonly transactionOf: Replicas['transactionOf'] = (topicId, partition, producer) => {
    const led = this.#partitions.findLed(topicId, partition, NO_EPOCH)
    if (!led.ok) return { errorCode: led.errorCode, open: false, guard: NO_OFFSET }
    return { errorCode: ErrorCode.NONE, ...led.log.transactionOf(producer) }
  }

  #isAboutToLead({ topicId, partition: index }: ListOffsetEntry): boolean {
    const partition = this.#partitions.get(topicId, index)
    if (partition?.state.role.kind !== 'none') return false
    if (!isTiered(partition.settings) && this.#context.image.mirrors.get(topicId) === undefined) return false
    return partition.metadata.leader === this.#context.self.brokerId
  }

  async #byTimestamp(entry: ListOffsetEntry, led: Led, readCommitted: boolean): Promise<ListOffsetOutcome> {
    const upTo = readableEnd(led.log, readCommitted)
    const { timestamp } = entry
    try {
      const found = await findByTime(led.log, this.#context.coldRecordsOf, { timestamp, upTo })
      const now = this.#partitions.findLed(entry.topicId, entry.partition, entry.currentLeaderEpoch)
      if (!now.ok) return withoutOffset(now.errorCode)
      return found === undefined ? notFound(led) : foundAt(found)
    } catch (error) {
      this.#context.logger.error(
        { partition: led.partition.name, timestamp, error },
        'A timestamp lookup could not read the log'
      )
      return withoutOffset(ErrorCode.KAFKA_STORAGE_ERROR)
    }
  }
}

/**
 * Returns the end offset of the largest known epoch that does not exceed `asked`. As in Kafka, an epoch that is older
 * than all known epochs ends where the first known epoch starts. Either such an epoch had no records, or retention has
 * removed them. In both cases, a consumer has lost nothing unless it has read beyond that offset.
 */
function epochEnd(
  { partition, leader, log }: Led,
  asked: LeaderEpoch
): Pick<EpochEndOutcome, 'leaderEpoch' | 'endOffset'> {
  const unknown = { leaderEpoch: NO_EPOCH, endOffset: NO_OFFSET }
  const open = partition.mirror && endOfLatestEpoch(log, asked)
  if (open !== undefined) return { leaderEpoch: open.epoch, endOffset: open.endOffset }
  // An epoch that has not started has no end offset.
  if (asked < 0 || asked > leader.leaderEpoch) return unknown
  const known = log.endOffsetForEpoch(asked)
  if (known !== undefined) return { leaderEpoch: known.epoch, endOffset: known.endOffset }
  const next = log.nextEpoch(asked)
  return next === undefined ? unknown : { leaderEpoch: asked, endOffset: next.startOffset }
}

/** A new leader cannot report the latest offset until it knows what is committed. (KIP-207, B20) */
function latest(led: Led, readCommitted: boolean): ListOffsetOutcome {
  const { partition, leader, log } = led
  if (!leader.knowsCommitted(log.highWatermark)) return withoutOffset(ErrorCode.OFFSET_NOT_AVAILABLE)
  const offset = readableEnd(log, readCommitted)
  if (partition.mirror !== undefined) return at(led, offset)
  return { errorCode: ErrorCode.NONE, offset, timestampMs: NO_TIMESTAMP, leaderEpoch: leader.leaderEpoch }
}

/** Returns either the last offset that is in tiered storage (KIP-1005) or the first offset that is not (KIP-1023). */
function endOfTier(led: Led, spec: number): ListOffsetOutcome {
  const { tierEndOffset, logStartOffset } = led.log
  if (tierEndOffset < 0) return withoutOffset(ErrorCode.NONE)
  if (spec === OffsetSpec.earliestPendingUpload) return at(led, Offset(Math.max(tierEndOffset, logStartOffset)))
  return tierEndOffset > logStartOffset ? at(led, Offset(tierEndOffset - 1)) : withoutOffset(ErrorCode.NONE)
}

function at({ log }: Led, offset: Offset): ListOffsetOutcome {
  const leaderEpoch = log.epochForOffset(offset)
  return { errorCode: ErrorCode.NONE, offset, timestampMs: NO_TIMESTAMP, leaderEpoch }
}

function foundAt({ offset, timestampMs, epoch }: TimestampedOffset): ListOffsetOutcome {
  return { errorCode: ErrorCode.NONE, offset, timestampMs, leaderEpoch: epoch }
}

function notFound({ leader, log }: Led): ListOffsetOutcome {
  return withoutOffset(leader.knowsCommitted(log.highWatermark) ? ErrorCode.NONE : ErrorCode.OFFSET_NOT_AVAILABLE)
}

function withoutOffset(errorCode: number): ListOffsetOutcome {
  return { errorCode, offset: NO_OFFSET, timestampMs: NO_TIMESTAMP, leaderEpoch: NO_EPOCH }
}

interface TimeQuery {
  /** Milliseconds, or `OffsetSpec.maxTimestamp`. */
  readonly timestamp: number
  readonly upTo: Offset
}

/** Finds a record by timestamp, in tiered storage and in the local log. */
async function findByTime(
  log: PartitionLog,
  coldRecordsOf: ColdRecordsOf | undefined,
  wanted: TimeQuery
): Promise<TimestampedOffset | undefined> {
  const isMax = wanted.timestamp === OffsetSpec.maxTimestamp
  const timestampMs = TimestampMs(wanted.timestamp)
  // If a segment moves to tiered storage in the meantime, the second lookup finds it.
  const local = await (isMax ? log.maxTimestampOffset(wanted.upTo) : log.offsetForTimestamp(timestampMs, wanted.upTo))
  if (log.localStartOffset === log.logStartOffset) return local
  const records = coldRecordsOf?.(log)
  if (records === undefined) throw new Error(noTierAdvice)
  const cold = await (isMax ? records.maxTimestampOffset() : records.offsetForTimestamp(timestampMs))
  if (cold === undefined || local === undefined) return cold ?? local
  return isMax && local.timestampMs > cold.timestampMs ? local : cold
}
