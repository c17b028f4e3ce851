import { setTimeout as pause } from 'node:timers/promises'
import { expect } from '@jest/globals'
import { type Client, type Configs, retry } from '../procedures/support/client.ts'
import { commitOffsets, expectOffsets } from '../procedures/support/group-offsets.ts'
import { type Entry, expectSameEntries, Ledger, messages } from '../procedures/support/ledger.ts'
import { acceptJobs, type Delivery, startOffsetOf } from '../procedures/support/share-worker.ts'
import { beginTransaction, type OpenTransaction, writeTransactions } from '../procedures/support/transaction.ts'
import { until } from '../support/until.ts'
import type { KafkaDirectories } from './kafka-directories.ts'

/** This is more than twice the default retention check interval. */
const RETENTION_TIMEOUT_MS = 660_000

/** A single-partition topic in a particular state. The class tracks which records the topic must serve. */
export abstract class State {
  readonly ledger: Ledger
  protected readonly client: Client
  protected readonly configs: Configs = {}
  #savedCount = 0

  constructor(client: Client, topic: string) {
    this.client = client
    this.ledger = new Ledger(client, topic)
  }

  get topic(): string {
    return this.ledger.topic
  }

  create(): Promise<void> {
    return this.client.createTopic(this.topic, { partitions: [[1, 2, 3]], configs: this.configs })
  }

  /**
   * Writes records and waits until they reach the state that this class represents. For example, it may wait until they
   * are uploaded or compacted.
   */
  abstract fill(label: string): Promise<void>

  /** Waits for background work that the broker does only every few minutes. */
  async settle(): Promise<void> {}

  check(): Promise<void> {
    return this.ledger.check()
  }

  /** Saves the current state. An event may later roll the partition back to this point. */
  save(): void {
    this.#savedCount = this.ledger.entries.length
  }

  /**
   * Makes later checks accept the loss of records that were written after `save`. If the argument is `everything`,
   * group state is rolled back too.
   */
  setBack(_what: 'records' | 'everything'): void {
    this.ledger.acceptLossAfter(this.#savedCount)
  }

  /** Performs the steps that the topic's clients would take after a leader change. */
  async reconnect(): Promise<void> {}

  /** Called after the topic is deleted. None of the topic's records may reappear. */
  forget(): void {
    this.ledger.entries = []
  }
}

export class Tiered extends State {
  protected override readonly configs = {
    'remote.storage.enable': true,
    'local.retention.ms': 1000,
    'segment.ms': 1000
  }
  #lastOffset = -1

  async fill(label: string): Promise<void> {
    for (let batch = 0; batch < 4; batch++) await this.ledger.write(messages(`${label}-${batch}`, 500, 1000))
    this.#lastOffset = this.ledger.entries.at(-1)!.offset
    // Only closed segments are uploaded. The first write after `segment.ms` closes the active segment.
    await pause(1100)
    await this.ledger.write(messages(`${label}-tail`, 1))
    const isUploaded = async () =>
      expect(await this.client.offset(this.topic, 'lastTiered')).toBeGreaterThanOrEqual(this.#lastOffset)
    await retry('uploading', isUploaded, 1000)
  }

  override async settle(): Promise<void> {
    const isRemoved = async () => (await this.client.offset(this.topic, 'localStart')) > this.#lastOffset
    await until('the local segments are removed', () => pause(2000).then(isRemoved), RETENTION_TIMEOUT_MS)
  }
}

export class Compacted extends State {
  protected override readonly configs = { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': 1000 }

  async fill(label: string): Promise<void> {
    const kept = messages(label, 300).map(({ key, value }) => ({ key: `${label}-${key}`, value }))
    await this.ledger.write([...kept, ...messages(`${label}-outdated`, 300)])
    const tombstones = kept.slice(0, 30).map(({ key }) => ({ key, value: null }))
    await this.ledger.write([...messages(label, 300), ...tombstones])
    const isCompacted = async (): Promise<void> => {
      // In 0.2.0, the active segment is closed only when a later record arrives.
      await this.ledger.write([{ key: `tick-${this.ledger.entries.length}-${label}`, value: '' }])
      await this.check()
    }
    await retry('compaction', isCompacted, 600)
  }

  /** Only the last record of each key is served. */
  override async check(): Promise<void> {
    const last = new Map(this.ledger.entries.map((entry) => [entry.key, entry]))
    expectSameEntries(await this.ledger.read(), [...last.values()])
  }
}

/** One transaction stays open from just before the event until the first check. */
export class Transactional extends State {
  #open: OpenTransaction | undefined
  #hasOpened = false
  #isOpenInTopic = false

  fill(label: string): Promise<void> {
    return writeTransactions(this.ledger, label, messages(label, 200))
  }

  /** Do not start the transaction earlier, because it could time out while the test is waiting for retention. */
  override async settle(): Promise<void> {
    if (this.#hasOpened) return
    this.#open = await beginTransaction(this.ledger, 'open', messages('open', 200))
    this.#hasOpened = this.#isOpenInTopic = true
  }

  override async check(): Promise<void> {
    if (this.#open !== undefined) await this.#commit(this.#open)
    await super.check()
  }

  override forget(): void {
    super.forget()
    this.#isOpenInTopic = false
  }

  async #commit(open: OpenTransaction): Promise<void> {
    const stableOffset = () => this.client.offset(this.topic, 'end', { committed: true })
    if (this.#isOpenInTopic) {
      expect(await stableOffset()).toBe(open.entries[0]!.offset)
      this.ledger.entries.push(...open.entries)
    }
    this.#open = undefined
    await open.end('commit')
    await retry('ending all transactions', async () =>
      expect(await stableOffset()).toBe(await this.client.offset(this.topic, 'end'))
    )
  }
}

const jobName = ({ value }: Entry): string => value!.split(' ')[0]!

/** The workers leave the last 40 messages unprocessed, and process them only when `check` runs. */
export class Queue extends State {
  #delivered = new Set<string>()
  #accepted = new Set<string>()
  #saved = { delivered: new Set<string>(), accepted: new Set<string>() }
  readonly #repeated: string[] = []

  async fill(label: string): Promise<void> {
    await this.ledger.write(messages(label, 200))
    // Skipped messages are reported only by `check`, so that they do not cause the other test cases for this event to
    // fail.
    await this.#work(40, 10)
  }

  override async check(): Promise<void> {
    await super.check()
    await this.#work(0, 30)
    expect({ skipped: this.#waiting().map(jobName), repeated: this.#repeated }).toEqual({ skipped: [], repeated: [] })
  }

  /** Retries the fetch until the leader has loaded the group's state. */
  override async reconnect(): Promise<void> {
    await retry('loading the share partition', async () => {
      this.#note(await acceptJobs(this.client, this.topic, 1))
      expect(await startOffsetOf(this.client, this.topic)).toBeLessThanOrEqual(this.ledger.entries.length)
    })
  }

  override save(): void {
    super.save()
    this.#saved = { delivered: new Set(this.#delivered), accepted: new Set(this.#accepted) }
  }

  override setBack(what: 'records' | 'everything'): void {
    super.setBack(what)
    if (what === 'everything') [this.#delivered, this.#accepted] = [this.#saved.delivered, this.#saved.accepted]
  }

  #waiting(): Entry[] {
    return this.ledger.entries.filter((job) => !this.#delivered.has(jobName(job)))
  }

  /** Acknowledges messages until only `left` of them remain, or until too many consecutive fetches are empty. */
  async #work(left: number, emptyFetchesMax: number): Promise<void> {
    for (let empty = 0; this.#waiting().length > left && empty < emptyFetchesMax;) {
      const deliveries = await acceptJobs(this.client, this.topic, this.#waiting().length - left)
      empty = deliveries.length === 0 ? empty + 1 : 0
      this.#note(deliveries)
    }
  }

  #note(deliveries: readonly Delivery[]): void {
    for (const { job, confirmed } of deliveries) {
      if (this.#accepted.has(jobName(job))) this.#repeated.push(jobName(job))
      this.#delivered.add(jobName(job))
      if (confirmed) this.#accepted.add(jobName(job))
    }
  }
}

/** A topic whose records and group offsets were migrated from Apache Kafka. */
export class Migrated extends State {
  #firstOffset: number | undefined

  constructor(client: Client, kafka: KafkaDirectories) {
    super(client, 'migrated')
    this.ledger.entries = [...kafka.entries]
    this.#firstOffset = kafka.firstOffset
  }

  fill(label: string): Promise<void> {
    return this.ledger.write(messages(label, 200))
  }

  /**
   * The first check expects the offsets that were committed in Kafka. Each later check expects the offsets that the
   * previous check committed.
   */
  override async check(): Promise<void> {
    await super.check()
    await expectOffsets(this.client, this.topic, this.#firstOffset)
    this.#firstOffset = (this.#firstOffset ?? 0) + 1
    await commitOffsets(this.client, this.topic, this.#firstOffset)
  }

  override forget(): void {
    super.forget()
    this.#firstOffset = undefined
  }
}
