import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode, buildRecordBatch } from '@gregor/protocol'
import { InitProducerIdApi } from '@gregor/protocol/messages/init-producer-id'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import type { Send } from '../checker/history.ts'
import type { Stage } from './actor.ts'
import { MortalActor } from './mortal-actor.ts'

/**
 * The maximum number of batches in flight per producer and partition. A leader remembers the same number of batches for
 * deduplication.
 */
const inFlightMax = 5
const recordsMax = 5
const pauseMs = 120
const brokerTimeoutMs = 1500
/** The average number of bursts that the producer sends between two crashes. */
const restartOneIn = 150
/** The probability that a non-idempotent producer abandons a rejected batch is `1 / giveUpOneIn`. */
const giveUpOneIn = 3

/** These error codes guarantee that the attempt appended nothing. */
const refusals: ReadonlySet<number> = new Set([
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER
])

/** A batch and its encoded bytes. Every attempt sends the same bytes. */
interface Batch {
  readonly send: Send
  readonly bytes: Buffer
}

interface Identity {
  readonly producerId: number
  readonly producerEpoch: number
}

/**
 * An acks=all producer that writes to all partitions and resends each batch until it is acknowledged. An idempotent
 * producer has up to five batches in flight per partition. A non-idempotent producer has only one, and may abandon a
 * batch that was definitely rejected. Both kinds of producer occasionally crash while requests are in flight.
 */
export class Producer extends MortalActor {
  readonly #idempotent: boolean

  constructor(stage: Stage, options: { readonly name: string; readonly idempotent: boolean }) {
    super(stage, options.name)
    this.#idempotent = options.idempotent
  }

  protected override async live(): Promise<void> {
    const identity = this.#idempotent ? await this.#identify() : undefined
    const { partitions } = this.stage
    await Promise.all(Array.from({ length: partitions }, (_, partition) => this.#write(partition, identity)))
  }

  async #identify(): Promise<Identity | undefined> {
    const message = { transactionalId: null, transactionTimeoutMs: 60_000 }
    for (let failures = 0; this.running; failures++) {
      const answer = await this.ask(this.client.anyBroker(), { api: InitProducerIdApi, version: 5, message })
      if (answer !== undefined) this.expect('InitProducerId', answer.errorCode, 'a producer id')
      if (answer?.errorCode === ErrorCode.NONE) return answer
      await this.backOff(failures)
    }
    return undefined
  }

  async #write(partition: number, identity: Identity | undefined): Promise<void> {
    const { random } = this.stage.world
    const made = { batches: 0, sequence: 0 }
    while (this.running) {
      // A leader accepts any sequence number from an unknown producer, so the first batch is sent alone.
      const count = this.#idempotent && made.batches > 0 ? 1 + random.int(inFlightMax) : 1
      await this.#deliver(
        partition,
        Array.from({ length: count }, () => this.#make(partition, made, identity))
      )
      if (this.running && random.int(restartOneIn * this.stage.partitions) === 0) return this.crash()
      await this.pause(pauseMs * count)
    }
  }

  #make(partition: number, made: { batches: number; sequence: number }, identity: Identity | undefined): Batch {
    const { world, history } = this.stage
    const number = made.batches++
    const length = 1 + world.random.int(recordsMax)
    const values = Array.from({ length }, (_, at) => `${this.name}/${partition}/${number}.${at}`)
    const records = values.map((value) => ({
      key: Buffer.alloc(world.random.int(400), 'k'),
      value: Buffer.from(value),
      timestamp: Date.now()
    }))
    const sequence = identity === undefined ? {} : { ...identity, baseSequence: made.sequence }
    made.sequence += length
    const send: Send = {
      producer: this.name,
      partition,
      number,
      values,
      idempotent: this.#idempotent,
      sentMs: world.clock.monotonicMs(),
      attempts: 0,
      possible: 0,
      ack: undefined
    }
    history.sends.push(send)
    return { send, bytes: buildRecordBatch({ records, ...sequence }) }
  }

  /** Pipelines the batches in order and retries until all of them are acknowledged. */
  async #deliver(partition: number, batches: readonly Batch[]): Promise<void> {
    let open = batches
    for (let failures = 0; open.length > 0 && !this.crashed; failures++) {
      const leader = this.leaderOf(partition)
      if (leader !== undefined) {
        const settled = await Promise.all(open.map((batch, at) => this.#try(leader.leaderId, batch, at === 0)))
        if (settled.includes(true)) failures = 0
        open = open.filter((_, at) => !settled[at])
      }
      if (open.length > 0 && !this.crashed) await this.backOff(failures)
    }
  }

  /** Makes one attempt to send the batch. Returns true if no retry is needed. */
  async #try(leaderId: number, { send, bytes }: Batch, first: boolean): Promise<boolean> {
    const { topic, world, complain } = this.stage
    const { partition } = send
    const partitionData = [{ index: partition, records: bytes }]
    const message = {
      acks: -1,
      timeoutMs: brokerTimeoutMs,
      topicData: [{ name: topic, topicId: ZERO_TOPIC_ID, partitionData }]
    }
    send.attempts++
    send.possible++
    const response = await this.ask(leaderId, { api: ProduceApi, version: 11, message })
    if (response === undefined) return false
    const answer = response.responses[0]?.partitionResponses[0]
    const what = `batch ${send.number} for partition ${partition}`
    if (answer === undefined) {
      complain(`${this.name}, ${what}: Produce is answered without its partition`)
      return false
    }
    const { errorCode, baseOffset, currentLeader } = answer
    this.expect('Produce', errorCode, what)
    if (errorCode === ErrorCode.NONE) {
      if (baseOffset < 0) complain(`${this.name}, ${what}: acknowledged at offset ${baseOffset}`)
      send.ack = { offset: baseOffset, ms: world.clock.monotonicMs() }
      return true
    }
    if (errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER && (first || !this.#idempotent)) {
      complain(`${this.name}, ${what}: out of order, though all before it had been acknowledged`)
      this.crash()
    }
    if (refusals.has(errorCode)) send.possible--
    if (currentLeader.leaderId >= 0) this.client.view.hint(topic, partition, currentLeader)
    return !this.#idempotent && send.possible === 0 && world.random.int(giveUpOneIn) === 0
  }
}
