import { entryOf } from '@gregor/base'
import type { RelocationCoreOptions } from '../relocation/inputs.ts'
import type {
  CommittedResponse,
  Completion,
  Effect,
  Now,
  RecordsTransaction,
  RequestId,
  EndTransactionMarker
} from '../runtime/core.ts'
import type { ClusterView } from './cluster-view.ts'
import type { Assignment } from './consumer/assignment.ts'
import { type ConsumerSoftState, createConsumerSoftState } from './consumer/soft-state.ts'
import type { GroupEvent, GroupOutput } from './events.ts'
import { recordInHistory } from './history-events.ts'
import type { GroupInput } from './inputs.ts'
import type { GroupRecord } from './records.ts'
import type { GroupSettings } from './settings.ts'
import { createShareSoftState, type ShareSoftState } from './share/soft-state.ts'
import type { StateTask } from './share/state-calls.ts'
import type { GroupsState } from './state.ts'
import { createStreamsSoftState, type StreamsSoftState } from './streams/soft-state.ts'

export type GroupEffect = Effect<GroupRecord, GroupInput, GroupOutput>

export interface GroupCoreOptions extends RelocationCoreOptions {
  readonly settings: GroupSettings
  readonly cluster: ClusterView
}

/**
 * What to do when an append completes. The responses are sent first, and then `whenComplete` is called with the
 * append's error code (0 on success).
 */
export interface GroupCompletion {
  readonly responses?: readonly CommittedResponse[]
  readonly whenComplete?: (context: GroupContext, errorCode: number) => void
}

/** Collects the effects that the coordinator produces while it handles one input. */
export class GroupContext {
  readonly state: GroupsState
  readonly settings: GroupSettings
  readonly cluster: ClusterView
  readonly now: Now
  readonly effects: GroupEffect[] = []
  private readonly options: GroupCoreOptions

  constructor(state: GroupsState, options: GroupCoreOptions, now: Now) {
    this.state = state
    this.options = options
    this.settings = options.settings
    this.cluster = options.cluster
    this.now = now
  }

  /** Returns the soft state of a consumer group, creating it if necessary. */
  softStateOf(groupId: string): ConsumerSoftState {
    const { consumerSoftState } = this.state
    return entryOf(consumerSoftState, groupId, () => createConsumerSoftState(groupId))
  }

  /** Returns the soft state of a share group, creating it if necessary. */
  shareSoftStateOf(groupId: string): ShareSoftState {
    const { shareSoftState } = this.state
    return entryOf(shareSoftState, groupId, () => createShareSoftState(groupId))
  }

  /** Returns the soft state of a streams group, creating it if necessary. */
  streamsSoftStateOf(groupId: string): StreamsSoftState {
    const { streamsSoftState } = this.state
    return entryOf(streamsSoftState, groupId, () => createStreamsSoftState(groupId))
  }

  respond<Response>(request: RequestId<Response>, response: Response): void {
    this.effects.push({ type: 'respond', request, response })
  }

  /** Sends a response that does not have to wait for a commit. */
  send({ request, response }: CommittedResponse): void {
    this.effects.push({ type: 'respond', request, response })
  }

  /** If `transaction` is set, the records take effect only when that transaction commits. */
  append(records: readonly GroupRecord[], completion: GroupCompletion, transaction?: RecordsTransaction): void {
    this.effects.push({ type: 'append', records, transaction, completion: this.completionOf(completion) })
  }

  appendMarker(marker: EndTransactionMarker, completion: GroupCompletion): void {
    this.effects.push({ type: 'append-marker', marker, completion: this.completionOf(completion) })
  }

  setTimer(delayMs: number, input: GroupInput): number {
    const timer = this.state.nextTimer++
    this.effects.push({ type: 'set-timer', timer, delayMs, input })
    return timer
  }

  cancelTimer(timer: number | undefined): void {
    if (timer !== undefined) this.effects.push({ type: 'cancel-timer', timer })
  }

  /** `held` is the assignment of the member that the event is about. */
  emit(event: GroupEvent, held?: Assignment): void {
    recordInHistory(this, event, held)
    this.effects.push({ type: 'event', event })
  }

  /** Schedules calls to the share coordinators. Their results are later delivered as an input. */
  run(task: StateTask): void {
    this.effects.push({ type: 'event', event: task })
  }

  /** Wraps a callback so that it can run later in a new context. The wrapper returns the callback's effects. */
  later<Result>(
    step: (context: GroupContext, result: Result) => void
  ): (result: Result, now: Now) => readonly GroupEffect[] {
    const { state, options } = this
    return (result, now) => {
      const context = new GroupContext(state, options, now)
      step(context, result)
      return context.effects
    }
  }

  private completionOf({ responses = [], whenComplete }: GroupCompletion): Completion<GroupEffect> {
    return whenComplete === undefined ? { responses } : { responses, whenComplete: this.later(whenComplete) }
  }
}
