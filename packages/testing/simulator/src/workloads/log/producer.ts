import { groupBy } from '@gregor/base'
import { buildRecordBatch, ErrorCode } from '@gregor/protocol'
import {
  ProduceApi,
  type PartitionProduceResponse,
  type ProduceResponse,
  type TopicProduceDataInput
} from '@gregor/protocol/messages/produce'
import { Violation, type ClientWorld } from '../../types.ts'
import { Client } from '../client/client.ts'
import { checkCode } from '../history/codes.ts'
import type { LogHistory } from '../history/log-history.ts'
import { describeSend, type SendKind } from '../history/sends.ts'
import type { ProducerIdentity } from '../transactions/transaction.ts'
import { IN_FLIGHT_MAX, newBatchQueue, settle, type BatchQueue, type QueuedBatch } from './batch-queue.ts'
import { requestIdentity } from './producer-identity.ts'

export interface ProducerOptions {
  readonly name: string
  readonly kind: SendKind
  readonly topics: readonly string[]
  /** Mean time between two batches. */
  readonly intervalMs: number
  readonly deliveryTimeoutMs: number
  readonly valueBytesMin: number
}

interface RequestBatch {
  readonly queue: BatchQueue
  readonly batch: QueuedBatch
}

/**
 * With a probability of 1 in N, the producer gets a new id (as it would after a restart) instead of bumping its epoch.
 */
const NEW_ID_ONE_IN = 3
const RECORDS_MAX = 5
const BROKER_TIMEOUT_MS = 1500

/**
 * Models a real producer. Batches are ordered per partition, and several can be in flight. Each batch is resent
 * unchanged until it is acknowledged or times out. After abandoning a batch, an idempotent producer cannot know which
 * sequence number the leader expects, so it waits for all other batches and then switches to a new epoch or id.
 */
export class Producer {
  readonly client: Client
  readonly #world: ClientWorld
  readonly #history: LogHistory
  readonly #options: ProducerOptions
  readonly #queues: readonly BatchQueue[]
  readonly #version: number
  #running = false
  /** An idempotent producer sends nothing until it has a producer id and epoch. */
  #identity: ProducerIdentity | undefined
  #requestingIdentity = false
  /** Set after a batch is abandoned. No new batches are created until all remaining batches are settled. */
  #draining = false
  readonly counts = {
    batches: 0,
    requests: 0,
    acknowledged: 0,
    records: 0,
    retries: 0,
    givenUp: 0,
    refusals: 0,
    epochs: 0
  }

  constructor(world: ClientWorld, history: LogHistory, options: ProducerOptions) {
    this.#world = world
    this.#history = history
    this.#options = options
    this.client = new Client(world, { name: options.name, topics: options.topics })
    this.#queues = history.partitions.map(newBatchQueue)
    this.#version = 9 + world.random.int(5)
  }

  get idle(): boolean {
    return !this.#running && !this.#requestingIdentity && this.#queues.every(({ batches }) => batches.length === 0)
  }

  start(): void {
    this.#running = true
    this.client.refresh(() => {
      if (this.#options.kind === 'idempotent') this.#renewIdentity()
      this.#tick()
    })
  }

  stop(): void {
    this.#running = false
  }

  #tick(): void {
    if (!this.#running) return
    const { random, scheduler } = this.#world
    const queues = Array.from({ length: 1 + random.int(2) }, () => this.#queues[random.int(this.#queues.length)]!)
    for (const queue of queues) if (this.#mayMake(queue)) this.#make(queue)
    for (const queue of queues) this.#pump(queue)
    scheduler.after(1 + random.int(3 * this.#options.intervalMs), () => this.#tick())
  }

  #mayMake(queue: BatchQueue): boolean {
    if (queue.batches.length >= IN_FLIGHT_MAX) return false
    if (this.#options.kind !== 'idempotent') return true
    // A leader remembers only the last five batches, so the producer keeps a window of at most five batches, starting
    // at its oldest unacknowledged batch.
    const oldest = queue.batches[0]?.send.number ?? queue.made
    return this.#identity !== undefined && !this.#draining && queue.made - oldest < IN_FLIGHT_MAX
  }

  #make(queue: BatchQueue): void {
    const { name, kind, deliveryTimeoutMs, valueBytesMin } = this.#options
    const { clock, random } = this.#world
    const recordCount = 1 + random.int(RECORDS_MAX)
    const number = queue.made++
    const timestamp = Math.max(0, Math.floor(clock.wallMs()))
    const records = Array.from({ length: recordCount }, (_, index) => ({
      key: null,
      value: Buffer.from(`${name} ${queue.history.name} ${number}.${index}`.padEnd(valueBytesMin)),
      timestamp
    }))
    const baseSequence = kind === 'idempotent' ? queue.nextSequence : undefined
    const bytes = buildRecordBatch({
      records,
      ...this.#identity,
      ...(baseSequence === undefined ? {} : { baseSequence })
    })
    queue.nextSequence += recordCount
    const send = queue.history.begin({ producer: name, number, kind, bytes, recordCount })
    queue.batches.push({
      send,
      giveUpAtMs: clock.monotonicMs() + deliveryTimeoutMs,
      inFlight: false,
      sentTo: -1,
      over: false
    })
    this.counts.batches++
  }

  #pump(queue: BatchQueue): void {
    if (queue.pausing) return
    for (const batch of queue.batches) {
      if (batch.inFlight) continue
      const leader = this.#leaderOf(queue)
      if (!this.#maySend(queue, batch, leader)) return
      if (leader < 0) return this.#pause(queue)
      this.#send(leader, [{ queue, batch }, ...this.#companions(queue, leader)])
    }
  }

  /**
   * An idempotent producer retries only its oldest batch. It also waits for any requests that are in flight to another
   * leader. These rules prevent a later batch from overtaking an earlier one.
   */
  #maySend(queue: BatchQueue, batch: QueuedBatch, leader: number): boolean {
    if (this.#options.kind !== 'idempotent') return true
    if (queue.batches.some((other) => other.inFlight && other.sentTo !== leader)) return false
    return batch.send.attempts === 0 || queue.batches[0] === batch
  }

  #leaderOf({ history }: BatchQueue): number {
    return this.client.view.leadership(history.topic, history.index)?.leaderId ?? -1
  }

  /** Returns the batches that can be added to the request. They belong to other partitions on the same leader. */
  #companions(queue: BatchQueue, leader: number): RequestBatch[] {
    return this.#queues.flatMap((other) => {
      if (other === queue || other.pausing || this.#leaderOf(other) !== leader) return []
      const batch = other.batches.find(({ inFlight }) => !inFlight)
      return batch === undefined || !this.#maySend(other, batch, leader) ? [] : [{ queue: other, batch }]
    })
  }

  #send(leader: number, requestBatches: readonly RequestBatch[]): void {
    const firsts = requestBatches.map(({ queue, batch }) => queue.batches[0] === batch)
    for (const { queue, batch } of requestBatches) {
      if (batch.send.attempts > 0) this.counts.retries++
      queue.history.attempt(batch.send)
      batch.inFlight = true
      batch.sentTo = leader
    }
    const topicData = this.#byTopic(requestBatches)
    const message = { acks: this.#options.kind === 'one' ? 1 : -1, timeoutMs: BROKER_TIMEOUT_MS, topicData }
    this.counts.requests++
    this.client.request(leader, { api: ProduceApi, version: this.#version, message }, (response) => {
      for (const [at, { queue, batch }] of requestBatches.entries()) {
        if (batch.over) continue
        batch.inFlight = false
        const result = response === undefined ? undefined : this.#responseOf(queue, response)
        if (result === undefined) this.#retry(queue)
        else this.#receive(queue, batch, result, firsts[at]!)
      }
    })
  }

  #byTopic(requestBatches: readonly RequestBatch[]): TopicProduceDataInput[] {
    return [...groupBy(requestBatches, ({ queue }) => queue.history.topic)].map(([name, all]) => ({
      name,
      topicId: this.client.view.topicId(name),
      partitionData: all.map(({ queue, batch }) => ({ index: queue.history.index, records: batch.send.bytes }))
    }))
  }

  #responseOf({ history }: BatchQueue, { responses }: ProduceResponse): PartitionProduceResponse {
    const { view, name } = this.client
    const topic = responses.find((one) => view.topicName({ topic: one.name, topicId: one.topicId }) === history.topic)
    const result = topic?.partitionResponses.find(({ index }) => index === history.index)
    if (result !== undefined) return result
    throw new Violation('B24', `${name}: ${history.name} is missing from the Produce response`)
  }

  #receive(queue: BatchQueue, batch: QueuedBatch, result: PartitionProduceResponse, first: boolean): void {
    const { errorCode, baseOffset, currentLeader } = result
    const { send } = batch
    const { topic, index, name } = queue.history
    checkCode('Produce', errorCode, name)
    if (errorCode === ErrorCode.NONE) {
      queue.failures = 0
      queue.ackedMax = Math.max(queue.ackedMax, send.number)
      settle(queue, batch)
      this.counts.acknowledged++
      this.counts.records += send.recordCount
      queue.history.acknowledged(send, baseOffset)
      return this.#settled(queue)
    }
    const outOfOrder = errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER
    if (outOfOrder) this.#checkOutOfOrder(queue, batch, first)
    this.counts.refusals++
    queue.history.failed(send, errorCode)
    if (outOfOrder && isOvertaken(queue, batch)) this.#giveUp(queue, batch)
    if (currentLeader.leaderId >= 0) this.client.view.hint(topic, index, currentLeader)
    if (errorCode === ErrorCode.INVALID_TIMESTAMP) this.#giveUp(queue, batch)
    this.#retry(queue)
  }

  /**
   * B23: a batch may get an out-of-order error while earlier batches are in flight. As in Kafka (KIP-360), the oldest
   * batch may get that error in only one case: a leader that had no state for the producer accepted a later batch
   * first.
   */
  #checkOutOfOrder(queue: BatchQueue, batch: QueuedBatch, first: boolean): void {
    const { history } = queue
    const { send } = batch
    const what = `${history.name}: ${describeSend(send)} is out of order`
    if (this.#options.kind !== 'idempotent') throw new Violation('B24', `${what}, but has no sequence number`)
    if (first && !isOvertaken(queue, batch))
      throw new Violation('T1', `${what}, though all batches before it had been acknowledged`)
  }

  #retry(queue: BatchQueue): void {
    this.#giveUpLate(queue)
    if (queue.batches.length > 0) this.#pause(queue)
  }

  #pause(queue: BatchQueue): void {
    if (queue.pausing) return
    queue.pausing = true
    const proceed = (): void => {
      queue.pausing = false
      this.#giveUpLate(queue)
      this.#pump(queue)
    }
    this.client.backOff(proceed, queue.failures++)
  }

  #giveUpLate(queue: BatchQueue): void {
    const nowMs = this.#world.clock.monotonicMs()
    const late = queue.batches.find(({ inFlight, giveUpAtMs }) => !inFlight && giveUpAtMs <= nowMs)
    if (late !== undefined) this.#giveUp(queue, late)
  }

  /** The batch may be missing from the log, so an idempotent producer also abandons the partition's other batches. */
  #giveUp(queue: BatchQueue, batch: QueuedBatch): void {
    const idempotent = this.#options.kind === 'idempotent'
    for (const lost of idempotent ? [...queue.batches] : [batch]) {
      settle(queue, lost)
      this.counts.givenUp++
    }
    if (idempotent) this.#draining = true
    this.#settled(queue)
  }

  #settled(queue: BatchQueue): void {
    this.#pump(queue)
    if (!this.#draining || this.#queues.some(({ batches }) => batches.length > 0)) return
    this.#draining = false
    if (this.#world.random.int(NEW_ID_ONE_IN) === 0) this.#renewIdentity()
    else if (this.#identity !== undefined) {
      const { producerId, producerEpoch } = this.#identity
      this.#begin({ producerId, producerEpoch: producerEpoch + 1 })
    }
  }

  #renewIdentity(): void {
    this.#identity = undefined
    this.#requestingIdentity = true
    requestIdentity(this.client, this.#history, (identity) => {
      this.#requestingIdentity = false
      this.#begin(identity)
    })
  }

  #begin(identity: ProducerIdentity): void {
    this.#identity = identity
    for (const queue of this.#queues) queue.nextSequence = 0
    this.counts.epochs++
  }
}

/** Whether a later batch was acknowledged before this one. */
const isOvertaken = (queue: BatchQueue, { send }: QueuedBatch): boolean => queue.ackedMax > send.number
