import {
  type FetchPosition,
  logPlace,
  partitionText,
  type Subscription,
  type TopicPartition,
  without
} from '@gregor/client'
import { type HttpRequest, permissions, type SendEvents, type ServerEvent } from '@gregor/http'
import type { OpenSession } from '@gregor/runtime'
import { errors } from '../errors.ts'
import { positionsAt } from '../reading/offsets.ts'
import { HttpConsumer } from '../reading/http-consumer.ts'
import { type Decoder, decoderFor } from '../schemas/decoder.ts'
import { findTopic, partitionOf, placesOf, type Topic, topicInPath } from '../topics.ts'
import { eventIdText, type Offsets } from './event-id.ts'
import type { ReadOptions } from './read-options.ts'
import { recordsAsJson } from './record-json.ts'

/** How often a stream checks whether its topic has new partitions or has been deleted. */
const TOPIC_AGE_MS_MAX = 1000
/** Each event id lists every partition, so a topic with many partitions gets fewer records per event-loop iteration. */
const ID_OFFSETS_PER_TURN = 20_000

export interface StreamPlan extends ReadOptions {
  readonly topic: Topic
  readonly start: readonly FetchPosition[]
  /** The offsets at which the stream ends, or undefined if it follows the topic indefinitely. */
  readonly ends: Offsets | undefined
}

/**
 * Runs the steps that can fail. They run before the response starts, so that an error can still set the HTTP status.
 */
export async function planStream(request: HttpRequest, options: ReadOptions): Promise<StreamPlan> {
  const { caller, session } = request
  const { from, partition, group } = options
  caller.require(permissions.topic.read, request.param('topic'))
  if (group !== undefined) caller.require(permissions.group.read, group)
  const topic = await topicInPath(request)
  const given: Offsets = typeof from === 'number' ? new Map() : from
  for (const named of [partition ?? 0, ...given.keys()]) partitionOf(topic, named)
  const places = placesOf(topic).filter((place) => partition === undefined || place.partition === partition)
  const known = places.flatMap((place) =>
    given.has(place.partition) ? { ...place, offset: given.get(place.partition)! } : []
  )
  const timestamp = typeof from === 'number' ? from : logPlace.earliest
  const found = await positionsAt(session, without(places, known), timestamp, options)
  const ends = options.follow ? undefined : offsetsOf(await positionsAt(session, places, logPlace.latest, options))
  return { ...options, topic, start: [...known, ...found], ends }
}

const offsetsOf = (positions: readonly FetchPosition[]): Map<number, number> =>
  new Map(positions.toSorted((a, b) => a.partition - b.partition).map(({ partition, offset }) => [partition, offset]))

/** Streams a topic's records as events. Nothing more is fetched until the client has received the previous events. */
export class TopicStream {
  readonly #request: HttpRequest
  readonly #plan: StreamPlan
  /** This session outlives the request, so that the member can leave its group after the client disconnects. */
  readonly #session: OpenSession
  readonly #consumer: HttpConsumer
  #subscription: Subscription | undefined
  readonly #decoder: Decoder
  readonly #gaps: ServerEvent[] = []
  #recordsLeft: number
  #topicAtMs: number
  #onAssignment = (): void => {}

  constructor(request: HttpRequest, plan: StreamPlan) {
    const { caller, node } = request
    const { readCommitted } = plan
    this.#request = request
    this.#plan = plan
    this.#decoder = decoderFor(request)
    this.#recordsLeft = plan.limit
    this.#topicAtMs = node.clock.monotonicMs()
    this.#session = caller.openSession()
    this.#consumer = new HttpConsumer(
      { node, session: this.#session },
      {
        readCommitted,
        outOfRange: (position, log) => this.#skipGap(position, log),
        endOf: (place) => this.#endOf(place)
      }
    )
  }

  async run(send: SendEvents): Promise<void> {
    try {
      await this.#open(send)
      while (!this.#request.signal.aborted) {
        await this.#followTopic()
        await this.#subscription?.sync()
        if (this.#isComplete())
          return await send({ event: 'end', id: this.#id(offsetsOf(this.#consumer.positions)), data: '{}' })
        await this.#syncGroupUntil(send(await this.#nextEvents()))
      }
    } finally {
      await this.#consumer.close()
      this.#session.close()
    }
  }

  async #open(send: SendEvents): Promise<void> {
    const { group, topic, start } = this.#plan
    if (group === undefined) {
      this.#consumer.assign(start)
      // Send the position now. Otherwise a client that reconnects before its first record would skip records.
      return send({ event: 'start', id: this.#id(offsetsOf(start)), data: '{}' })
    }
    this.#subscription = await this.#consumer.subscribe({
      group,
      subscription: { subscribedTopicNames: [topic.name] },
      outlastsCoordinator: true,
      startOf: (places) => this.#startOf(places),
      onAssignment: () => this.#onAssignment()
    })
  }

  /** Handles rebalances while a write is blocked, so that a stalled client cannot keep reassigned partitions. */
  async #syncGroupUntil(sent: Promise<void>): Promise<void> {
    for (let isSent = false; !isSent;) {
      const assigned = new Promise<false>((resolve) => (this.#onAssignment = () => resolve(false)))
      await this.#subscription?.sync()
      isSent = await Promise.race([sent.then(() => true), assigned])
    }
  }

  async #nextEvents(): Promise<ServerEvent[]> {
    const perTurn = Math.ceil(ID_OFFSETS_PER_TURN / this.#plan.start.length)
    const wait = { waitMs: TOPIC_AGE_MS_MAX, signal: this.#request.signal }
    const records = await this.#consumer.next(wait, { records: Math.min(this.#recordsLeft, perTurn) })
    this.#recordsLeft -= records.length
    const gaps = this.#gaps.splice(0)
    // A client that resumes from an event's id must not skip the records that follow that event.
    const offsets = offsetsOf(this.#consumer.positions)
    for (const { partition, offset } of records.toReversed()) offsets.set(partition, offset)
    const lines = await recordsAsJson(this.#decoder, records, this.#plan.format)
    return [
      ...gaps,
      ...records.map(({ partition, offset }, index) => ({
        event: 'record',
        id: this.#id(offsets.set(partition, offset + 1)),
        data: lines[index]!
      }))
    ]
  }

  #id(offsets: Offsets): string {
    return eventIdText({ offsets, member: this.#subscription?.member })
  }

  /** A member that has no partitions is not done yet. It is waiting for an assignment. */
  #isComplete(): boolean {
    return this.#recordsLeft === 0 || (this.#consumer.positions.length > 0 && this.#consumer.isFinished)
  }

  #endOf({ partition }: TopicPartition): number {
    const { ends } = this.#plan
    return ends === undefined ? Infinity : (ends.get(partition) ?? 0)
  }

  /** If a partition was added after the stream started, it is read from the beginning. */
  #startOf(places: readonly TopicPartition[]): FetchPosition[] {
    const offsets = offsetsOf(this.#plan.start)
    return places.map((place) => ({ ...place, offset: offsets.get(place.partition) ?? 0 }))
  }

  async #followTopic(): Promise<void> {
    const { topic, partition, group } = this.#plan
    const nowMs = this.#session.clock.monotonicMs()
    if (nowMs - this.#topicAtMs < TOPIC_AGE_MS_MAX) return
    this.#topicAtMs = nowMs
    const current = await findTopic(this.#session, topic.name)
    if (current.topicId !== topic.topicId)
      throw errors.conflict(`Topic ${topic.name} was deleted and recreated. Start a new stream without the old ids.`)
    if (partition === undefined && group === undefined)
      this.#consumer.assign(this.#startOf(without(placesOf(current), this.#consumer.positions)))
  }

  #skipGap(position: FetchPosition, { start, end }: { readonly start: number; readonly end: number }): number {
    const { partition, offset } = position
    if (offset > end)
      throw errors.malformed(
        `${partitionText(position)} ends at offset ${end}, so offset ${offset} is out of range. Use from=latest to wait for new records.`
      )
    const message = `Offsets ${offset} to ${start - 1} were deleted before they were read.`
    this.#gaps.push({ event: 'gap', data: JSON.stringify({ partition, from: offset, to: start, message }) })
    return start
  }
}
