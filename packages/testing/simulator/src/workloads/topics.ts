import { ErrorCode } from '@gregor/protocol'
import { CreateTopicsApi, type CreateTopicsResponse } from '@gregor/protocol/messages/create-topics'
import { Violation, type ClientWorld, type Workload, type WorkloadShape } from '../types.ts'
import { MetadataApi, type MetadataResponse } from '@gregor/protocol/messages/metadata'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { Client } from './client/client.ts'
import { checkCode, checkMetadataCodes } from './history/codes.ts'

/** Segments are small enough to roll many times in a run. */
const SEGMENT_BYTES_MIN = 4096
const SEGMENT_BYTES_SPREAD = 12 * 1024
/** If the codec is not 'producer', batches queue up while the broker recompresses them. */
const compressionTypes = ['producer', 'producer', 'gzip', 'lz4']
/** The final check considers a topic lost after this many attempts. */
const ATTEMPTS_MAX = 200
const SILENCES_MAX = 10

/**
 * Creates the topics in `shape`, retrying until they exist. The workload is idle once a majority of brokers report
 * leaders for all topics. At the end, every topic whose creation was acknowledged must still exist (B9).
 */
export class TopicsWorkload implements Workload {
  readonly name = 'topics'
  readonly #client: Client
  readonly #world: ClientWorld
  readonly #shape: WorkloadShape
  readonly #created = new Set<string>()
  readonly #complete = new Set<number>()
  readonly #configs: readonly { readonly name: string; readonly value: string }[]
  #started = false
  #stopped = false
  #inFlight = 0

  constructor(world: ClientWorld, shape: WorkloadShape) {
    this.#world = world
    this.#shape = shape
    this.#client = new Client(world, { name: 'topics', topics: shape.topics.map(({ name }) => name) })
    this.#configs = drawConfigs(world)
  }

  get idle(): boolean {
    return this.#started && (this.#stopped ? this.#inFlight === 0 : this.#isComplete)
  }

  start(): void {
    this.#started = true
    this.#create()
  }

  stop(): void {
    this.#stopped = true
  }

  counts(): Readonly<Record<string, number>> {
    return { topicsCreated: this.#created.size }
  }

  get #isComplete(): boolean {
    return this.#complete.size * 2 > this.#world.brokerIds.length
  }

  #create(): void {
    const missing = this.#shape.topics.filter(({ name }) => !this.#created.has(name))
    if (missing.length === 0) return this.#poll()
    if (this.#stopped) return
    const topics = missing.map(({ name, partitions, replicationFactor, minInsyncReplicas, configs = {} }) => ({
      name,
      numPartitions: partitions,
      replicationFactor,
      assignments: [],
      configs: [
        { name: 'min.insync.replicas', value: String(minInsyncReplicas) },
        ...this.#configs,
        ...Object.entries(configs).map(([key, value]) => ({ name: key, value }))
      ]
    }))
    const options = { api: CreateTopicsApi, version: 7, message: { topics, timeoutMs: 1500 }, timeoutMs: 3000 }
    this.#inFlight++
    this.#client.request(this.#client.anyBroker(), options, (response) => {
      this.#inFlight--
      if (response !== undefined) this.#takeCreated(response)
      this.#client.pause(() => this.#create())
    })
  }

  #takeCreated({ topics }: CreateTopicsResponse): void {
    for (const { name, errorCode, errorMessage } of topics) {
      checkCode('CreateTopics', errorCode, `${name} (${errorMessage})`)
      const exists = errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS
      if (exists) this.#created.add(name)
    }
  }

  #poll(): void {
    if (this.#stopped || this.#isComplete) return
    for (const nodeId of this.#world.brokerIds) {
      if (this.#complete.has(nodeId)) continue
      this.#fetchMetadata(nodeId, (response) => {
        if (response !== undefined && this.#missing(response).length === 0) this.#complete.add(nodeId)
      })
    }
    this.#client.pause(() => this.#poll())
  }

  #fetchMetadata(nodeId: number, done: (response: MetadataResponse | undefined) => void): void {
    const topics = this.#shape.topics.map(({ name }) => ({ name, topicId: ZERO_TOPIC_ID }))
    const message = { topics, allowAutoTopicCreation: false }
    this.#inFlight++
    this.#client.request(nodeId, { api: MetadataApi, version: 12, message, timeoutMs: 1000 }, (response) => {
      this.#inFlight--
      if (response !== undefined) checkMetadataCodes('topics', response)
      done(response)
    })
  }

  #missing({ topics }: MetadataResponse): string[] {
    const wanted = this.#shape.topics.filter(({ name, partitions }) => {
      const topic = topics.find((each) => each.name === name)
      if (topic === undefined || topic.errorCode !== ErrorCode.NONE) return true
      return topic.partitions.length !== partitions || topic.partitions.some(({ leaderId }) => leaderId < 0)
    })
    return wanted.map(({ name }) => name)
  }

  /** Checks that every broker's metadata contains every created topic, with a leader for each partition. */
  async check(): Promise<void> {
    await Promise.all(this.#world.brokerIds.map((nodeId) => this.#checkBroker(nodeId)))
    this.#client.close()
  }

  /** Ignores a broker that does not respond at all, because other checks report such brokers. */
  #checkBroker(nodeId: number): Promise<void> {
    let attemptsLeft = ATTEMPTS_MAX
    let silencesLeft = SILENCES_MAX
    return new Promise((resolve, reject) => {
      const poll = (): void =>
        this.#fetchMetadata(nodeId, (response) => {
          if (response === undefined && silencesLeft-- === 0) return resolve()
          const missing = response === undefined ? undefined : this.#missing(response)
          const gone = missing?.filter((name) => this.#created.has(name))
          if (gone?.length === 0) return resolve()
          if (attemptsLeft-- > 0) return this.#client.pause(poll)
          reject(
            new Violation('B9', `on node ${nodeId}, created topics are missing or have no leaders: ${gone?.join(', ')}`)
          )
        })
      poll()
    })
  }
}

function drawConfigs({ random }: ClientWorld): { readonly name: string; readonly value: string }[] {
  const segmentBytes = SEGMENT_BYTES_MIN + random.int(SEGMENT_BYTES_SPREAD)
  // Disable the timestamp check. Otherwise a broker whose clock has jumped backwards would reject client writes.
  const timestamps = { name: 'message.timestamp.after.max.ms', value: '9223372036854775807' }
  return [
    { name: 'segment.bytes', value: String(segmentBytes) },
    { name: 'retention.ms', value: '-1' },
    ...(random.int(4) === 0 ? [] : [timestamps]),
    { name: 'compression.type', value: compressionTypes[random.int(compressionTypes.length)]! }
  ]
}
