import {
  checked,
  Consumer,
  endOffsets,
  type FetchPosition,
  KafkaError,
  logPlace,
  offsetsAt,
  partitionText,
  retry,
  type TopicPartition
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { OffsetForLeaderEpochApi } from '@gregor/protocol/messages/offset-for-leader-epoch'
import { offsetsByPartition } from '../groups/committed.ts'
import type { Session } from '../session.ts'
import type { DeadLetterReader } from './dead-letter-reader.ts'
import { headerText, messageName, originHeader } from './letters.ts'
import { everyRecord } from './read-records.ts'

/** The value that clears a share group's start offset. */
const NO_OFFSET = -1

/**
 * Lets an interrupted redrive resume without sending a message twice.
 *
 * A redrive has two steps: it sends the messages back to their topics, and then marks the dead letters as redriven. A
 * transaction cannot make these steps atomic, because share groups read aborted records by default.
 *
 * Instead, before a run first writes to a partition, it saves that partition's end offset as a checkpoint. The run
 * removes its checkpoints when it finishes. If a later run finds a checkpoint, it reads the partition from that offset
 * to learn which messages were already sent.
 */
export class RedriveProgress {
  readonly sentBefore = new Set<string>()
  readonly #session: Session
  readonly #deadLetters: DeadLetterReader
  readonly #checkpoints: Map<string, FetchPosition>

  private constructor(session: Session, deadLetters: DeadLetterReader) {
    this.#session = session
    this.#deadLetters = deadLetters
    this.#checkpoints = new Map(deadLetters.checkpoints.map((at) => [partitionText(at), at]))
  }

  static async load(session: Session, deadLetters: DeadLetterReader): Promise<RedriveProgress> {
    const progress = new RedriveProgress(session, deadLetters)
    if (deadLetters.checkpoints.length > 0) await progress.#findSentMessages()
    return progress
  }

  /** Saves checkpoints. Call this before sending messages to these partitions. */
  async begin(places: readonly TopicPartition[]): Promise<void> {
    const fresh = new Map(places.map((place) => [partitionText(place), place]))
    for (const name of this.#checkpoints.keys()) fresh.delete(name)
    if (fresh.size === 0) return
    const ends = await endOffsets(this.#session.cluster, [...fresh.values()])
    await this.#deadLetters.save(ends)
    for (const end of ends) this.#checkpoints.set(partitionText(end), end)
  }

  /**
   * Removes the checkpoints. Call this once every sent message is marked as redriven, including messages from earlier
   * runs.
   */
  async finish(): Promise<void> {
    const cleared = Array.from(this.#checkpoints.values(), (at) => ({ ...at, offset: NO_OFFSET }))
    if (cleared.length > 0) await this.#deadLetters.save(cleared)
  }

  async #findSentMessages(): Promise<void> {
    const { cluster } = this.#session
    const { checkpoints } = this.#deadLetters
    const starts = offsetsByPartition(await offsetsAt(cluster, checkpoints, logPlace.earliest))
    const ends = new Map<string, number>()
    for (const at of checkpoints) ends.set(partitionText(at), await settledEnd(this.#session, at))
    const from = checkpoints.map((at) => ({ ...at, offset: Math.max(at.offset, starts.get(partitionText(at))!) }))
    const consumer = new Consumer(this.#session, { endOf: (place) => ends.get(partitionText(place))! })
    for await (const fetched of consumer.readToEnd(from))
      for (const record of everyRecord(this.#session, fetched)) {
        const origin = headerText(record, originHeader)
        if (origin !== undefined) this.sentBefore.add(messageName(origin, record))
      }
  }
}

/** Waits until the whole log is readable. If an earlier run was killed, its last write may still be replicating. */
function settledEnd(session: Session, place: TopicPartition): Promise<number> {
  let awaited = Infinity
  return retry(session, async () => {
    awaited = Math.min(awaited, await logEndOf(session, place))
    const { offset } = (await endOffsets(session.cluster, [place]))[0]!
    if (offset >= awaited) return offset
    const why = `${partitionText(place)} has records that are not replicated yet and may come from an earlier run; try again later`
    throw new KafkaError(why, { code: ErrorCode.OFFSET_NOT_AVAILABLE })
  })
}

/** The end offset of the current leader epoch includes the records above the high watermark (KIP-320). */
async function logEndOf({ cluster }: Session, { topic, partition }: TopicPartition): Promise<number> {
  const name = partitionText({ topic, partition })
  const { topics } = await cluster.metadata([topic])
  const { leaderId = -1, leaderEpoch = -1 } =
    topics[0]?.partitions.find((one) => one.partitionIndex === partition) ?? {}
  if (leaderId < 0) checked(ErrorCode.LEADER_NOT_AVAILABLE, name)
  const partitions = [{ partition, currentLeaderEpoch: leaderEpoch, leaderEpoch }]
  const leader = await cluster.broker(leaderId)
  const response = await leader.request(OffsetForLeaderEpochApi, { replicaId: -1, topics: [{ topic, partitions }] })
  const { errorCode, endOffset } = response.topics[0]!.partitions[0]!
  checked(errorCode, name)
  return endOffset
}
