import type { TimestampMs } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { UndoLog } from './undo-log.ts'

declare const respondsWith: unique symbol
/** Identifies a pending request. The type parameter is the type of its response. */
export type RequestId<Response> = number & { readonly [respondsWith]: (response: Response) => void }

/** An input that expects a response. */
export interface RequestInput<Type, Response> {
  readonly type: Type
  readonly requestId: RequestId<Response>
}

/** The time at which an input is handled. Deadlines use the monotonic clock. Record timestamps use the wall clock. */
export interface Now {
  readonly monotonicMs: number
  readonly wallMs: TimestampMs
}

/** The transaction (KIP-98) that a set of records belongs to. The records take effect when the transaction commits. */
export interface RecordsTransaction {
  readonly producerId: number
  readonly producerEpoch: number
  /**
   * The verification guard that the log returned when the transaction was verified. Undefined if the transaction was
   * already open in that log.
   */
  readonly guard: number | undefined
}

/** The marker that ends a producer's transaction in this partition. */
export interface EndTransactionMarker {
  readonly producerId: number
  readonly producerEpoch: number
  readonly coordinatorEpoch: number
  readonly commits: boolean
  readonly transactionVersion: number
}

/** A response that is delayed until the records it depends on are committed. */
export interface CommittedResponse {
  readonly request: RequestId<never>
  readonly response: unknown
  /** Builds the error response that is sent if the log rejects the records. */
  readonly failure: (errorCode: number) => unknown
}

export function committedResponse<Response>(
  request: RequestId<Response>,
  response: Response,
  failure: (errorCode: number) => Response
): CommittedResponse {
  return { request, response, failure }
}

/** The actions that follow an append. They correspond to the response and the future in Kafka's CoordinatorResult. */
export interface Completion<Effect> {
  /** Until the append completes, a core may add more responses that depend on the same records. */
  readonly responses: readonly CommittedResponse[]
  /**
   * Runs after the responses are sent. The error code is 0 if the records were committed. If there is an error, the
   * records have already been rolled back, unless they reached the leader's log and may still be committed.
   */
  readonly whenComplete?: (errorCode: number, now: Now) => readonly Effect[]
}

/** Returns the effects of a completed append. An error code of 0 means that the append is committed. */
export function complete<Record, Input, Event>(
  { responses, whenComplete }: Completion<Effect<Record, Input, Event>>,
  errorCode: number,
  now: Now
): readonly Effect<Record, Input, Event>[] {
  const effects = responses.map(({ request, response, failure }) => {
    return { type: 'respond', request, response: errorCode === ErrorCode.NONE ? response : failure(errorCode) } as const
  })
  return whenComplete === undefined ? effects : [...effects, ...whenComplete(errorCode, now)]
}

/** An action that a core requests from the runtime. Effects run in order after the core has returned. */
export type Effect<Record, Input, Event> =
  | { readonly type: 'respond'; readonly request: RequestId<never>; readonly response: unknown }
  /** Appends records atomically. The records are replayed before the next input is handled. */
  | {
      readonly type: 'append'
      readonly records: readonly Record[]
      readonly transaction?: RecordsTransaction | undefined
      readonly completion: Completion<Effect<Record, Input, Event>>
    }
  /** Appends the marker that ends a transaction. Markers are ordered and replayed in the same way as records. */
  | {
      readonly type: 'append-marker'
      readonly marker: EndTransactionMarker
      readonly completion: Completion<Effect<Record, Input, Event>>
    }
  /** Passes `input` to the core after `delayMs`. The `timer` id must be unique among the core's active timers. */
  | { readonly type: 'set-timer'; readonly timer: number; readonly delayMs: number; readonly input: Input }
  | { readonly type: 'cancel-timer'; readonly timer: number }
  /** An event for the coordinator to log, count or act on. */
  | { readonly type: 'event'; readonly event: Event }

/**
 * The state machine of one coordinator partition. It is synchronous and uses no I/O, clock or randomness.
 *
 * Hard state must survive a failover. It is changed only by `replay`, which is called both for new records and for
 * records that are read from the log. `handle` returns records but does not apply them. Soft state (pending requests,
 * deadlines) may be lost in a failover. It changes in `handle` and when an append completes.
 */
export interface ShardCore<Record, Input, Event> {
  /** Holds the uncommitted changes to the hard state. The runtime commits them or rolls them back. */
  readonly undoLog: UndoLog
  replay(record: Record): void
  /** Holds a transactional record until its transaction ends. A core without this method ignores such records. */
  replayTransactional?(record: Record, producerId: number): void
  replayEndTransactionMarker?(producerId: number, commits: boolean): void
  /** Called after the entire log has been replayed, before any requests. */
  loaded(now: Now): readonly Effect<Record, Input, Event>[]
  handle(input: Input, now: Now): readonly Effect<Record, Input, Event>[]
}

/** Kafka's record format for a coordinator's topic. */
export interface RecordCodec<Record> {
  encode(record: Record): { readonly key: Buffer; readonly value: Buffer | null }
  /** Returns undefined for record types that this version does not know. Throws if the bytes are invalid. */
  decode(key: Buffer, value: Buffer | null): Record | undefined
}
