import { buildRecordBatch, ErrorCode, type NewRecord } from '@gregor/protocol'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import type { ClientWorld } from '../../../types.ts'
import { ClientProcess } from '../../client/client-process.ts'
import { checkCode } from '../../history/codes.ts'
import { ProducerSlot } from '../../transactions/producer-slot.ts'
import { TransactionHistory } from '../../transactions/transaction-history.ts'
import { write } from '../../transactions/writer.ts'
import { queueShape, type QueueSettings, queueTopics } from '../settings.ts'

const RECORDS_MAX = 6
/** One in N batches, on average, has more records than a group can lock. */
const BURST_ONE_IN = 150
const BURST_RECORDS = 120
const DELAY_MS_MAX = 2000
const HOUR_MS = 3_600_000

/**
 * The producers that write messages. They never retry or check results, because other workloads verify the produce
 * path. Any record that ends up in the log counts as a message.
 */
export class JobProducers {
  readonly #process: ClientProcess
  readonly #settings: QueueSettings
  readonly #slot: ProducerSlot | undefined
  #running = false
  #busy = false
  #made = 0

  constructor(world: ClientWorld, settings: QueueSettings) {
    this.#process = new ClientProcess(world, { name: 'jobs-producer', topics: [queueTopics.jobs] })
    this.#settings = settings
    this.#slot = settings.transactions ? this.#createSlot(world) : undefined
  }

  get idle(): boolean {
    return !this.#busy && this.#slot?.idle !== false
  }

  start(): void {
    this.#running = this.#busy = true
    this.#slot?.start()
    this.#process.live(async () => {
      await this.#process.learnTopics()
      while (this.#running) await this.#writeBatch()
      this.#process.die()
      this.#busy = false
    })
  }

  stop(): void {
    this.#running = false
    this.#slot?.stop()
  }

  async #writeBatch(): Promise<void> {
    const process = this.#process
    const { random, clock } = process.world
    const { view } = process.client
    const { partitions, intervalMs, compression } = this.#settings
    const index = random.int(partitions)
    const leaderId = view.leadership(queueTopics.jobs, index)?.leaderId ?? -1
    if (leaderId < 0) return process.backOff()
    const length = random.int(BURST_ONE_IN) === 0 ? BURST_RECORDS : 1 + random.int(RECORDS_MAX)
    const jobs = Array.from({ length }, () => {
      return { ...this.#drawLabels(), value: Buffer.from(`job ${this.#made++}`), timestamp: clock.wallMs() }
    })
    const partitionData = [{ index, records: buildRecordBatch({ records: jobs, compression }) }]
    const topicData = [{ name: queueTopics.jobs, topicId: view.topicId(queueTopics.jobs), partitionData }]
    const response = await process.ask(leaderId, { api: ProduceApi, message: { acks: -1, timeoutMs: 1500, topicData } })
    const errorCode = response?.responses[0]?.partitionResponses[0]?.errorCode
    if (errorCode !== undefined) checkCode('Produce', errorCode, process.name)
    await (errorCode === ErrorCode.NONE ? process.sleep(1 + random.int(2 * intervalMs)) : process.backOff())
  }

  /** Most messages have a key. Some have a delivery time or an expiry time. A few expire before they become due. */
  #drawLabels(): Pick<NewRecord, 'key' | 'headers'> {
    const { random, clock } = this.#process.world
    const inMs = (delayMs: number) => Buffer.from(String(clock.wallMs() + delayMs))
    const headers = [{ key: 'trace', value: Buffer.from(String(random.int(1000))) }]
    if (random.int(8) === 0) headers.push({ key: 'deliver-at', value: inMs(random.int(DELAY_MS_MAX)) })
    if (random.int(8) === 0) {
      headers.push({ key: 'expires-at', value: inMs(random.int(4) === 0 ? HOUR_MS : random.int(DELAY_MS_MAX)) })
    }
    return { key: random.int(10) === 0 ? null : Buffer.from(`key-${random.int(this.#settings.keys)}`), headers }
  }

  #createSlot(world: ClientWorld): ProducerSlot {
    const history = new TransactionHistory(queueShape(this.#settings))
    const writing = { logs: history.logsOf(queueTopics.jobs), intervalMs: 2 * this.#settings.intervalMs }
    return new ProducerSlot({
      transactionalId: 'jobs-writer',
      timeoutMs: 1500,
      implicit: true,
      deliveryTimeoutMs: 3000,
      labels: () => this.#drawLabels(),
      topics: [queueTopics.jobs],
      worlds: [world],
      history,
      life: (client, slot) => write(client, slot, writing)
    })
  }
}
