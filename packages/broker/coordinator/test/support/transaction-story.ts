import { TimestampMs, unreachable } from '@gregor/base'
import { defaultBrokerConfig } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import type { TransactionState as DescribedTransaction } from '@gregor/protocol/messages/describe-transactions'
import type { TransactionState as ListedTransaction } from '@gregor/protocol/messages/list-transactions'
import { complete, type Completion, type Now, type RequestId } from '../../src/runtime/core.ts'
import type { NeedsProducerId, ProducerResponse } from '../../src/transaction/responses.ts'
import type { TransactionEffect } from '../../src/transaction/context.ts'
import type { TransactionEvent } from '../../src/transaction/events.ts'
import type { InitInput, TransactionInput } from '../../src/transaction/inputs.ts'
import type { MarkerTask } from '../../src/transaction/marker-task.ts'
import { EPOCH_MAX, TransactionVersion } from '../../src/transaction/metadata.ts'
import { transactionRecordCodec, type TransactionRecord } from '../../src/transaction/record-codec.ts'
import type { TransactionSettings } from '../../src/transaction/settings.ts'
import { TransactionCore } from '../../src/transaction/transaction-core.ts'
import type { Answer } from './group-story.ts'

export const MINUTE_MS = 60_000

export interface Producer {
  readonly producerId: number
  readonly producerEpoch: number
}

interface HeldAppend {
  readonly records: readonly TransactionRecord[]
  readonly completion: Completion<TransactionEffect>
  readonly start: number
  readonly end: number
}

interface SetTimer {
  readonly atMs: number
  readonly input: TransactionInput
}

/**
 * Drives a transaction core manually. `advance` moves the clock. The log commits immediately unless `holdAppends` was
 * called. The test decides when markers are written. By default, requests use the transactional id "t".
 */
export class TransactionStory {
  readonly core: TransactionCore
  /** All committed records. */
  readonly log: TransactionRecord[] = []
  /** The markers to write, oldest first. */
  readonly markers: MarkerTask[] = []
  /** The transactional ids that need a new producer id before their timed-out transaction can end. */
  readonly producerIdsDue: string[] = []
  events: TransactionEvent[] = []
  /** The appends that have not completed yet, oldest first. */
  held: HeldAppend[] = []
  producerIdsTaken = 0
  /** The number of records in `log` that are definitely committed. The rest may or may not be committed. */
  committedCount = 0
  private holds = false
  private nowMs = 0
  /** The difference between the wall clock and the correct time. */
  wallOffsetMs: number
  private nextRequest = 1
  private readonly timers = new Map<number, SetTimer>()
  private readonly responses = new Map<number, unknown>()

  constructor(
    options: {
      readonly settings?: Partial<TransactionSettings>
      readonly log?: readonly TransactionRecord[]
      readonly epoch?: number
      readonly nowMs?: number
      readonly wallOffsetMs?: number
    } = {}
  ) {
    const { settings, log = [], epoch = 1, nowMs = 0, wallOffsetMs = 0 } = options
    this.nowMs = nowMs
    this.wallOffsetMs = wallOffsetMs
    this.core = new TransactionCore({ settings: { ...defaultBrokerConfig, ...settings }, coordinatorEpoch: epoch })
    for (const record of log) {
      // Encode and decode the records, as a failover would. This drops the fields that are not stored.
      const { key, value } = transactionRecordCodec.encode(record)
      this.core.replay(transactionRecordCodec.decode(key, value)!)
      this.log.push(record)
    }
    this.committedCount = this.log.length
    this.core.undoLog.startRecording()
    this.perform(this.core.loaded(this.now))
  }

  /** Creates the next coordinator for this log. Unconfirmed records are lost unless `all` is set. */
  failover({
    epoch = 2,
    all = true,
    wallOffsetMs = this.wallOffsetMs
  }: { readonly epoch?: number; readonly all?: boolean; readonly wallOffsetMs?: number } = {}): TransactionStory {
    const log = all ? this.log : this.log.slice(0, this.committedCount)
    return new TransactionStory({ log, epoch, nowMs: this.nowMs, wallOffsetMs })
  }

  get now(): Now {
    return { monotonicMs: this.nowMs, wallMs: TimestampMs(1_700_000_000_000 + this.nowMs + this.wallOffsetMs) }
  }

  get timerCount(): number {
    return this.timers.size
  }

  advance(durationMs: number): void {
    const endMs = this.nowMs + durationMs
    for (;;) {
      const next = [...this.timers].sort(([, left], [, right]) => left.atMs - right.atMs)[0]
      if (next === undefined || next[1].atMs > endMs) break
      this.timers.delete(next[0])
      this.nowMs = next[1].atMs
      this.handle(next[1].input)
    }
    this.nowMs = endMs
  }

  holdAppends(): void {
    this.holds = true
  }

  /** Commits all pending appends. From then on, every append is committed immediately. */
  commit(): void {
    this.holds = false
    for (let append = this.held.shift(); append !== undefined; append = this.held.shift()) this.commitOne(append)
  }

  /** Rejects all appends in the same way that the runtime would. */
  refuse(errorCode: number = ErrorCode.NOT_ENOUGH_REPLICAS): void {
    const refused = this.held
    this.held = []
    if (refused.length > 0) this.core.undoLog.rollback(refused[0]!.start)
    for (const { completion } of refused) this.perform(complete(completion, errorCode, this.now))
  }

  /** Makes all appends time out. The leader has the records, but the other replicas do not acknowledge them in time. */
  timeOut(): void {
    const unknown = this.held
    this.held = []
    for (const { records, completion } of unknown) {
      this.log.push(...records)
      this.perform(complete(completion, ErrorCode.REQUEST_TIMED_OUT, this.now))
    }
  }

  ask<Response>(createInput: (requestId: RequestId<Response>) => TransactionInput): Answer<Response> {
    const requestId = this.nextRequest++ as RequestId<Response>
    this.handle(createInput(requestId))
    const { responses } = this
    return {
      get response() {
        return responses.get(requestId) as Response | undefined
      },
      get errorCode() {
        const response = responses.get(requestId)
        return typeof response === 'number' ? response : (response as { errorCode: number } | undefined)?.errorCode
      }
    }
  }

  handle(input: TransactionInput): void {
    this.perform(this.core.handle(input, this.now))
  }

  /** Sends InitProducerId. Like the real coordinator, supplies a new producer id if the core requests one. */
  init(request: Partial<Pick<InitInput, 'timeoutMs' | 'expected' | 'transactionalId'>> = {}): Answer<ProducerResponse> {
    return this.withProducerId((requestId, freshProducerId) => ({
      type: 'init',
      requestId,
      transactionalId: 't',
      timeoutMs: MINUTE_MS,
      expected: undefined,
      ...request,
      freshProducerId
    }))
  }

  producer(transactionalId = 't'): Producer {
    const { producerId, producerEpoch } = this.init({ transactionalId }).response!
    return { producerId, producerEpoch }
  }

  add(producer: Producer, partitions: Readonly<Record<string, readonly number[]>>, clientVersion = V2): Answer<number> {
    const topics = Object.entries(partitions).map(([topic, indexes]) => ({ topic, partitions: indexes }))
    return this.ask((requestId) => ({
      type: 'add-partitions',
      requestId,
      transactionalId: 't',
      ...producer,
      topics,
      clientVersion
    }))
  }

  verify(producer: Producer, topic: string, partition: number): number | undefined {
    const { response } = this.ask<(topic: string, partition: number) => number>((requestId) => ({
      type: 'verify-partitions',
      requestId,
      transactionalId: 't',
      ...producer
    }))
    return response?.(topic, partition)
  }

  /** Sends EndTxn like a producer with transaction.version 2. */
  end(
    producer: Producer,
    outcome: 'commit' | 'abort',
    clientVersion: TransactionVersion = V2
  ): Answer<ProducerResponse> {
    return this.withProducerId((requestId, freshProducerId) => ({
      type: 'end',
      requestId,
      transactionalId: 't',
      ...producer,
      commit: outcome === 'commit',
      clientVersion,
      freshProducerId
    }))
  }

  /** Reports all markers as written. */
  writeMarkers(): void {
    for (const task of this.markers.splice(0)) this.handle({ type: 'markers-written', task })
  }

  /** Supplies the producer ids that timed-out transactions need. */
  giveProducerIds(): void {
    for (const transactionalId of this.producerIdsDue.splice(0)) {
      this.handle({ type: 'abort-timed-out', transactionalId, freshProducerId: this.takeProducerId() })
    }
  }

  describe(transactionalId = 't'): DescribedTransaction {
    return this.ask<DescribedTransaction>((requestId) => ({ type: 'describe', requestId, transactionalId })).response!
  }

  /** The committed state of the transaction, or the error. */
  get state(): string {
    const { errorCode, transactionState } = this.describe()
    return errorCode === ErrorCode.NONE ? transactionState : `error ${errorCode}`
  }

  list(
    filters: {
      readonly states?: readonly string[]
      readonly producerIds?: readonly number[]
      readonly durationMs?: number
    } = {}
  ): readonly ListedTransaction[] {
    const { states = [], producerIds = [], durationMs = -1 } = filters
    return this.ask<readonly ListedTransaction[]>((requestId) => ({
      type: 'list',
      requestId,
      filters: { stateFilters: states, producerIdFilters: producerIds, durationFilter: durationMs },
      matchesId: () => true
    })).response!
  }

  private withProducerId(
    input: (
      requestId: RequestId<ProducerResponse | NeedsProducerId>,
      freshProducerId: number | undefined
    ) => TransactionInput
  ): Answer<ProducerResponse> {
    const first = this.ask<ProducerResponse | NeedsProducerId>((requestId) => input(requestId, undefined))
    if (first.response !== 'needs-producer-id') return first as Answer<ProducerResponse>
    const fresh = this.takeProducerId()
    return this.ask((requestId) => input(requestId as RequestId<ProducerResponse | NeedsProducerId>, fresh))
  }

  private takeProducerId(): number {
    return 1000 * this.log.length + ++this.producerIdsTaken
  }

  private commitOne({ records, completion, end }: HeldAppend): void {
    this.log.push(...records)
    this.committedCount = this.log.length
    this.core.undoLog.commit(end)
    this.perform(complete(completion, ErrorCode.NONE, this.now))
  }

  private perform(effects: readonly TransactionEffect[]): void {
    for (const effect of effects) {
      switch (effect.type) {
        case 'respond':
          this.responses.set(effect.request, effect.response)
          break
        case 'append':
          this.append(effect.records, effect.completion)
          break
        case 'append-marker':
          throw new Error('this coordinator keeps no records of transactions')
        case 'set-timer':
          this.timers.set(effect.timer, { atMs: this.nowMs + effect.delayMs, input: effect.input })
          break
        case 'cancel-timer':
          this.timers.delete(effect.timer)
          break
        case 'event':
          if (effect.event.type === 'markers-due') this.markers.push(effect.event.task)
          else if (effect.event.type === 'producer-id-due') this.producerIdsDue.push(effect.event.transactionalId)
          else this.events.push(effect.event)
          break
        default:
          unreachable(effect)
      }
    }
    if (!this.holds) this.commit()
  }

  private append(records: readonly TransactionRecord[], completion: Completion<TransactionEffect>): void {
    const start = this.core.undoLog.position
    for (const record of records) this.core.replay(record)
    this.held.push({ records, completion, start, end: this.core.undoLog.position })
  }
}

const V2: TransactionVersion = TransactionVersion.v2

/** Creates a fixture whose producer is at the last usable epoch. */
export function storyAtLastEpoch(): { readonly story: TransactionStory; readonly last: Producer } {
  const before = new TransactionStory()
  const last = { ...before.producer(), producerEpoch: EPOCH_MAX - 1 }
  const [{ transactionalId, value }] = before.log as [TransactionRecord]
  return { story: new TransactionStory({ log: [{ transactionalId, value: { ...value!, ...last } }] }), last }
}
