import { asError, Offset } from '@gregor/base'
import { isTiered, localRetention, type LocalSegment, type PartitionLog } from '@gregor/log'
import { BucketError } from '@gregor/s3'
import { Catalog } from './catalog.ts'
import { withRealTimestamps } from './core/chain.ts'
import type { Stamp } from './core/object-keys.ts'
import { LATE_UPLOAD_MS, nextUpload, onlyLocal, retainedFrom, type TwoTiers, uploadHold } from './core/tier-rules.ts'
import { correctStartNote, expireObjects, saveStart, skipDeleted, obsoleteObjects } from './expire-objects.ts'
import { ColdReader, missingRecords } from './read/cold-reader.ts'
import { type Activity, problemOf, type TierProblem, type TierReport, type UploadHold } from './reports.ts'
import type { TierServices } from './services.ts'
import { StartNotes } from './start-notes.ts'
import { uploadSegment } from './upload/upload-segment.ts'

export interface Leadership {
  readonly log: PartitionLog
  readonly leaderEpoch: number
}

interface PartitionEvents {
  /** Called when an activity fails or recovers. */
  readonly onProblem: (problem: TierProblem | undefined) => void
  /** Called after an upload, before replicas may delete the segment. */
  readonly onUploaded: () => Promise<void>
}

/** Uploads a tiered partition's closed segments and applies retention to both tiers. Runs only on the leader. */
export class TieredPartition {
  readonly log: PartitionLog
  readonly reader: ColdReader
  readonly #services: TierServices
  readonly #catalog: Catalog
  readonly #starts: StartNotes
  readonly #stamp: Stamp | undefined
  readonly #closed = new AbortController()
  readonly #problems = new Map<Activity, TierProblem>()
  readonly #events: PartitionEvents
  #segments: readonly LocalSegment[] = []
  #isRunning = false
  #isDue = false
  #hasNotes = false
  /** The monotonic times at which to list the bucket again, because the catalog may be missing some objects. */
  #listAgainMs: number[] = []
  #uploadedMs: number | undefined
  #behindSinceMs: number | undefined

  constructor(services: TierServices, { log, leaderEpoch }: Leadership, events: PartitionEvents) {
    this.log = log
    this.#services = services
    this.#events = events
    this.#catalog = new Catalog(services, log)
    this.#stamp = services.histories.stamp()
    this.#starts = new StartNotes(services, log, { lastEpoch: leaderEpoch, stamp: this.#stamp })
    const onReadProblem = (error: Error | undefined): void => this.#note('read', error)
    const list = (): Promise<void> => this.#list()
    this.reader = new ColdReader({ services, log, catalog: this.#catalog, list, onProblem: onReadProblem })
    this.#listAgainMs.push(services.ports.clock.monotonicMs() + LATE_UPLOAD_MS)
  }

  get hasProblems(): boolean {
    return this.#problems.size > 0
  }

  /** Runs any work that is due. If a round is in progress, that round picks up the work after its current upload. */
  tick(): void {
    this.reader.forgetDeletedDamage()
    this.#isDue = true
    if (!this.#isRunning) void this.#run()
    // Update the backlog, because it keeps growing while the round is waiting for a slow bucket. Errors can be ignored
    // here, since the log already reports them.
    else this.#checkSegments().catch(() => {})
  }

  /** Rejects if the bucket fails. The next round then tries again. */
  async saveStart(offset: number): Promise<void> {
    await this.#starts.save(offset).catch((error: unknown) => {
      if (!this.#isOver) this.#note('delete', asError(error))
      throw error
    })
  }

  close(): void {
    this.#closed.abort()
  }

  report(): TierReport {
    const { log } = this
    const catalog = this.#catalog
    const { logStartOffset, localStartOffset, logEndOffset } = log
    const tierEndOffset = this.tierEndOffset
    const local = onlyLocal({ segments: this.#segments, tierEndOffset })
    const waiting = local.filter(({ isClosed }) => isClosed)
    const obsolete = catalog.isListed ? obsoleteObjects(this.#expiring) : []
    const { discarded } = catalog
    const sum = (sizes: readonly number[]): number => sizes.reduce((total, bytes) => total + bytes, 0)
    const remoteBytes = sum(catalog.chain.map(({ object }) => object.recordBytes))
    const partOf = (bytes: number, limit: number): number | undefined => (limit > 0 ? bytes / limit : undefined)
    return {
      ...log.identity,
      logStartOffset,
      localStartOffset,
      tierEndOffset,
      logEndOffset,
      localBytes: log.sizeBytes,
      // If the log has never contained a record, there is no need to list the bucket.
      remote:
        catalog.isListed || logEndOffset === 0 ? { objects: catalog.chain.length, bytes: remoteBytes } : undefined,
      toUpload: {
        segments: waiting.length,
        bytes: sum(waiting.map(({ sizeBytes }) => sizeBytes)),
        hold: this.#hold,
        sinceMs: this.#behindSinceMs
      },
      discarded: { segments: discarded.length, bytes: sum(discarded.map((one) => one.recordBytes)) },
      toDelete: { segments: obsolete.length, bytes: sum(obsolete.map(({ recordBytes }) => recordBytes)) },
      retentionUsed: {
        total: partOf(remoteBytes + sum(local.map(({ sizeBytes }) => sizeBytes)), log.config['retention.bytes']),
        local: partOf(log.sizeBytes, localRetention(log.config)['retention.bytes'])
      },
      uploadedMs: this.#uploadedMs,
      problems: [...this.#problems.values()]
    }
  }

  /** The first offset that is not known to be in the bucket. */
  get tierEndOffset(): number {
    const { log } = this
    return this.#catalog.isListed ? this.#catalog.endOffset : Math.max(log.tierEndOffset, log.localStartOffset)
  }

  get #hold(): UploadHold | undefined {
    const { config, lastStableOffset } = this.log
    const nowMs = this.#services.ports.clock.wallMs()
    return uploadHold({ config, segments: this.#segments, tierEndOffset: this.tierEndOffset, nowMs }, lastStableOffset)
  }

  async #checkSegments(): Promise<void> {
    this.#segments = await this.log.tier.segments()
    const hold = this.#hold
    if (hold === 'due' || hold === 'uncommitted') this.#behindSinceMs ??= this.#services.ports.clock.wallMs()
    else this.#behindSinceMs = undefined
  }

  get #expiring(): Parameters<typeof expireObjects>[0] {
    return {
      services: this.#services,
      log: this.log,
      catalog: this.#catalog,
      starts: this.#starts,
      signal: this.#closed.signal
    }
  }

  get #isOver(): boolean {
    return this.#closed.signal.aborted || this.log.failure !== undefined || !isTiered(this.log.config)
  }

  async #run(): Promise<void> {
    const { maintenance, uploads } = this.#services
    this.#isRunning = true
    let mayUpload = false
    while (!this.#isOver && (this.#isDue || mayUpload)) {
      if (this.#isDue) {
        mayUpload = (await this.#attempt('list', () => maintenance.run(() => this.#catchUp()))) === true
        if (mayUpload) await this.#attempt('delete', () => maintenance.run(() => this.#expire()))
        // Do not clear the flag earlier. Otherwise, a round that runs longer than its interval would starve the
        // uploads.
        this.#isDue = false
      } else mayUpload = (await this.#attempt('upload', () => uploads.run(() => this.#uploadNext()))) === true
    }
    this.#isRunning = false
  }

  /** Returns undefined if the work failed. */
  async #attempt<Value>(activity: Activity, work: () => Promise<Value>): Promise<Value | undefined> {
    try {
      const value = await work()
      this.#note(activity, undefined)
      return value
    } catch (error) {
      if (!this.#isOver) this.#note(activity, asError(error))
      return undefined
    }
  }

  #note(activity: Activity, error: Error | undefined): void {
    const before = this.#problems.get(activity)
    if (error === undefined) return void (this.#problems.delete(activity) && this.#events.onProblem(undefined))
    const problem = problemOf(activity, error, before?.sinceMs ?? this.#services.ports.clock.wallMs())
    this.#problems.set(activity, problem)
    this.#events.onProblem(problem)
  }

  /** Returns whether the log has records. Deletions and uploads wait until the bucket has been listed (kafka#22661). */
  async #catchUp(): Promise<boolean> {
    const { log } = this
    const catalog = this.#catalog
    if (this.#isOver) return false
    await this.#checkSegments()
    if (log.logEndOffset === 0) return false
    // An emptied mirror has no epochs yet, so it cannot tell which objects contain truncated records.
    if (log.lastEpoch < 0 && log.mirror.history.isCopying && log.localStartOffset === log.logStartOffset) return false
    const nowMs = this.#services.ports.clock.monotonicMs()
    const hasGap = (): boolean => catalog.endOffset < log.localStartOffset
    if (!catalog.isListed || hasGap() || this.#listAgainMs.some((atMs) => atMs <= nowMs)) {
      await this.#list()
      this.#listAgainMs = this.#listAgainMs.filter((atMs) => atMs > nowMs)
    }
    if (hasGap()) await skipDeleted(this.#expiring)
    this.#reportEnd()
    if (hasGap()) throw new BucketError('missing', missingRecords(log, catalog, catalog.endOffset))
    return true
  }

  async #list(): Promise<void> {
    await this.#catalog.list()
    this.#reportEnd()
  }

  /** After this call, replicas may delete the local segments that have been uploaded. */
  #reportEnd(): void {
    if (!this.#isOver) this.log.tier.setTierEndOffset(Offset(Math.min(this.#catalog.endOffset, this.log.highWatermark)))
  }

  async #currentTiers(): Promise<TwoTiers> {
    const { log } = this
    await this.#checkSegments()
    const tierEndOffset = this.#catalog.endOffset
    const listed = this.#catalog.chain.filter(({ endOffset }) => endOffset <= tierEndOffset)
    const chain = withRealTimestamps(listed, log.tier)
    const nowMs = this.#services.ports.clock.wallMs()
    return { config: log.config, chain, tierEndOffset, segments: this.#segments, nowMs }
  }

  async #expire(): Promise<void> {
    let startOffset = retainedFrom(await this.#currentTiers(), this.log)
    if (this.log.checkedEndFrom(this.log.logStartOffset) < startOffset) {
      // An unchecked batch may have newer records than its header says.
      await this.log.tier.checkBelow(startOffset)
      const afterCheck = retainedFrom(await this.#currentTiers(), this.log)
      if (afterCheck < startOffset) startOffset = afterCheck
    }
    if (!this.#isOver) await expireObjects(this.#expiring, startOffset)
    if (!this.#isOver) await saveStart(this.#expiring)
  }

  /** Before its first upload, a leader writes the metadata that a restore of the topic needs. */
  async #writeNotes(): Promise<void> {
    if (this.#hasNotes || this.#isOver) return
    await this.#services.histories.note(this.log.identity.topicId)
    await correctStartNote(this.#expiring)
    this.#hasNotes = true
  }

  /** Returns whether there was a segment to upload. */
  async #uploadNext(): Promise<boolean> {
    const { log } = this
    const { ports, meters, copyRate: rate } = this.#services
    await this.#writeNotes()
    const tiers = await this.#currentTiers()
    const segment = nextUpload(tiers, log.lastStableOffset)
    if (segment === undefined || this.#isOver || tiers.tierEndOffset < log.localStartOffset) return false
    const { copyRequests, copyBytes, copyErrors } = meters.of(log.identity.topic)
    copyRequests.inc()
    try {
      const source = { log, segment, fromOffset: tiers.tierEndOffset }
      const object = await uploadSegment(ports, { ...source, stamp: this.#stamp, rate, signal: this.#closed.signal })
      this.#catalog.add(object)
      copyBytes.inc(object.recordBytes)
    } catch (error) {
      if (!this.#isOver) copyErrors.inc()
      const nowMs = ports.clock.monotonicMs()
      this.#listAgainMs = [nowMs, nowMs + LATE_UPLOAD_MS]
      throw error
    }
    this.#uploadedMs = ports.clock.wallMs()
    await this.#events.onUploaded()
    this.#reportEnd()
    return true
  }
}
