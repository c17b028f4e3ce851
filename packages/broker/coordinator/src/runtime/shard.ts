import { TimestampMs, unreachable, type Timer } from '@gregor/base'
import { ErrorCode, ProtocolError, type NewRecord } from '@gregor/protocol'
import { appendOutcome, dependentError } from './append-outcome.ts'
import { AppendQueue, optionsOf, sizeOf, toBatch, type PendingAppend } from './append-queue.ts'
import {
  complete,
  type Completion,
  type Effect,
  type EndTransactionMarker,
  type Now,
  type RecordCodec,
  type RecordsTransaction,
  type RequestId,
  type ShardCore
} from './core.ts'
import type { RuntimeObserver, RuntimePorts } from './ports.ts'
import { replayBatches } from './replay-log.ts'

interface ShardOptions<Record, Input, Event> extends RuntimePorts {
  readonly partition: number
  readonly core: ShardCore<Record, Input, Event>
  readonly codec: RecordCodec<Record>
  readonly observer: RuntimeObserver<Event>
  readonly batchBytesMax: number
  readonly queuedBytesMax: number
  /** Called after an error that leaves the contents of the log unknown. The shard is closed and must be reloaded. */
  readonly onFault: (errorCode: number) => void
}

/** A request to a coordinator core, with a fallback response in case the core cannot handle the request. */
export interface ShardRequest<Input, Response> {
  readonly input: (request: RequestId<Response>) => Input
  readonly failure: (errorCode: number) => Response
}

interface Waiting {
  readonly resolve: (response: unknown) => void
  readonly failure: (errorCode: number) => unknown
}

type ShardState = 'loading' | 'active' | 'closed'

/**
 * Drives one partition's core while this broker leads the partition. The shard loads the core, performs its effects and
 * appends its records. Only one batch is in flight at a time. Any appends that are requested in the meantime go into
 * the next batch. If the log rejects a batch, all later appends are rolled back too, because they depend on it.
 */
export class CoordinatorShard<Record, Input, Event> {
  readonly core: ShardCore<Record, Input, Event>
  private readonly options: ShardOptions<Record, Input, Event>
  private readonly queue: AppendQueue<Effect<Record, Input, Event>>
  private readonly waiting = new Map<number, Waiting>()
  private readonly timers = new Map<number, Timer>()
  /** Inputs that arrived while the shard was loading. */
  private deferred: Input[] = []
  private inFlight: readonly PendingAppend<Effect<Record, Input, Event>>[] | undefined
  private flushDeferred = false
  private nextRequest = 1
  private currentState: ShardState = 'loading'

  constructor(options: ShardOptions<Record, Input, Event>) {
    this.options = options
    this.core = options.core
    this.queue = new AppendQueue(options)
  }

  get state(): ShardState {
    return this.currentState
  }

  get waitingCount(): number {
    return this.waiting.size
  }

  /** Replays the partition, then starts serving. Rejects if the log cannot be read. */
  async load(): Promise<void> {
    const { log, partition, clock, observer } = this.options
    const start = clock.monotonicMs()
    let recordCount = 0
    await log.scan(partition, (records) => {
      if (this.currentState === 'loading') recordCount += this.replay(records)
    })
    if (this.currentState !== 'loading') return
    this.currentState = 'active'
    this.core.undoLog.startRecording()
    observer.loaded({ partition, durationMs: clock.monotonicMs() - start, recordCount })
    this.perform(this.core.loaded(this.now()))
    for (const input of this.deferred.splice(0)) this.inject(input)
  }

  submit<Response>({ input, failure }: ShardRequest<Input, Response>): Promise<Response> {
    if (this.currentState === 'loading') return Promise.resolve(failure(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS))
    if (this.currentState === 'closed') return Promise.resolve(failure(ErrorCode.NOT_COORDINATOR))
    return new Promise<Response>((resolve) => {
      const request = this.nextRequest++ as RequestId<Response>
      this.waiting.set(request, { resolve: resolve as (response: unknown) => void, failure })
      this.inject(input(request))
    })
  }

  inject(input: Input): void {
    if (this.currentState === 'loading') this.deferred.push(input)
    else if (this.currentState === 'active') this.perform(this.core.handle(input, this.now()))
  }

  /** Fails all pending requests with `errorCode` and stops appending. */
  close(errorCode: number): void {
    if (this.currentState === 'closed') return
    this.currentState = 'closed'
    for (const timer of this.timers.values()) timer.cancel()
    this.timers.clear()
    this.deferred = []
    this.queue.takeAll()
    const waiting = [...this.waiting.values()]
    this.waiting.clear()
    for (const { resolve, failure } of waiting) resolve(failure(errorCode))
  }

  private now(): Now {
    const { clock } = this.options
    return { monotonicMs: clock.monotonicMs(), wallMs: TimestampMs(clock.wallMs()) }
  }

  private replay(records: Buffer): number {
    const { codec, logger } = this.options
    return replayBatches(records, { codec, logger, core: this.core })
  }

  private perform(effects: readonly Effect<Record, Input, Event>[]): void {
    for (const effect of effects) {
      switch (effect.type) {
        case 'respond':
          this.respond(effect.request, effect.response)
          break
        case 'append':
          this.append(effect.records, effect.completion, effect.transaction)
          break
        case 'append-marker':
          this.appendMarker(effect.marker, effect.completion)
          break
        case 'set-timer':
          this.setTimer(effect.timer, effect.delayMs, effect.input)
          break
        case 'cancel-timer':
          this.timers.get(effect.timer)?.cancel()
          this.timers.delete(effect.timer)
          break
        case 'event':
          this.options.observer.event(effect.event, this.options.partition)
          break
        default:
          unreachable(effect)
      }
    }
  }

  private respond(request: number, response: unknown): void {
    const waiting = this.waiting.get(request)
    this.waiting.delete(request)
    waiting?.resolve(response)
  }

  private setTimer(timer: number, delayMs: number, input: Input): void {
    this.timers.get(timer)?.cancel()
    const { scheduler } = this.options
    const due = (): void => {
      if (this.timers.get(timer) !== set) return
      this.timers.delete(timer)
      this.inject(input)
    }
    // After a process stall, the broker must handle queued heartbeats before it expires sessions, so defer the timer.
    const set = scheduler.after(delayMs, () => scheduler.defer(due))
    this.timers.set(timer, set)
  }

  private append(
    records: readonly Record[],
    completion: Completion<Effect<Record, Input, Event>>,
    transaction: RecordsTransaction | undefined
  ): void {
    const encoded = this.queue.isFull ? ErrorCode.COORDINATOR_NOT_AVAILABLE : this.encode(records)
    if (typeof encoded === 'number') {
      this.options.scheduler.defer(() => this.complete([{ completion }], encoded))
      return
    }
    const { undoLog } = this.core
    const start = undoLog.position
    for (const record of records) {
      if (transaction === undefined) this.core.replay(record)
      else this.core.replayTransactional?.(record, transaction.producerId)
    }
    const end = undoLog.position
    this.queue.put({ completion, records: encoded, sizeBytes: sizeOf(encoded), transaction, start, end })
    this.flushLater()
  }

  private appendMarker(marker: EndTransactionMarker, completion: Completion<Effect<Record, Input, Event>>): void {
    if (this.queue.isFull) {
      this.options.scheduler.defer(() => this.complete([{ completion }], ErrorCode.COORDINATOR_NOT_AVAILABLE))
      return
    }
    const { undoLog } = this.core
    const start = undoLog.position
    this.core.replayEndTransactionMarker?.(marker.producerId, marker.commits)
    this.queue.put({ completion, records: [], sizeBytes: sizeOf([]), marker, start, end: undoLog.position })
    this.flushLater()
  }

  /** Returns an error code if a record cannot be encoded in the stored format. */
  private encode(records: readonly Record[]): readonly NewRecord[] | number {
    const { clock, codec, logger } = this.options
    const timestamp = clock.wallMs()
    try {
      return records.map((record) => ({ ...codec.encode(record), timestamp }))
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error
      logger.warn({ err: error }, 'Rejected a change that cannot be encoded in its record format')
      return error.code
    }
  }

  /** Waits until the end of the event-loop iteration, so that all appends from this iteration go into one batch. */
  private flushLater(): void {
    if (this.flushDeferred || this.inFlight !== undefined) return
    this.flushDeferred = true
    this.options.scheduler.defer(() => {
      this.flushDeferred = false
      this.flush()
    })
  }

  private flush(): void {
    if (this.currentState !== 'active' || this.inFlight !== undefined || this.queue.isEmpty) return
    const batch = this.queue.takeBatch()
    this.inFlight = batch
    const records = toBatch(batch, this.options.clock.wallMs())
    const done = (errorCode: number): void => {
      if (this.currentState === 'active') this.appended(batch, errorCode)
    }
    this.options.log.append(this.options.partition, records, done, optionsOf(batch))
  }

  private appended(batch: readonly PendingAppend<Effect<Record, Input, Event>>[], errorCode: number): void {
    const { observer, partition } = this.options
    this.inFlight = undefined
    const outcome = appendOutcome(errorCode)
    if (outcome !== 'committed') observer.appendFailed({ partition, errorCode })
    switch (outcome) {
      case 'committed':
        observer.appended({ partition, recordCount: batch.reduce((sum, { records }) => sum + records.length, 0) })
        this.core.undoLog.commit(batch.at(-1)!.end)
        this.complete(batch, errorCode)
        break
      case 'in-log':
        this.complete(batch, errorCode)
        break
      case 'refused': {
        const dependent = this.queue.takeAll()
        this.core.undoLog.rollback(batch[0]!.start)
        this.complete(batch, errorCode)
        this.complete(dependent, dependentError(errorCode))
        break
      }
      case 'unknown':
        this.close(ErrorCode.NOT_COORDINATOR)
        this.options.onFault(errorCode)
        break
      default:
        unreachable(outcome)
    }
    if (!this.queue.isEmpty) this.flushLater()
  }

  private complete(
    appends: readonly { readonly completion: Completion<Effect<Record, Input, Event>> }[],
    errorCode: number
  ): void {
    for (const { completion } of appends) {
      if (this.currentState === 'active') this.perform(complete(completion, errorCode, this.now()))
    }
  }
}
