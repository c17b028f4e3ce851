import { isDeepStrictEqual } from 'node:util'
import { onAbort, Semaphore } from '@gregor/base'
import {
  type CommittedOffset,
  type FetchPosition,
  logPlace,
  type MemberOptions,
  partitionText,
  retry,
  type Subscription,
  type TopicPartition,
  without
} from '@gregor/client'
import { type HttpRequest, permissions } from '@gregor/http'
import type { OpenSession } from '@gregor/runtime'
import { errors } from '../errors.ts'
import { GroupOffsets, notMember, positionsAt } from '../reading/offsets.ts'
import { HttpConsumer } from '../reading/http-consumer.ts'
import type { Format } from './media-types.ts'
import { poll } from './poll.ts'

export interface ConsumerSettings {
  readonly group: string
  readonly format: Format
  readonly offsetReset: 'earliest' | 'latest' | 'none'
  readonly autoCommit: boolean
  readonly readCommitted: boolean
  readonly timeoutMs: number
  readonly bytesMin: number
}

export type Topics = MemberOptions['subscription']

/**
 * A consumer that persists between requests. Call its methods through `exclusively`. As in Kafka's Java consumer, each
 * read implicitly confirms that the client received the previous records. `autoCommit` commits only confirmed records.
 * A partition cannot be reassigned until its records are confirmed.
 */
export class ConsumerInstance {
  readonly settings: ConsumerSettings
  readonly offsets: GroupOffsets
  readonly #context: Pick<HttpRequest, 'caller' | 'node'>
  readonly #session: OpenSession
  readonly #consumer: HttpConsumer
  readonly #lock = new Semaphore(1)
  /** The last offset that this instance committed for each of its partitions. */
  readonly #committed = new Map<string, number>()
  #subscription: Subscription | undefined
  /** True if the client may be processing records that it has not committed. */
  #isProcessing = false
  #isClosed = false
  #endRead = (): void => {}

  constructor({ caller, node }: Pick<HttpRequest, 'caller' | 'node'>, name: string, settings: ConsumerSettings) {
    this.settings = settings
    this.#context = { caller, node }
    this.#session = caller.openSession({ clientId: name })
    this.offsets = new GroupOffsets(this.#session, settings.group)
    this.#consumer = new HttpConsumer(
      { node, session: this.#session },
      {
        readCommitted: settings.readCommitted,
        outOfRange: (position, { start, end }) => (this.#resetOf(position) === 'earliest' ? start : end)
      }
    )
  }

  get topics(): Topics | undefined {
    return this.#subscription?.topics
  }

  get partitions(): TopicPartition[] {
    const places = this.#consumer.positions.map(({ topic, partition }) => ({ topic, partition }))
    return places.sort((a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition)
  }

  exclusively<Value>(work: () => Promise<Value>): Promise<Value> {
    return this.#lock.run(() => {
      if (this.#isClosed) throw errors.noInstance('The consumer instance was deleted.')
      return work()
    })
  }

  async subscribe(topics: Topics): Promise<void> {
    if (this.#subscription === undefined && this.partitions.length > 0) throw otherwise('has assigned partitions')
    if (isDeepStrictEqual(topics, this.topics)) return
    await this.unsubscribe()
    this.#subscription = await this.#consumer.subscribe({
      group: this.settings.group,
      subscription: topics,
      outlastsCoordinator: true,
      startOf: this.#begin,
      onRevoke: (positions) => this.#release(positions),
      onAssignment: () => this.#syncWhileIdle()
    })
    // Resolve the start offsets now, so that `latest` refers to the time of the subscription, not the time of the first
    // read.
    await this.#subscription.sync()
  }

  async unsubscribe(): Promise<void> {
    try {
      await this.#release(this.#consumer.positions)
    } finally {
      await this.#consumer.close()
      this.#subscription = undefined
      this.#isProcessing = false
    }
  }

  async assign(places: readonly TopicPartition[]): Promise<void> {
    if (this.#subscription !== undefined) throw otherwise('has a subscription')
    const added = await this.offsets.orElse(without(places, this.partitions), this.#begin)
    const removed = without(this.#consumer.positions, places)
    await this.#release(removed)
    this.#consumer.unassign(removed)
    this.#consumer.assign(added)
  }

  seek(positions: readonly FetchPosition[]): void {
    this.#checkAssigned(positions)
    this.#consumer.assign(positions)
  }

  async seekTo(places: readonly TopicPartition[], timestamp: number): Promise<void> {
    this.#checkAssigned(places)
    this.#consumer.assign(await positionsAt(this.#session, places, timestamp, this.settings))
  }

  async read(request: HttpRequest): Promise<string> {
    if (this.#subscription === undefined && this.partitions.length === 0)
      throw errors.wrongState(
        'This consumer instance has no partitions to read. Subscribe to topics or assign partitions first.'
      )
    // Prefetched records must not be returned after the Read permission is revoked.
    if (this.partitions.some(({ topic }) => !request.caller.may(permissions.topic.read, topic)))
      this.#consumer.dropBuffered()
    const signal = this.#signalOfRead(request)
    await this.#subscription?.sync()
    await this.#autoCommit(this.#consumer.positions)
    const records = await poll(request, this.#consumer, {
      ...this.settings,
      signal,
      prepare: () => this.#subscription?.sync()
    })
    this.#isProcessing = records !== '[]'
    return records
  }

  /** By default, commits everything that has been read so far. */
  async commit(offsets: readonly CommittedOffset[] = this.#consumer.positions): Promise<void> {
    await this.#commit(offsets)
    if (this.#uncommitted(this.#consumer.positions).length > 0) return
    this.#isProcessing = false
    this.#syncWhileIdle()
  }

  /** Commits only if the client requested the close. A client that vanished may not have processed its last records. */
  async close({ confirmed }: { readonly confirmed: boolean }): Promise<void> {
    this.#isClosed = true
    this.#endRead()
    await this.#lock.run(async () => {
      if (!confirmed) this.#consumer.unassign(this.partitions)
      await this.unsubscribe().finally(this.#session.close)
    })
  }

  #signalOfRead({ signal }: HttpRequest): AbortSignal {
    const reading = new AbortController()
    this.#endRead = () => reading.abort()
    onAbort(signal, this.#endRead)
    return reading.signal
  }

  async #commit(offsets: readonly CommittedOffset[]): Promise<void> {
    if (offsets.length === 0) return
    if (this.#subscription === undefined) await retry(this.#session, () => this.offsets.tryCommit(offsets))
    else if (!(await this.#subscription.commit(offsets))) throw notMember(this.settings.group)
    for (const at of offsets) if (this.#consumer.has(at)) this.#committed.set(partitionText(at), at.offset)
  }

  #uncommitted(positions: readonly FetchPosition[]): FetchPosition[] {
    return positions.filter((position) => this.#committed.get(partitionText(position)) !== position.offset)
  }

  /** A failure is only logged. Either the next commit covers these offsets, or the records are redelivered. */
  async #autoCommit(positions: readonly FetchPosition[]): Promise<void> {
    if (this.settings.autoCommit) await this.#commit(this.#uncommitted(positions)).catch(this.#logFailure)
  }

  async #release(positions: readonly FetchPosition[]): Promise<void> {
    await this.#autoCommit(positions)
    for (const position of positions) this.#committed.delete(partitionText(position))
  }

  /** Handles a rebalance between reads, so that new members need not wait. If this fails, the next read tries again. */
  #syncWhileIdle(): void {
    this.exclusively(async () => (this.#isProcessing ? undefined : this.#subscription?.sync())).catch(this.#logFailure)
  }

  readonly #logFailure = (error: unknown): void => {
    this.#context.node.logger.debug(
      { err: error, group: this.settings.group },
      'An HTTP consumer could not reach its group'
    )
  }

  readonly #begin = async (places: readonly TopicPartition[]): Promise<FetchPosition[]> =>
    places[0] === undefined ? [] : positionsAt(this.#session, places, logPlace[this.#resetOf(places[0])], this.settings)

  #resetOf(place: TopicPartition): keyof typeof logPlace {
    const { offsetReset, group } = this.settings
    if (offsetReset !== 'none') return offsetReset
    throw errors.wrongState(
      `Group ${group} has no valid offset in ${partitionText(place)}, and auto.offset.reset is none. Commit one first.`
    )
  }

  #checkAssigned(places: readonly TopicPartition[]): void {
    const foreign = places.find((place) => !this.#consumer.has(place))
    if (foreign !== undefined)
      throw errors.wrongState(
        `${partitionText(foreign)} is not assigned to this instance. GET its assignments to list the assigned partitions.`
      )
  }
}

const otherwise = (state: string): Error =>
  errors.subscribedOtherwise(
    `The consumer instance ${state}. First DELETE its subscription, which also clears manual assignments.`
  )
