import { asError, err, invariant, NO_EPOCH, Offset, type Result } from '@gregor/base'
import type { AppendedBatch, AppendRefusal, LogConfig } from '@gregor/log'
import { attributesOf, type BatchRules, ErrorCode, errorInfo, recordCountOf } from '@gregor/protocol'
import type { ReplicationContext } from '../context.ts'
import type { OffsetWait, OffsetWaits } from '../core/offset-waits.ts'
import type { HostedPartitions, Led } from '../hosted-partitions.ts'
import type { LeaderAppend, Partition } from '../partition.ts'
import type { PrepareBatch } from '../ports.ts'
import type { Expiring, Timeouts } from '../scheduling/timeouts.ts'
import type { AppendOutcome, AppendRequest, Replicas } from '../types.ts'
import {
  appendedOutcome,
  cutOffOutcome,
  explainNotLeader,
  refusedAppend,
  unconfirmedOutcome
} from './append-outcomes.ts'
import { AppendQueue } from './append-queue.ts'

const forgotten = (): void => {}

interface EntryAppend extends LeaderAppend {
  readonly request: AppendRequest
  readonly produce: DelayedProduce
  readonly index: number
}

/** The processing that a batch needs before it can be appended to the log. */
interface Preparation {
  readonly partition: Partition
  readonly rules: BatchRules
  readonly config: LogConfig
}

/** Appends the batches of produce requests. Completes a request once its records are as durable as `acks` requires. */
export class Appender {
  readonly #context: ReplicationContext
  readonly #partitions: HostedPartitions
  readonly #timeouts: Timeouts
  readonly #prepareBatch: PrepareBatch
  readonly #queue = new AppendQueue<EntryAppend>((append) => this.#append(append))
  /** The producer that was last logged, so that its retries do not flood the log. */
  #overtakenProducerId: number | undefined

  constructor(options: {
    context: ReplicationContext
    partitions: HostedPartitions
    timeouts: Timeouts
    prepareBatch: PrepareBatch
  }) {
    this.#context = options.context
    this.#partitions = options.partitions
    this.#timeouts = options.timeouts
    this.#prepareBatch = options.prepareBatch
  }

  readonly append: Replicas['append'] = (request, done) => {
    const isTimed = request.acks === -1 && request.origin === 'client'
    const produce = new DelayedProduce(request.entries.length, isTimed ? this.#timed(done) : done)
    for (const [index, entry] of request.entries.entries()) {
      this.#append({ request, entry, produce, index, preparedFor: undefined })
    }
    produce.seal()
    if (produce.waiting) produce.cancelTimeout = this.#timeouts.add(produce, Math.max(0, request.timeoutMs))
  }

  /** Measures how long producers wait for replication. The catch-up rate is based on this latency. */
  #timed<Outcomes>(done: (outcomes: Outcomes) => void): (outcomes: Outcomes) => void {
    const { clock, throttles } = this.#context
    const startMs = clock.monotonicMs()
    return (outcomes) => {
      throttles.catchUp.produced(clock.monotonicMs() - startMs)
      done(outcomes)
    }
  }

  #append(append: EntryAppend): void {
    const { topicId, partition: index } = append.entry
    if (!this.#queue.idle && this.#queue.waits(this.#partitions.get(topicId, index), append)) return
    const preparation = this.#tryAppend(append)
    if (preparation === undefined) return
    void this.#queue.hold(preparation.partition, this.#prepareAndAppend(append, preparation))
  }

  /** Appends the entry. If the batch has to be prepared first, returns a description of that work instead. */
  #tryAppend(append: EntryAppend): Preparation | undefined {
    const { topicId, partition: index } = append.entry
    const led = this.#partitions.findLed(topicId, index, NO_EPOCH)
    if (!led.ok) {
      const message = explainNotLeader(this.#partitions.get(topicId, index), led.errorCode)
      const { leaderHint } = led
      return this.#completeRejected(append, refusedAppend(led.errorCode, message, { leaderHint }))
    }
    const { partition, log } = led
    const { meters } = partition
    if (append.preparedFor === undefined) meters.produceRequests.inc()
    const isCutOff = append.request.origin === 'client' && partition.isolation === 'cut-off'
    if (isCutOff) return this.#completeRejected(append, cutOffOutcome(partition))
    const appended = partition.append(append)
    if (!appended.ok) {
      const { rules } = appended.error
      if (rules !== undefined) return { partition, rules, config: log.config }
      return this.#refuse(append, partition, appended.error)
    }
    const { duplicate, baseOffset, lastOffset } = appended.value
    if (!duplicate) {
      meters.bytesIn.inc(append.entry.records.length)
      meters.messagesIn.inc(lastOffset - baseOffset + 1)
    }
    this.#completeWhenDurable(append, led, appended.value)
    return undefined
  }

  /** Repeats the preparation if the config of the log has changed in the meantime. */
  async #prepareAndAppend(append: EntryAppend, first: Preparation): Promise<void> {
    let { entry } = append
    for (let next: Preparation | undefined = first; next !== undefined;) {
      const { partition, rules, config }: Preparation = next
      // oxlint-disable-next-line no-await-in-loop -- the log says what is next
      const prepared = await this.#prepare(entry.records, rules)
      if (!prepared.ok) return this.#refuse({ ...append, entry }, partition, prepared.error)
      if (attributesOf(prepared.value) !== attributesOf(entry.records)) {
        partition.meters.conversions.inc(recordCountOf(prepared.value))
      }
      entry = { ...entry, records: prepared.value }
      next = this.#tryAppend({ ...append, entry, preparedFor: config })
    }
  }

  async #prepare(records: Buffer, rules: BatchRules): Promise<Result<Buffer, AppendRefusal>> {
    try {
      return await this.#prepareBatch(records, rules)
    } catch (error) {
      const message = `the batch was not appended because it could not be prepared (${asError(error).message}); try again`
      return err({ code: ErrorCode.KAFKA_STORAGE_ERROR, message })
    }
  }

  #refuse(append: EntryAppend, partition: Partition, refusal: AppendRefusal): undefined {
    const { code, message, recordErrors, overtakenProducerId } = refusal
    if (overtakenProducerId !== undefined && overtakenProducerId !== this.#overtakenProducerId) {
      this.#overtakenProducerId = overtakenProducerId
      this.#context.logger.warn(
        { topic: partition.identity.topic, partition: append.entry.partition, why: message },
        "a batch arrived after later batches of its producer, and was rejected. If the producer sends it again, the producer's records are out of order"
      )
    }
    countRefusal(partition, code, append.entry.records.length)
    return this.#completeRejected(append, refusedAppend(code, message, { recordErrors }))
  }

  /** Rejects an entry. If the error is retriable, later batches from the producer must not overtake the entry. */
  #completeRejected({ request, entry, produce, index }: EntryAppend, outcome: AppendOutcome): undefined {
    if (request.origin === 'client' && errorInfo(outcome.errorCode).retriable) this.#partitions.postpone(entry)
    produce.answer(index, outcome)
  }

  /**
   * With acks=all, waits for the high watermark. With acks=1, waits only for this broker's flush, or not at all if
   * flush.before.ack is off. A resent batch waits for the records of the original attempt. (B26)
   */
  #completeWhenDurable({ request, produce, index }: EntryAppend, { partition, log }: Led, batch: AppendedBatch): void {
    const { acks } = request
    const end = Offset(batch.lastOffset + 1)
    const reached = acks === -1 ? log.highWatermark : partition.durableOffset
    if (acks === 0 || reached >= end) return produce.answer(index, appendedOutcome(batch, log))
    const queue = acks === -1 ? partition.committed : partition.flushed
    const isFromClient = request.origin === 'client'
    const ends = {
      reached: () => appendedOutcome(batch, log),
      lost: () => this.#lost(partition),
      expired: () => unconfirmedOutcome(acks, partition, end)
    }
    produce.wait(queue, end, new AppendWait({ produce, index, queue, ends, isFromClient }))
  }

  #lost(partition: Partition): AppendOutcome {
    const offline = partition.state.role.kind === 'offline'
    const code = offline ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NOT_LEADER_OR_FOLLOWER
    const leaderHint = this.#partitions.hint(partition.topicId, partition.index)
    return refusedAppend(code, explainNotLeader(partition, code), { leaderHint })
  }
}

/** Rejections that are caused by the client or the network do not count as broker failures. */
function countRefusal({ meters }: Partition, code: number, bytes: number): void {
  switch (code) {
    case ErrorCode.MESSAGE_TOO_LARGE:
    case ErrorCode.RECORD_LIST_TOO_LARGE:
      return meters.bytesRejected.inc(bytes)
    case ErrorCode.CORRUPT_MESSAGE:
    case ErrorCode.NOT_LEADER_OR_FOLLOWER:
      return
    default:
      meters.failedProduces.inc()
  }
}

/** A produce request in progress. It completes once all of its entries have completed. */
export class DelayedProduce implements Expiring {
  readonly #outcomes: (AppendOutcome | undefined)[] = []
  #done: (outcomes: readonly AppendOutcome[]) => void
  readonly #waits: AppendWait[] = []
  #unanswered: number
  #sealed = false
  #expired = false
  cancelTimeout: (() => void) | undefined

  constructor(entries: number, done: (outcomes: readonly AppendOutcome[]) => void) {
    this.#unanswered = entries
    this.#done = done
  }

  get waiting(): boolean {
    return this.#unanswered > 0
  }

  answer(index: number, outcome: AppendOutcome): void {
    invariant(this.#outcomes[index] === undefined, 'an entry must be completed only once', { index })
    this.#outcomes[index] = outcome
    this.#unanswered--
    this.#finish()
  }

  /** Completes the entry when the position of `queue` passes `offset`. */
  wait(queue: OffsetWaits, offset: Offset, wait: AppendWait): void {
    this.#waits.push(wait)
    queue.add(offset, wait)
    // Preparing the batch took longer than the timeout of the request.
    if (this.#expired) wait.expire()
  }

  /** Called once all entries have been passed to their partitions. The request cannot complete before this call. */
  seal(): void {
    this.#sealed = true
    this.#finish()
  }

  expire(): void {
    this.#expired = true
    for (const wait of this.#waits) if (!wait.over) wait.expire()
  }

  #finish(): void {
    if (!this.#sealed || this.#unanswered > 0) return
    this.cancelTimeout?.()
    const done = this.#done
    // Drop the callback, because it would keep the records in memory while the completed wait is still in its queue.
    this.#done = forgotten
    done(this.#outcomes as AppendOutcome[])
  }
}

interface AppendEnds {
  readonly reached: () => AppendOutcome
  readonly lost: () => AppendOutcome
  readonly expired: () => AppendOutcome
}

/** One entry of a produce request. The entry waits until its records are durable. */
export class AppendWait implements OffsetWait {
  readonly #produce: DelayedProduce
  readonly #index: number
  readonly #queue: OffsetWaits
  readonly #ends: AppendEnds
  readonly #isFromClient: boolean
  over = false

  constructor(start: {
    produce: DelayedProduce
    index: number
    queue: OffsetWaits
    ends: AppendEnds
    isFromClient: boolean
  }) {
    this.#produce = start.produce
    this.#index = start.index
    this.#queue = start.queue
    this.#ends = start.ends
    this.#isFromClient = start.isFromClient
  }

  reached(): void {
    this.#end(this.#ends.reached())
  }

  lost(): void {
    this.#end(this.#ends.lost())
  }

  expire(): void {
    this.#end(this.#ends.expired())
    this.#queue.noteOver()
  }

  /** Stops waiting. Otherwise, a producer with pending requests would stall and never look for a new leader. */
  stalled(): void {
    if (this.#isFromClient) this.expire()
  }

  #end(outcome: AppendOutcome): void {
    this.over = true
    this.#produce.answer(this.#index, outcome)
  }
}
