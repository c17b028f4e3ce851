import { ZERO_TOPIC_ID } from '@gregor/base'
import { buildRecordBatch, ErrorCode } from '@gregor/protocol'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { Client } from '../../src/index.ts'
import type { Stage } from '../support/stage.ts'

export interface WriterOptions {
  readonly topic: string
  readonly leader: number
  /** Time between two records. */
  readonly gapMs?: number
  readonly bytes?: number
  readonly acks?: number
  readonly inFlightMax?: number
}

/** The default of `request.timeout.ms` in Kafka's clients. */
const timeoutMs = 30_000

/**
 * Writes at a fixed rate. Like librdkafka, the writer looks up the leader only after it gets NOT_LEADER_OR_FOLLOWER or
 * after a connection closes. It sends the metadata request to its current broker if the connection to that broker is
 * still open.
 */
export class SteadyWriter {
  readonly acknowledged: { readonly atMs: number; readonly tookMs: number; readonly by: number }[] = []
  readonly errorCodes = new Set<number>()
  readonly #stage: Stage
  readonly #client: Client
  readonly #options: Required<WriterOptions>
  #leader: number
  #informant: number
  #inFlight = 0
  #isLooking = false

  constructor(stage: Stage, options: WriterOptions) {
    this.#stage = stage
    this.#options = { gapMs: 10, bytes: 10, acks: -1, inFlightMax: 5, ...options }
    this.#client = new Client(stage.cluster.clientWorld('writer'), { name: 'writer', topics: [] })
    this.#leader = this.#informant = options.leader
    this.#tick()
  }

  /** Returns the longest gap between acknowledgements since `sinceMs`. */
  longestPauseMs(sinceMs: number): number {
    const times = [...this.since(sinceMs).map(({ atMs }) => atMs), this.#stage.cluster.nowMs]
    return Math.max(...times.map((atMs, index) => atMs - (times[index - 1] ?? sinceMs)))
  }

  since(sinceMs: number): SteadyWriter['acknowledged'] {
    return this.acknowledged.filter(({ atMs }) => atMs >= sinceMs)
  }

  #tick(): void {
    if (!this.#isLooking && this.#inFlight < this.#options.inFlightMax) this.#write()
    this.#client.world.scheduler.after(this.#options.gapMs, () => this.#tick())
  }

  #write(): void {
    const { cluster } = this.#stage
    const { topic, bytes, acks } = this.#options
    const record = { timestamp: Math.floor(cluster.clock.wallMs()), key: null, value: Buffer.alloc(bytes) }
    const partitionData = [{ index: 0, records: buildRecordBatch({ records: [record] }) }]
    const message = { acks, timeoutMs, topicData: [{ name: topic, topicId: ZERO_TOPIC_ID, partitionData }] }
    const [sentMs, by] = [cluster.nowMs, this.#leader]
    this.#inFlight++
    this.#client.request(by, { api: ProduceApi, version: 12, message, timeoutMs }, (response) => {
      this.#inFlight--
      const errorCode = response?.responses[0]!.partitionResponses[0]!.errorCode
      if (errorCode === ErrorCode.NONE) {
        this.acknowledged.push({ atMs: cluster.nowMs, tookMs: cluster.nowMs - sentMs, by })
      } else if (errorCode === undefined) this.#findLeader(this.#after(by))
      else this.errorCodes.add(errorCode)
      if (errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER) this.#findLeader(this.#informant)
    })
  }

  #findLeader(informant: number): void {
    if (this.#isLooking) return
    this.#isLooking = true
    this.#informant = informant
    const message = { topics: [{ name: this.#options.topic, topicId: ZERO_TOPIC_ID }], allowAutoTopicCreation: false }
    this.#client.request(informant, { api: MetadataApi, version: 12, message, timeoutMs }, (response) => {
      const leader = response?.topics[0]!.partitions[0]!.leaderId ?? -1
      if (response === undefined) this.#informant = this.#after(informant)
      if (leader >= 0) this.#leader = leader
      this.#client.world.scheduler.after(100, () => (this.#isLooking = false))
    })
  }

  #after(broker: number): number {
    return (broker % this.#stage.cluster.nodes.length) + 1
  }
}
