import type { Session } from '@gregor/admin'
import {
  checked,
  type CommittedOffset,
  fetchCommitted,
  type FetchPosition,
  noMember,
  offsetsAt,
  partitionText,
  retry,
  sendCommit,
  type TopicPartition,
  without
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { refusal, RestCode } from '../errors.ts'

/** Finds where to begin in partitions. */
export type Begin = (places: readonly TopicPartition[]) => Promise<FetchPosition[]>

/** The positions for a timestamp or a `logPlace`. */
export function positionsAt(
  session: Session,
  places: readonly TopicPartition[],
  timestamp: number,
  isolation: { readonly readCommitted?: boolean } = {}
): Promise<FetchPosition[]> {
  return retry(session, () => offsetsAt(session.cluster, places, timestamp, isolation))
}

/** The committed offsets of a group. */
export class GroupOffsets {
  readonly #session: Session
  readonly #group: string

  constructor(session: Session, group: string) {
    this.#session = session
    this.#group = group
  }

  /** Leaves out the partitions without an offset. */
  async of(partitions: readonly TopicPartition[]): Promise<readonly CommittedOffset[]> {
    if (partitions.length === 0) return []
    const { cluster, pause } = this.#session
    return retry(this.#session, async () => {
      const coordinator = await cluster.coordinator(this.#group, pause)
      const { errorCode, offsets } = await fetchCommitted(coordinator, this.#group, { partitions })
      checked(errorCode, `The offsets of group ${this.#group}`)
      return offsets
    })
  }

  /** Where the group goes on in each partition. */
  async orElse(partitions: readonly TopicPartition[], begin: Begin): Promise<FetchPosition[]> {
    const committed = await this.of(partitions)
    return [...committed, ...(await begin(without(partitions, committed)))]
  }

  /** One attempt. Without an identity it succeeds only while the group has no members. */
  async tryCommit(offsets: readonly CommittedOffset[], identity = noMember): Promise<void> {
    if (offsets.length === 0) return
    const { cluster, pause } = this.#session
    const [refused] = await sendCommit(await cluster.coordinator(this.#group, pause), this.#group, {
      offsets,
      identity
    })
    if (refused?.errorCode === ErrorCode.UNKNOWN_MEMBER_ID) throw notMember(this.#group)
    if (refused !== undefined)
      checked(refused.errorCode, `Group ${this.#group} did not commit ${partitionText(refused)}`)
  }
}

export const notMember = (group: string): Error =>
  refusal(
    RestCode.wrongState,
    `Nothing was committed: group ${group} has members, and this reader is not one of them. They read on from the last commit.`
  )
