import { LeaderEpoch, noMetrics, PartitionIndex, silentLogger, TopicId } from '@gregor/base'
import { recordsOf } from '@gregor/protocol'
import { ShareCoordinator } from '../../src/share-coordinator.ts'
import type { ShareCoordinatorSettings } from '../../src/share/coordinator/context.ts'
import { shareStateCodec, type ShareStateRecord } from '../../src/share/coordinator/record-codec.ts'
import type {
  SavedState,
  SharePartitionKey,
  StateBatch,
  StateChange,
  StateOutcome,
  Ticket
} from '../../src/share/share-states.ts'
import { loaded } from './coordinator-story.ts'
import { MemoryLog } from './memory-log.ts'
import { SteppedTime } from './stepped-time.ts'

export const PRUNE_MS = 300_000

export const keyOf = (partition = 0): SharePartitionKey => ({
  groupId: 'workers',
  topicId: TopicId('q6vMze7_ABEiM0RVZneImQ'),
  partition: PartitionIndex(partition)
})

export const ticketOf = (coordinatorEpoch = 0, sequence = 0): Ticket => ({
  coordinatorPartition: 0,
  coordinatorEpoch,
  sequence
})

export const batch = (
  firstOffset: number,
  lastOffset: number,
  deliveryState: number,
  deliveryCount = 1
): StateBatch => ({
  firstOffset,
  lastOffset,
  deliveryState,
  deliveryCount
})

/** A partition of __share_group_state. Each batch in it occupies one offset. */
class PrunedLog extends MemoryLog {
  #startOffset = 0

  get batches(): Buffer[] {
    return this.stored.get(0) ?? []
  }

  highWatermark(): Promise<number> {
    return Promise.resolve(this.#startOffset + this.batches.length)
  }

  deleteBelow(_partition: number, offset: number): Promise<void> {
    this.#startOffset += this.batches.splice(0, offset - this.#startOffset).length
    return Promise.resolve()
  }
}

/** A broker's share coordinator, backed by an in-memory log. */
export class ShareStateStory {
  readonly time = new SteppedTime()
  readonly log = new PrunedLog()
  readonly coordinator: ShareCoordinator
  topicExists = true
  #epoch = 0

  private constructor(settings: Partial<ShareCoordinatorSettings>) {
    this.coordinator = new ShareCoordinator({
      settings: {
        'share.coordinator.snapshot.update.records.per.snapshot': 500,
        'share.coordinator.state.topic.prune.interval.ms': PRUNE_MS,
        ...settings
      },
      log: this.log,
      placement: () => 'kafka',
      partitionCount: () => 1,
      leaderEpochOf: () => (this.topicExists ? 5 : undefined),
      clock: this.time,
      scheduler: this.time,
      logger: silentLogger,
      metrics: noMetrics
    })
  }

  static async leading(settings: Partial<ShareCoordinatorSettings> = {}): Promise<ShareStateStory> {
    const story = new ShareStateStory(settings)
    await story.failOver()
    return story
  }

  /**
   * Creates a state for partition 0 with epoch 1 and start offset 0. A leader with epoch 5 has already read the state.
   */
  static async inUse(settings: Partial<ShareCoordinatorSettings> = {}): Promise<ShareStateStory> {
    const story = await ShareStateStory.leading(settings)
    await story.initialize(1, 0)
    await story.read()
    return story
  }

  get records(): ShareStateRecord[] {
    return this.log.batches.flatMap((bytes) =>
      Array.from(recordsOf(bytes, { decompressedBytesMax: Infinity }), ({ key, value }) =>
        shareStateCodec.decode(key!, value)!
      )
    )
  }

  /** Reloads the partition. Uncommitted changes are lost. */
  async failOver(): Promise<void> {
    this.log.pending.length = 0
    this.coordinator.onLeadership(0, true, ++this.#epoch)
    await loaded()
  }

  settle(): void {
    for (this.time.advance(0); this.log.pending.length > 0; this.time.advance(0)) this.log.commit()
  }

  answer<Answer>(call: Promise<Answer>): Promise<Answer> {
    this.settle()
    return call
  }

  initialize(stateEpoch: number, startOffset: number, key = keyOf()): Promise<StateOutcome> {
    return this.answer(this.coordinator.initialize(key, { stateEpoch, startOffset, ticket: ticketOf() }))
  }

  async read(leaderEpoch = 5, key = keyOf()): Promise<SavedState> {
    return { ...(await this.answer(this.coordinator.read(key, LeaderEpoch(leaderEpoch)))) }
  }

  /** Starts a write. The test must complete the append. */
  beginWrite(change: Partial<StateChange>): Promise<StateOutcome> {
    const usual = {
      stateEpoch: 1,
      leaderEpoch: 5,
      startOffset: 0,
      deliveryCompleteCount: 0,
      stateBatches: [],
      logEpochs: [],
      notes: []
    }
    const outcome = this.coordinator.write(keyOf(), { ...usual, ...change })
    this.time.advance(0)
    return outcome
  }

  async write(change: Partial<StateChange>): Promise<number> {
    return (await this.answer(this.beginWrite(change))).errorCode
  }

  /** Starts a pruning round. The test must complete the appends. */
  async beginPruning(afterMs = PRUNE_MS): Promise<void> {
    this.time.advance(afterMs)
    await loaded()
    this.time.advance(0)
  }

  async prune(afterMs = PRUNE_MS): Promise<void> {
    await this.beginPruning(afterMs)
    this.settle()
    await loaded()
  }
}
