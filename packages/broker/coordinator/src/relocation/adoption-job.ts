import type { Timer } from '@gregor/base'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import type { Adoption, Release } from './inputs.ts'
import type { RelocationOptions } from './options.ts'
import type { MisplacedStateResponse, RelocationPorts } from './ports.ts'

const RETRY_MS_MIN = 20
/** The maximum backoff when requests are waiting for the result. */
const URGENT_RETRY_MS_MAX = 500
const RETRY_MS_MAX = 10_000
/** How long requests wait for the source partition to respond before they proceed without its state. */
const LOADING_MS_MAX = 30_000
/** A warning is logged after this many failed attempts. That takes about two minutes. */
const ATTEMPTS_BEFORE_WARNING = 70
const LOGGED_KEYS_MAX = 100

interface AdoptionJobOptions<Record> extends RelocationOptions<Record> {
  readonly ports: RelocationPorts
  readonly partition: number
  readonly partner: number
  readonly leaderEpoch: number
  readonly onDone: () => void
}

type Entry = MisplacedStateResponse['entries'][number]

/** Copies misplaced state from the partition where Kafka stored it. The job ends if this broker loses leadership. */
export class AdoptionJob<Record> {
  readonly #options: AdoptionJobOptions<Record>
  #isStopped = false
  /** True while the source partition has no leader. Cleared by a metadata update. */
  #isOffline = false
  #timer: Timer | undefined
  #retryMs = RETRY_MS_MIN
  #failureCount = 0
  /**
   * The deadline for requests that are waiting for state to load, or undefined if requests do not have to wait. It is
   * set only on migrated brokers.
   */
  #loadingUntilMs: number | undefined
  #awaited: ReadonlySet<string> = new Set()
  #releases: readonly Release[] = []

  constructor(options: AdoptionJobOptions<Record>) {
    this.#options = options
    if (options.ports.wasMigrated) this.#loadingUntilMs = options.clock.monotonicMs() + LOADING_MS_MAX
  }

  get isLoading(): boolean {
    return this.#loadingUntilMs !== undefined && this.#options.clock.monotonicMs() < this.#loadingUntilMs
  }

  awaits(key: string): boolean {
    return this.#awaited.has(key)
  }

  start(): void {
    this.#schedule(0)
  }

  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
  }

  onMetadata(): void {
    if (!this.#isOffline || this.#partnerLeader() < 0) return
    this.#isOffline = false
    this.#retryMs = RETRY_MS_MIN
    this.#schedule(0)
  }

  #partnerLeader(): number {
    return this.#options.ports.partition(this.#options.partner)?.leader ?? -1
  }

  #schedule(delayMs: number): void {
    if (!this.#isStopped) this.#timer = this.#options.scheduler.after(delayMs, () => void this.#attempt())
  }

  async #attempt(): Promise<void> {
    this.#isOffline = this.#partnerLeader() < 0
    if (this.#isOffline) return
    let hasProgressed = false
    try {
      hasProgressed = await this.#round()
      this.#failureCount = 0
    } catch (error) {
      const { logger, topic, partition, partner } = this.#options
      const level = ++this.#failureCount === ATTEMPTS_BEFORE_WARNING ? 'warn' : 'debug'
      const message = 'Cannot check whether a migration from Kafka left this state in the wrong partition; retrying'
      logger[level]({ topic, partition, from: partner, err: error }, message)
    }
    const isUrgent = this.isLoading || this.#awaited.size > 0
    const retryMs = Math.min(this.#retryMs * 2, isUrgent ? URGENT_RETRY_MS_MAX : RETRY_MS_MAX)
    this.#retryMs = hasProgressed ? RETRY_MS_MIN : retryMs
    this.#schedule(hasProgressed ? 0 : this.#retryMs)
  }

  /** Returns true if the next round should run immediately. */
  async #round(): Promise<boolean> {
    const { ports, partition, partner, leaderEpoch, writesMarkers = false } = this.#options
    const response = await ports.ask(this.#partnerLeader(), { partition: partner, releases: this.#releases })
    if (response.errorCode !== ErrorCode.NONE) throw new Error(errorInfo(response.errorCode).name)
    const { entries, hasMore } = response
    this.#releases = []
    if (this.#isStopped) return false
    if (entries.length === 0) return this.#finish()
    if (writesMarkers && leaderEpoch < response.leaderEpoch) {
      // The new epoch causes the partition to be reloaded, which starts a new job.
      await ports.raiseLeaderEpoch(partition, response.leaderEpoch)
      return false
    }
    const adoptions = await Promise.all(entries.map((entry) => this.#adopt(entry)))
    const results = entries.flatMap((entry, index) => {
      const adoption = adoptions[index]!
      return typeof adoption === 'number' ? [] : [{ ...entry, ...adoption }]
    })
    const copied = results.filter(({ wasCopied }) => wasCopied).map(({ key }) => key)
    if (copied.length > 0) this.#logCopied(copied)
    const errorCode = adoptions.find((adoption) => typeof adoption === 'number')
    if (errorCode !== undefined) throw new Error(errorInfo(errorCode).name)
    this.#awaited = new Set(results.filter(({ isAwaited }) => isAwaited).map(({ key }) => key))
    this.#releases = results
      .filter(({ isFinal, isComplete }) => isFinal && isComplete)
      .map(({ key, isSuperseded }) => ({ key, isSuperseded }))
    if (!hasMore) this.#loadingUntilMs = undefined
    return copied.length > 0 || this.#releases.length > 0
  }

  #adopt(entry: Entry): Promise<Adoption | number> {
    const { codec, submit, partition } = this.#options
    const records = entry.records.map(({ key, value }) => {
      const record = codec.decode(Buffer.from(key), Buffer.from(value))
      if (record === undefined) throw new Error(`The state of ${entry.key} has a record of an unknown type`)
      return record
    })
    return submit<Adoption | number>(partition, {
      input: (requestId) => ({ type: 'adopt', requestId, misplaced: { ...entry, records } }),
      failure: (errorCode) => errorCode
    })
  }

  #logCopied(keys: readonly string[]): void {
    const { logger, topic, partition, partner } = this.#options
    logger.info(
      { topic, partition, from: partner, count: keys.length, keys: keys.slice(0, LOGGED_KEYS_MAX) },
      'Recovered state that an earlier migration from Kafka had left in the wrong partition'
    )
  }

  #finish(): false {
    const { inject, partition, onDone } = this.#options
    this.stop()
    inject(partition, { type: 'relocation-done' })
    onDone()
    return false
  }
}
