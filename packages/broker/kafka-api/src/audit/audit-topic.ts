import { asError, type BrokerId, type Clock, type Logger, type Scheduler, type Timer } from '@gregor/base'
import { buildRecordBatch } from '@gregor/protocol'
import { type TopicCreator, ensureInternalTopic } from '../metadata/topic-creator.ts'
import type { BrokerPort, MetadataSource } from '../ports.ts'
import { produceAsBroker } from '../produce/produce-as-broker.ts'
import { brokerConnection } from '../requests/request-context.ts'

export interface AuditTopicOptions {
  /** The value of `gregor.audit.topic`. */
  readonly name: string
  readonly nodeId: BrokerId
  readonly metadata: MetadataSource
  readonly brokers: BrokerPort
  readonly topicCreator: TopicCreator
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
}

interface Line {
  readonly timestamp: number
  readonly value: Buffer
}

/** Lines that are logged within this interval are written together. */
const DELAY_MS = 200
/** The batch size limit. It is about half of the default limit for a topic. */
const BATCH_BYTES_MAX = 500_000
const RETRY_MS = 1000
/** When the queue is full, the oldest lines are dropped. They can still be found in the broker's log. */
const LINES_MAX = 10_000
const asBroker = { connection: brokerConnection, clientId: 'audit' }

/** Writes audit lines to a topic, so that they are in one place and outlive the log files. */
export class AuditTopic {
  readonly #options: AuditTopicOptions
  #waiting: Line[] = []
  #lost = 0
  #timer: Timer | undefined
  #sending: Promise<void> | undefined
  #problem: string | undefined

  constructor(options: AuditTopicOptions) {
    this.#options = options
  }

  add(fields: object, msg: string): void {
    const { nodeId: node, clock } = this.#options
    const timestamp = clock.wallMs()
    const value = Buffer.from(JSON.stringify({ time: new Date(timestamp).toISOString(), node, ...fields, msg }))
    this.#waiting.push({ timestamp, value })
    this.#keepNewest()
    this.#sendLater(DELAY_MS)
  }

  /** Writes any queued lines. If the write fails, it is not retried. */
  async close(): Promise<void> {
    this.#timer?.cancel()
    await this.#sending
    try {
      while (this.#waiting.length > 0) await this.#write(this.#take())
    } catch {
      // The lines are not lost, because they are also in the broker's log.
    }
  }

  /** Takes as many of the oldest lines as fit in a batch. */
  #take(): Line[] {
    let bytes = 0
    const end = this.#waiting.findIndex(({ value }) => (bytes += value.length) > BATCH_BYTES_MAX)
    return this.#waiting.splice(0, end === -1 ? Infinity : Math.max(end, 1))
  }

  #keepNewest(): void {
    const excess = this.#waiting.length - LINES_MAX
    if (excess <= 0) return
    this.#waiting.splice(0, excess)
    this.#lost += excess
  }

  #sendLater(ms: number): void {
    if (this.#timer !== undefined || this.#sending !== undefined) return
    this.#timer = this.#options.scheduler.after(ms, () => {
      this.#timer = undefined
      this.#sending = this.#send()
    })
  }

  async #send(): Promise<void> {
    const lines = this.#take()
    let nextMs = DELAY_MS
    try {
      await this.#write(lines)
      this.#logProblem(undefined)
    } catch (error) {
      this.#waiting = [...lines, ...this.#waiting]
      this.#keepNewest()
      nextMs = RETRY_MS
      this.#logProblem(asError(error).message)
    }
    this.#sending = undefined
    if (this.#waiting.length > 0) this.#sendLater(nextMs)
  }

  async #write(lines: readonly Line[]): Promise<void> {
    const { name, nodeId, metadata, brokers } = this.#options
    await ensureInternalTopic(this.#options, name, asBroker)
    const topic = metadata.image.topicByName(name)
    const led = topic?.partitions.filter(({ leader }) => leader >= 0) ?? []
    const partition = led.find(({ leader }) => leader === nodeId) ?? led[0]
    if (topic === undefined || partition === undefined) throw new Error('it has no leader')
    const records = buildRecordBatch({ records: lines.map((line) => ({ key: null, ...line })) })
    const failure = await produceAsBroker(brokers, { topic, partition: partition.partition, records })
    if (failure !== undefined) throw new Error(failure.errorMessage)
  }

  /** Logs once when a problem starts and once when it ends. */
  #logProblem(problem: string | undefined): void {
    if ((problem === undefined) === (this.#problem === undefined)) return
    this.#problem = problem
    const { name: topic, logger } = this.#options
    if (problem !== undefined) {
      logger.warn({ topic }, `audit entries cannot be written to ${topic} and are being queued: ${problem}`)
      return
    }
    const lost = this.#lost
    this.#lost = 0
    logger.info(
      { topic, lost },
      `audit entries are being written to ${topic} again. Any missing entries are in the broker log`
    )
  }
}
