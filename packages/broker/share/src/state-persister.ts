import { type LeaderEpoch, NO_EPOCH } from '@gregor/base'
import {
  REPLACES_STATE,
  type SavedState,
  type SharePartitionKey,
  type StateChange,
  type StateOutcome,
  type StateSummary
} from '@gregor/coordinator'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import { type LedLog, OffsetSpec } from '@gregor/replication'
import type { Refusal } from './core/acknowledgements.ts'
import {
  firstDoubtfulOffset,
  firstLostOffset,
  progressBefore,
  SAVED_EPOCHS_MAX,
  seenEndOffset
} from './core/lost-records.ts'
import { nowOf } from './core/now.ts'
import { resetTimestamp } from './core/offset-reset.ts'
import { type GroupRules, readsCommitted } from './core/rules.ts'
import type { ShareState } from './core/share-state.ts'
import type { Backoff } from './backoff.ts'
import type { SharePorts } from './ports.ts'

/** The reason why this leader must stop using the state. */
export type Fencing = 'other-leader' | 'state-replaced' | 'no-state'

const FENCINGS = new Map<number, Fencing>([
  [ErrorCode.FENCED_LEADER_EPOCH, 'other-leader'],
  [ErrorCode.FENCED_STATE_EPOCH, 'state-replaced'],
  [ErrorCode.INVALID_REQUEST, 'no-state'],
  [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 'no-state']
])

export interface StatePersisterOptions {
  readonly ports: Pick<SharePorts, 'clock' | 'logger' | 'replicas' | 'shareStates'>
  readonly key: SharePartitionKey
  readonly leaderEpoch: LeaderEpoch
  readonly log: LedLog
  readonly backoffs: Backoff
  readonly onSaved: () => void
  readonly onFenced: (fencing: Fencing) => void
}

/**
 * Reads and writes one share partition's state through the share coordinator. Only one write is in flight at a time.
 * The next write includes all changes made in the meantime. Failed calls are retried until the coordinator fences this
 * leader.
 */
export class StatePersister {
  readonly #options: StatePersisterOptions
  #stateEpoch = -1
  #isSaving = false
  #closedBy: Refusal | undefined
  /** Callers waiting for the next write. */
  #waiting: ((refusal: Refusal | undefined) => void)[] = []
  /** Why the last call failed. */
  problem: string | undefined

  constructor(options: StatePersisterOptions) {
    this.#options = options
  }

  get isSaving(): boolean {
    return this.#isSaving
  }

  /** Returns the saved state and the group's start offset, or undefined if the persister is closed or fenced. */
  async load(rules: () => GroupRules): Promise<{ saved: SavedState; startOffset: number } | undefined> {
    const { ports, key, leaderEpoch } = this.#options
    // Read the summary first, because the full read overwrites the previous leader's epoch.
    const previous = await this.#retryUntilDone(() => ports.shareStates.readSummary(key))
    const read = previous && (await this.#retryUntilDone(() => ports.shareStates.read(key, leaderEpoch)))
    if (previous === undefined || read === undefined) return undefined
    this.#stateEpoch = read.stateEpoch
    const saved = await this.#withoutLostRecords(read, previous)
    if (saved === undefined) return undefined
    const startOffset = saved.startOffset >= 0 ? saved.startOffset : await this.#chooseStart(rules())
    return startOffset === undefined ? undefined : { saved, startOffset }
  }

  /**
   * Returns whether the loaded state is still current. This check is needed because the leader is not notified when
   * offsets are altered or deleted.
   */
  async confirm(): Promise<boolean> {
    const { ports, key, leaderEpoch, onFenced } = this.#options
    const summary = await this.#retryUntilDone(() => ports.shareStates.readSummary(key))
    if (summary === undefined) return false
    if (summary.stateEpoch === this.#stateEpoch && summary.leaderEpoch === leaderEpoch) return true
    onFenced(summary.leaderEpoch > leaderEpoch ? 'other-leader' : 'state-replaced')
    return false
  }

  save(state: ShareState): void {
    if (!this.#isSaving && this.#closedBy === undefined && state.needsSave) void this.#saveAll(state)
  }

  /** Resolves when all changes so far have been saved, or when the write fails. A failed write is retried later. */
  saved(state: ShareState): Promise<Refusal | undefined> {
    if (this.#closedBy !== undefined || !state.needsSave) return Promise.resolve(this.#closedBy)
    const outcome = new Promise<Refusal | undefined>((resolve) => this.#waiting.push(resolve))
    this.save(state)
    return outcome
  }

  /** Fails the callers that are waiting for the next write. The write that is in flight completes normally. */
  close(refusal: Refusal): void {
    this.#closedBy = refusal
    for (const response of this.#waiting.splice(0)) response(refusal)
  }

  /**
   * Removes the saved state of records that were lost from the log. Otherwise, new records at the same offsets would be
   * treated as completed. Returns undefined if the persister is closed or fenced.
   */
  async #withoutLostRecords(saved: SavedState, previous: StateSummary): Promise<SavedState | undefined> {
    const { ports, key, log } = this.#options
    const leaderEpoch = previous.stateEpoch === saved.stateEpoch ? previous.leaderEpoch : -1
    const seen = { leaderEpoch, logEpochs: saved.logEpochs, seenEndOffset: seenEndOffset(saved) }
    const fields = { ...key, topic: log.topic, endOffset: seen.seenEndOffset }
    const fromOffset = firstLostOffset(seen, log)
    if (fromOffset === undefined) {
      if (saved.logEpochs.length > 0 || seen.seenEndOffset <= 0) return saved
      const doubtful = firstDoubtfulOffset(seen, log)
      if (doubtful !== undefined)
        ports.logger.warn(
          { ...fields, fromOffset: doubtful },
          "a share group's state comes from an older broker, so the leader cannot tell whether the group has processed these offsets. If the partition has lost records since, move the group back to fromOffset with `gregor groups reset-offsets`"
        )
      // Save the epochs now, because the group may have nothing else to save before the log loses records.
      const unchanged = { startOffset: saved.startOffset, deliveryCompleteCount: -1, stateBatches: [], notes: [] }
      return (await this.#retryUntilDone(() => this.#send(unchanged))) && saved
    }
    ports.logger.warn(
      { ...fields, fromOffset },
      'the log has lost records that a share group had already passed. The new records that reuse those offsets will be delivered too'
    )
    const kept = progressBefore(saved, fromOffset)
    const outcome = await this.#retryUntilDone(() => this.#send({ ...kept, deliveryCompleteCount: REPLACES_STATE }))
    return outcome && { ...saved, ...kept }
  }

  async #saveAll(state: ShareState): Promise<void> {
    this.#isSaving = true
    while (this.#closedBy === undefined && state.needsSave) await this.#retryUntilDone(() => this.#write(state))
    this.#isSaving = false
  }

  async #write(state: ShareState): Promise<StateOutcome> {
    const { ports, onSaved } = this.#options
    const waiting = this.#waiting.splice(0)
    const save = state.beginSave()
    const outcome = await this.#send(save.state)
    for (const response of waiting) response(refusalOf(outcome))
    if (outcome.errorCode !== ErrorCode.NONE) state.notSaved(save)
    else if (this.#closedBy === undefined) {
      state.saved(save, nowOf(ports.clock))
      onSaved()
    }
    return outcome
  }

  /** Reads the log's epochs each time, because a leader that stays in office can begin a new epoch. */
  #send(change: Omit<StateChange, 'stateEpoch' | 'leaderEpoch' | 'logEpochs'>): Promise<StateOutcome> {
    const { ports, key, leaderEpoch, log } = this.#options
    const logEpochs = log.epochs().slice(-SAVED_EPOCHS_MAX)
    return ports.shareStates.write(key, { ...change, stateEpoch: this.#stateEpoch, leaderEpoch, logEpochs })
  }

  async #chooseStart(rules: GroupRules): Promise<number | undefined> {
    const { ports, key, backoffs } = this.#options
    let timestamp = resetTimestamp(rules.config['share.auto.offset.reset'], ports.clock.wallMs())
    for (let failures = 1; ; failures++) {
      const entry = { topicId: key.topicId, partition: key.partition, timestamp, currentLeaderEpoch: NO_EPOCH }
      const { errorCode, offset } = await ports.replicas.listOffset(entry, { readCommitted: readsCommitted(rules) })
      if (errorCode === ErrorCode.NONE && offset >= 0) return offset
      // No record has a timestamp this recent, so start at the end of the log.
      if (errorCode === ErrorCode.NONE) timestamp = OffsetSpec.latest
      else if (!(await backoffs.after(failures))) return undefined
    }
  }

  /** Returns undefined if the persister is closed or fenced. */
  async #retryUntilDone<Outcome extends StateOutcome>(call: () => Promise<Outcome>): Promise<Outcome | undefined> {
    const { ports, key, backoffs, onFenced } = this.#options
    for (let failures = 1; ; failures++) {
      const outcome = await call()
      if (this.#closedBy !== undefined) return undefined
      const fencing = FENCINGS.get(outcome.errorCode)
      if (fencing !== undefined) {
        onFenced(fencing)
        return undefined
      }
      this.problem = outcome.errorCode === ErrorCode.NONE ? undefined : problemOf(outcome)
      if (this.problem === undefined) return outcome
      if (failures === 1)
        ports.logger.warn({ ...key }, `a share group is waiting for its share coordinator: ${this.problem}`)
      if (!(await backoffs.after(failures))) return undefined
    }
  }
}

const problemOf = ({ errorCode, errorMessage }: StateOutcome): string => errorMessage ?? errorInfo(errorCode).message

/** Returns the error to send to a member whose acknowledgements were part of this write. */
function refusalOf(outcome: StateOutcome): Refusal | undefined {
  if (outcome.errorCode === ErrorCode.NONE) return undefined
  if (FENCINGS.has(outcome.errorCode)) {
    const errorMessage = "The partition's leader has changed, or the group's offsets were changed"
    return { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, errorMessage }
  }
  const errorMessage = `The acknowledgements are not saved yet, so the records may be delivered again: ${problemOf(outcome)}`
  return { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, errorMessage }
}
