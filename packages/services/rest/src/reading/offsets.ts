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
import { errors } from '../errors.ts'

export type Begin = (places: readonly TopicPartition[]) => Promise<FetchPosition[]>

/** Returns the positions for a timestamp or a `logPlace`. Retries if necessary. */
export function positionsAt(
  session: Session,
  places: readonly TopicPartition[],
  timestamp: number,
  isolation: { readonly readCommitted?: boolean } = {}
): Promise<FetchPosition[]> {
  return retry(session, () => offsetsAt(session.cluster, places, timestamp, isolation))
}

/** Reads and commits a group's offsets without joining the group. */
export class GroupOffsets {
  readonly #session: Session
  readonly #group: string

  constructor(session: Session, group: string) {
    this.#session = session
    this.#group = group
  }

  /** Partitions without a committed offset are omitted. */
  async of(partitions: readonly TopicPartition[]): Promise<readonly CommittedOffset[]> {
    if (partitions.length === 0) return []
    const { cluster, pause } = this.#session
    return retry(this.#session, async () => {
      const coordinator = await cluster.coordinator(this.#group, pause)
      const { errorCode, offsets } = await fetchCommitted(coordinator, this.#group, { partitions })
      checked(errorCode, `Cannot read the offsets of group ${this.#group}`)
      return offsets
    })
  }

  /** Returns the committed offsets. A partition that has no committed offset starts at `begin`. */
  async orElse(partitions: readonly TopicPartition[], begin: Begin): Promise<FetchPosition[]> {
    const committed = await this.of(partitions)
    return [...committed, ...(await begin(without(partitions, committed)))]
  }

  /** Attempts the commit once. If no identity is given, the commit succeeds only if the group has no members. */
  async tryCommit(offsets: readonly CommittedOffset[], identity = noMember): Promise<void> {
    if (offsets.length === 0) return
    const { cluster, pause } = this.#session
    const [rejected] = await sendCommit(await cluster.coordinator(this.#group, pause), this.#group, {
      offsets,
      identity
    })
    if (rejected?.errorCode === ErrorCode.UNKNOWN_MEMBER_ID) throw notMember(this.#group)
    if (rejected !== undefined)
      checked(rejected.errorCode, `Cannot commit ${partitionText(rejected)} for group ${this.#group}`)
  }
}

export const notMember = (group: string): Error =>
  errors.wrongState(
    `Nothing was committed: group ${group} has active members, and this consumer is not one of them. The members continue from the last committed offsets.`
  )
