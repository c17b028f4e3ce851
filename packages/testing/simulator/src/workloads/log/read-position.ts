import { ErrorCode } from '@gregor/protocol'
import type { PartitionData } from '@gregor/protocol/messages/fetch'
import { Violation } from '../../types.ts'
import { ReadReplica } from '../client/read-replica.ts'
import { validPrefix } from '../client/valid-prefix.ts'
import type { EndOffsetQuery } from '../history/offset-claims.ts'
import type { PartitionHistory } from '../history/partition-history.ts'

export interface ReadPosition {
  readonly history: PartitionHistory
  offset: number
  /** The leader epoch of the last batch read, or -1 if there is none (KIP-320). */
  lastEpoch: number
  /** The current leader epoch to send in the next request. */
  leaderEpoch: number
  readonly replica: ReadReplica
}

export const startOf = (history: PartitionHistory): ReadPosition => ({
  history,
  offset: 0,
  lastEpoch: -1,
  leaderEpoch: -1,
  replica: new ReadReplica()
})

export interface Asked {
  readonly who: string
  readonly offset: number
  readonly lastEpoch: number
  readonly leaderEpoch: number
  readonly end: EndOffsetQuery
  readonly fromFollower: boolean
}

export function ask(
  who: string,
  { history, offset, lastEpoch, leaderEpoch }: ReadPosition,
  fromFollower = false
): Asked {
  return { who, offset, lastEpoch, leaderEpoch, end: history.claims.ask(), fromFollower }
}

/**
 * Checks a fetch response for one partition and advances the position. The leader's epoch is at least as high as that
 * of any leader that this consumer used before, so the leader cannot report a diverging epoch (P13). The position
 * cannot be out of range either, unless records were deleted (B32). A follower must never report either condition.
 * Returns false if a bit flip on the broker's disk has caused a bad checksum. In that case, the consumer fetches the
 * batch again, as a real client would.
 */
export function advance(position: ReadPosition, asked: Asked, data: PartitionData): boolean {
  const { history } = position
  const { errorCode, records, highWatermark, logStartOffset, divergingEpoch } = data
  const where = `${history.name}: ${asked.who}, at offset ${asked.offset} of leader epoch ${asked.leaderEpoch},`
  if (logStartOffset > history.deletions.most) {
    throw new Violation(
      'P15',
      `${where} received a response saying that the log starts at ${logStartOffset}, but no client deleted records up to that offset`
    )
  }
  if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
    if (asked.fromFollower || asked.offset >= logStartOffset) throw new Violation('B32', `${where} is out of range`)
    position.offset = logStartOffset
    position.lastEpoch = -1
  }
  if (errorCode !== ErrorCode.NONE) return true
  if (divergingEpoch.endOffset >= 0) {
    const { epoch, endOffset } = divergingEpoch
    const message = `${where} received a response saying that epoch ${epoch} ends at ${endOffset}, but it had already read records of epoch ${asked.lastEpoch}`
    throw new Violation('P13', message)
  }
  const claim = { leaderEpoch: asked.leaderEpoch, claimed: highWatermark, who: asked.who }
  if (asked.leaderEpoch >= 0 && !asked.fromFollower) history.claims.highWatermark(asked.end, claim)
  if (records === null || records.length === 0) return true
  const good = validPrefix(records)
  position.offset = history.take(good, { fetchOffset: asked.offset, highWatermark })
  position.lastEpoch = history.lastEpochBefore(position.offset)
  return good.length === records.length
}
