import {
  checked,
  type CommittedOffset,
  fetchAt,
  fetchCommitted,
  type GroupIdentity,
  noMember,
  partitionText,
  Producer,
  sendCommit
} from '@gregor/client'
import { ConsumerGroupHeartbeatApi } from '@gregor/protocol/messages/consumer-group-heartbeat'
import { Violation } from '../../types.ts'
import { idOf, positionText, type Transaction } from '../ledger.ts'
import { GROUPS, type KnownPartition } from '../topics.ts'
import type { Behavior, Scene, Session } from './client-loop.ts'
import { commit, openTransactional, send } from './producers.ts'

/** A group's positions in its input partitions. Each session resumes from the committed offsets. */
class GroupInput {
  readonly group: string
  readonly #scene: Scene
  readonly #places: readonly KnownPartition[]
  #positions: CommittedOffset[] = []
  #acknowledged: { readonly term: number; readonly offsets: readonly CommittedOffset[] } = { term: 0, offsets: [] }

  constructor(scene: Scene, group: string, places: readonly KnownPartition[]) {
    this.#scene = scene
    this.group = group
    this.#places = places
  }

  /** The offsets to commit. Partitions from which nothing has been read are omitted. */
  get offsets(): CommittedOffset[] {
    return this.#positions.filter(({ offset }) => offset > 0)
  }

  async resume(session: Session): Promise<void> {
    const coordinator = await session.cluster.coordinator(this.group, session.pause)
    const { errorCode, offsets } = await fetchCommitted(coordinator, this.group, { partitions: this.#places })
    checked(errorCode, `the offsets of group ${this.group}`)
    const offsetOf = (place: { readonly partition: number }): number =>
      offsets.find(({ partition }) => partition === place.partition)?.offset ?? 0
    this.#positions = this.#places.map((place) => ({ ...place, offset: offsetOf(place) }))
    const { term, offsets: before } = this.#acknowledged
    const repeated = before.find((place) => offsetOf(place) < place.offset)
    // Within one term, a commit that was delayed in the network may move an offset back.
    if (repeated === undefined || term === session.origin().term || !this.#scene.ledger.isCleanSince(term)) return
    const moved = `from ${repeated.offset} to ${offsetOf(repeated)} in ${partitionText(repeated)}`
    throw new Violation('K5', `a promotion moved group ${this.group} back ${moved}`)
  }

  /**
   * Returns the ids of the next committed records, and whether the group had already reached the end of every
   * partition.
   */
  async poll({ cluster, origin }: Session): Promise<{ readonly ids: string[]; readonly isAtEnd: boolean }> {
    const options = { bytesMax: 1 << 20, readCommitted: true }
    const fetched = await Promise.all(this.#positions.map((position) => fetchAt(cluster, position, options)))
    const isAtEnd = fetched.every(({ highWatermark }, index) => highWatermark === this.#positions[index]!.offset)
    this.#positions = fetched.map(({ topic, partition, nextOffset: offset }) => ({ topic, partition, offset }))
    for (const position of this.#positions)
      this.#scene.ledger.positions.add(positionText(origin().term, this.group, position))
    return { ids: fetched.flatMap(({ records }) => Array.from(records, idOf)), isAtEnd }
  }

  async commit(session: Session, identity: GroupIdentity): Promise<void> {
    const { group, offsets } = this
    if (offsets.length === 0) return
    const [rejected] = await sendCommit(await session.cluster.coordinator(group, session.pause), group, {
      offsets,
      identity
    })
    if (rejected !== undefined) checked(rejected.errorCode, `the commit of group ${group}`)
    this.committed(session)
  }

  committed(session: Session): void {
    this.#acknowledged = { term: session.origin().term, offsets: this.offsets }
  }
}

/** Simulates a consumer that is the only member of its group. */
export function groupConsumer(scene: Scene, group: string, places: readonly KnownPartition[]): Behavior {
  const input = new GroupInput(scene, group, places)
  const member = { groupId: input.group, memberId: 'reader' }
  const joining = { rebalanceTimeoutMs: 5_000, subscribedTopicNames: [places[0]!.topic], topicPartitions: [] }
  return async (session) => {
    let memberEpoch = 0
    const heartbeat = async (): Promise<void> => {
      const coordinator = await session.cluster.coordinator(input.group, session.pause)
      const message = { ...member, memberEpoch, ...(memberEpoch === 0 ? joining : {}) }
      const response = await coordinator.request(ConsumerGroupHeartbeatApi, message)
      checked(response.errorCode, `group ${input.group}`, response.errorMessage)
      memberEpoch = response.memberEpoch
    }
    await heartbeat()
    await input.resume(session)
    return async () => {
      await heartbeat()
      const { ids, isAtEnd } = await input.poll(session)
      for (const id of ids) scene.ledger.consumed.add(id)
      if (!isAtEnd) await input.commit(session, { memberId: member.memberId, generationIdOrMemberEpoch: memberEpoch })
      return isAtEnd
    }
  }
}

/**
 * Writes one result for each record that it reads, and then commits its offsets. It commits without joining its group.
 */
export function job(scene: Scene, places: readonly KnownPartition[]): Behavior {
  const { world, ledger } = scene
  const { isJobTransactional } = world.draw
  const input = new GroupInput(scene, GROUPS.job, places)
  return async (session) => {
    const producer = isJobTransactional ? await openTransactional(session, 'job') : new Producer(session)
    await input.resume(session)
    return async () => {
      const { ids, isAtEnd } = await input.poll(session)
      if (ids.length === 0) return isAtEnd
      const transaction: Transaction | undefined = isJobTransactional ? { outcome: 'open' } : undefined
      const result = { topic: 'results', partition: 0, sentMs: world.nowMs, transaction } as const
      if (transaction !== undefined) producer.beginTransaction()
      await send(
        scene,
        session,
        producer,
        ids.map((id) => ledger.add({ ...result, input: id }))
      )
      if (transaction === undefined) return input.commit(session, noMember)
      await producer.sendOffsets(input.group, input.offsets)
      await commit(scene, producer, transaction)
      return input.committed(session)
    }
  }
}
