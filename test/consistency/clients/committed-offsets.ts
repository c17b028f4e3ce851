import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { OffsetCommitApi } from '@gregor/protocol/messages/offset-commit'
import { OffsetFetchApi } from '@gregor/protocol/messages/offset-fetch'
import type { Actor } from './actor.ts'
import { Coordinator, CoordinatorKind } from './coordinator.ts'
import type { Position } from './fetch.ts'

/**
 * These error codes guarantee that nothing was committed. NOT_COORDINATOR is not included, because the coordinator may
 * have lost leadership after it appended the commit.
 */
const refusals: ReadonlySet<number> = new Set([
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
])

/**
 * The committed offsets of a reader that has a group id but does not join the group. Such a reader is like a consumer
 * that calls `assign`.
 */
export class CommittedOffsets {
  readonly #actor: Actor
  readonly #group: string
  readonly #coordinator: Coordinator

  constructor(actor: Actor, group: string) {
    this.#actor = actor
    this.#group = group
    this.#coordinator = new Coordinator(actor, CoordinatorKind.group, group)
  }

  /** Makes one attempt to commit the positions and adds the outcome to the history. */
  async commit(positions: readonly Position[]): Promise<void> {
    const { topic, world, history } = this.#actor.stage
    const node = await this.#coordinator.find()
    if (node === undefined) return
    const sentMs = world.clock.monotonicMs()
    const partitions = positions.map(({ partition, offset }) => ({
      partitionIndex: partition,
      committedOffset: offset,
      committedMetadata: ''
    }))
    const asked = partitions.map(({ partitionIndex, committedOffset }) => ({ partitionIndex, committedOffset }))
    const group = this.#group
    const topics = [{ name: topic, topicId: ZERO_TOPIC_ID, partitions }]
    const message = { groupId: group, generationIdOrMemberEpoch: -1, memberId: '', topics }
    const response = await this.#actor.ask(node, { api: OffsetCommitApi, version: 8, message })
    if (response === undefined) this.#coordinator.forget()
    for (const { partitionIndex: partition, committedOffset: offset } of asked) {
      const told = response?.topics[0]?.partitions.find(({ partitionIndex }) => partitionIndex === partition)?.errorCode
      if (told !== undefined) this.#judge('OffsetCommit', told)
      const known = told === undefined ? 'unknown' : refusals.has(told) ? 'refused' : 'unknown'
      const fate = told === ErrorCode.NONE ? 'acknowledged' : known
      history.commits.push({ group, partition, offset, node, sentMs, fate })
    }
  }

  /**
   * Returns the committed offset of each partition (-1 if there is none), or undefined if the offsets are currently
   * unavailable.
   */
  async read(options: { readonly final: boolean }): Promise<ReadonlyMap<number, number> | undefined> {
    const { topic, world, history, partitions } = this.#actor.stage
    const node = await this.#coordinator.find()
    if (node === undefined) return undefined
    const askedMs = world.clock.monotonicMs()
    const partitionIndexes = Array.from({ length: partitions }, (_, partition) => partition)
    const message = { groupId: this.#group, topics: [{ name: topic, partitionIndexes }] }
    const response = await this.#actor.ask(node, { api: OffsetFetchApi, version: 7, message })
    if (response === undefined) this.#coordinator.forget()
    else this.#judge('OffsetFetch', response.errorCode)
    if (response?.errorCode !== ErrorCode.NONE) return undefined
    const found = new Map<number, number>()
    for (const { partitionIndex: partition, committedOffset: offset, errorCode } of response.topics[0]?.partitions ??
      []) {
      this.#judge('OffsetFetch', errorCode)
      if (errorCode !== ErrorCode.NONE) return undefined
      found.set(partition, offset)
    }
    const { final } = options
    for (const [partition, offset] of found) {
      history.commitReads.push({ group: this.#group, partition, offset, node, askedMs, final })
    }
    return found
  }

  #judge(api: 'OffsetCommit' | 'OffsetFetch', code: number): void {
    this.#actor.expect(api, code, this.#group)
    if (code !== ErrorCode.NONE) this.#coordinator.forget()
  }
}
