import type { LeaderEpoch, Metrics, Timer } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { RelocationPorts } from './relocation/ports.ts'
import { Relocation } from './relocation/relocation.ts'
import type { RequestId } from './runtime/core.ts'
import { partitionIn, type TopicLayout } from './runtime/partition-for.ts'
import type { PrunableLog, RuntimePorts } from './runtime/ports.ts'
import { CoordinatorRuntime } from './runtime/runtime.ts'
import type { ShareCoreOptions, ShareInput } from './share/coordinator/context.ts'
import { createShareObserver, measureShareStates, type ShareRuntime } from './share/coordinator/metrics.ts'
import { shareStateCodec, type ShareStateRecord } from './share/coordinator/record-codec.ts'
import { ShareCore } from './share/coordinator/share-core.ts'
import { shareKeyName, withoutState } from './share/share-key.ts'
import type {
  SavedState,
  SharePartitionKey,
  ShareStates,
  StateChange,
  StateOutcome,
  StateStart,
  StateSummary,
  Ticket
} from './share/share-states.ts'

interface ShareCoordinatorOptions extends ShareCoreOptions, TopicLayout, RuntimePorts {
  /** The partitions of __share_group_state that this broker leads. */
  readonly log: PrunableLog
  /** If undefined, the coordinator does not relocate state that is in the wrong partition after a migration. */
  readonly relocation?: RelocationPorts
  readonly metrics: Metrics
}

/**
 * Stores the state of share partitions. Each share partition maps to a partition of __share_group_state. If this broker
 * does not lead that partition, calls return NOT_COORDINATOR. The methods never return a rejected promise.
 */
export class ShareCoordinator implements ShareStates {
  readonly relocation: Relocation<ShareStateRecord>
  readonly #options: ShareCoordinatorOptions
  readonly #runtime: ShareRuntime
  #pruning: Timer | undefined
  #closed = false

  constructor(options: ShareCoordinatorOptions) {
    this.#options = options
    this.relocation = new Relocation({
      ...options,
      topic: '__share_group_state',
      codec: shareStateCodec,
      submit: (partition, request) => this.#runtime.submit(partition, request),
      inject: (partition, input) => this.#runtime.inject(partition, input)
    })
    this.#runtime = new CoordinatorRuntime({
      ...options,
      createCore: (partition, epoch) =>
        new ShareCore({ ...options, mayAdopt: this.relocation.begin(partition, epoch) }),
      codec: shareStateCodec,
      observer: createShareObserver(options.logger, options.metrics)
    })
    measureShareStates(options.metrics, this.#runtime)
  }

  onLeadership(partition: number, leading: boolean, epoch: number): void {
    if (!leading) this.relocation.end(partition)
    this.#runtime.onLeadership(partition, leading, epoch)
    if (leading && this.#pruning === undefined) this.#pruneLater()
  }

  onTopicsDeleted(): void {
    this.#runtime.broadcast(() => ({ type: 'topics-deleted' }))
  }

  /** Fails all pending calls and rejects new ones. */
  close(): void {
    this.#closed = true
    this.#pruning?.cancel()
    this.relocation.close()
    this.#runtime.close()
  }

  initialize(key: SharePartitionKey, start: StateStart): Promise<StateOutcome> {
    return this.#submit<StateOutcome>(key, (requestId) => ({ ...start, type: 'initialize', requestId, key }))
  }

  read(key: SharePartitionKey, leaderEpoch: LeaderEpoch): Promise<SavedState> {
    return this.#submit<SavedState>(key, (requestId) => ({ type: 'read', requestId, key, leaderEpoch }))
  }

  write(key: SharePartitionKey, change: StateChange): Promise<StateOutcome> {
    return this.#submit<StateOutcome>(key, (requestId) => ({ type: 'write', requestId, key, change }))
  }

  readSummary(key: SharePartitionKey): Promise<StateSummary> {
    return this.#submit<StateSummary>(key, (requestId) => ({ type: 'read-summary', requestId, key }))
  }

  delete(key: SharePartitionKey, ticket: Ticket): Promise<StateOutcome> {
    return this.#submit<StateOutcome>(key, (requestId) => ({ type: 'delete', requestId, key, ticket }))
  }

  #submit<Response>(
    key: SharePartitionKey,
    input: (requestId: RequestId<Response | (SavedState & StateSummary)>) => ShareInput
  ): Promise<Response | (SavedState & StateSummary)> {
    const name = shareKeyName(key)
    const partition = partitionIn(this.#options, name)
    if (partition === undefined) return Promise.resolve(withoutState(ErrorCode.COORDINATOR_NOT_AVAILABLE))
    if (this.relocation.isLoadingKey(partition, name)) {
      return Promise.resolve(withoutState(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS))
    }
    return this.#runtime.submit(partition, { input, failure: withoutState })
  }

  #pruneLater(): void {
    if (this.#closed) return
    const { scheduler, settings } = this.#options
    this.#pruning = scheduler.after(
      settings['share.coordinator.state.topic.prune.interval.ms'],
      () => void this.#prune()
    )
  }

  /** Prunes the partitions one at a time, so that their snapshots are not all written at the same time. */
  async #prune(): Promise<void> {
    const { log } = this.#options
    for (const partition of Array.from(this.#runtime.activePartitions())) {
      const highWatermark = await log.highWatermark(partition)
      if (highWatermark === undefined) continue
      const offset = await this.#runtime.submit<number | undefined>(partition, {
        input: (requestId) => ({ type: 'prune', requestId, highWatermark }),
        failure: () => undefined
      })
      if (offset !== undefined) await log.deleteBelow(partition, offset)
    }
    this.#pruneLater()
  }
}
