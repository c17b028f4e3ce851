import {
  type LogEpoch,
  type RecordNote,
  REPLACES_STATE,
  type SavedState,
  type SharePartitionKey,
  type ShareStates,
  type StateBatch,
  type StateChange,
  type StateOutcome,
  type StateSummary
} from '@gregor/coordinator'
import { ErrorCode } from '@gregor/protocol'

interface State {
  stateEpoch: number
  leaderEpoch: number
  startOffset: number
  deliveryCompleteCount: number
  logEpochs: readonly LogEpoch[]
  readonly notes: Map<number, RecordNote>
  /** The state of each record, by offset. */
  readonly records: Map<number, Pick<StateBatch, 'deliveryState' | 'deliveryCount'>>
}

const outcome = (errorCode: number): StateOutcome => ({ errorCode, errorMessage: null })
const nameOf = ({ groupId, topicId, partition }: SharePartitionKey): string => [groupId, topicId, partition].join()

/** Fake share coordinators that store each offset separately. */
export class MemoryStates implements Pick<ShareStates, 'read' | 'readSummary' | 'write'> {
  readonly writes: StateChange[] = []
  /** If true, all calls time out. */
  isAway = false
  /** While this array is set, writes are queued in it instead of being applied. */
  held: (() => void)[] | undefined
  readonly #states = new Map<string, State>()

  of(key: SharePartitionKey): State {
    return this.#states.get(nameOf(key))!
  }

  initialize(key: SharePartitionKey, startOffset = -1, stateEpoch = 1): void {
    this.#states.set(nameOf(key), {
      stateEpoch,
      leaderEpoch: -1,
      startOffset,
      deliveryCompleteCount: 0,
      logEpochs: [],
      notes: new Map(),
      records: new Map()
    })
  }

  release(): void {
    const held = this.held ?? []
    this.held = undefined
    for (const goOn of held) goOn()
  }

  read(key: SharePartitionKey, leaderEpoch: number): Promise<SavedState> {
    const errorCode = this.#check(key, { leaderEpoch })
    if (errorCode !== ErrorCode.NONE)
      return Promise.resolve({
        ...outcome(errorCode),
        stateEpoch: -1,
        startOffset: -1,
        stateBatches: [],
        logEpochs: [],
        notes: []
      })
    const { stateEpoch, startOffset, records, logEpochs, notes } = Object.assign(this.of(key), { leaderEpoch })
    const stateBatches = [...records]
      .filter(([offset]) => offset >= startOffset)
      .sort(([left], [right]) => left - right)
      .map(([offset, record]) => ({ firstOffset: offset, lastOffset: offset, ...record }))
    return Promise.resolve({
      ...outcome(errorCode),
      stateEpoch,
      startOffset,
      stateBatches,
      logEpochs,
      notes: [...notes.values()]
    })
  }

  readSummary(key: SharePartitionKey): Promise<StateSummary> {
    const none = { stateEpoch: 0, leaderEpoch: -1, startOffset: -1, deliveryCompleteCount: -1, logEpochs: [] }
    const errorCode = this.isAway ? ErrorCode.COORDINATOR_NOT_AVAILABLE : ErrorCode.NONE
    return Promise.resolve({
      ...(this.#states.get(nameOf(key)) ?? none),
      seenEndOffset: -1,
      revision: '',
      ...outcome(errorCode)
    })
  }

  async write(key: SharePartitionKey, change: StateChange): Promise<StateOutcome> {
    if (this.held !== undefined) await new Promise<void>((resolve) => this.held!.push(resolve))
    const errorCode = this.#check(key, change)
    if (errorCode !== ErrorCode.NONE) return outcome(errorCode)
    this.writes.push(change)
    const { startOffset, deliveryCompleteCount, logEpochs } = change
    const { records, notes } = Object.assign(this.of(key), { startOffset, deliveryCompleteCount, logEpochs })
    if (deliveryCompleteCount === REPLACES_STATE) for (const map of [records, notes]) map.clear()
    for (const note of change.notes) notes.set(note.offset, note)
    for (const { firstOffset, lastOffset, deliveryState, deliveryCount } of change.stateBatches) {
      for (let offset = firstOffset; offset <= lastOffset; offset++)
        records.set(offset, {
          deliveryState,
          deliveryCount: Math.max(deliveryCount, records.get(offset)?.deliveryCount ?? 0)
        })
    }
    return outcome(errorCode)
  }

  #check(
    key: SharePartitionKey,
    { leaderEpoch, stateEpoch = Infinity }: { leaderEpoch: number; stateEpoch?: number }
  ): number {
    if (this.isAway) return ErrorCode.COORDINATOR_NOT_AVAILABLE
    const state = this.#states.get(nameOf(key))
    if (state === undefined) return ErrorCode.INVALID_REQUEST
    if (leaderEpoch < state.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH
    return stateEpoch < state.stateEpoch ? ErrorCode.FENCED_STATE_EPOCH : ErrorCode.NONE
  }
}
