import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import { BrokerId, type FileSystem, Offset } from '@gregor/base'
import { defaultBrokerConfig } from '@gregor/config'
import { type LogConfig, type LogRead, memoryFileSystem, type PartitionLog } from '@gregor/log'
import { MetadataStore, termRecords } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { ColdRecords } from '@gregor/replication'
import type { Bucket } from '@gregor/s3'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'
import { RecordingLogger } from '../../../kafka-api/test/support/recording-logger.ts'
import { append, flushed, openLogs, orders, smallLog } from '../../../log/test/support/logs.ts'
import { recordingMetrics } from '../../../replication/test/support/recording-metrics.ts'
import { parseObject } from '../../src/core/object-keys.ts'
import { RemoteLogManager, type TierReport, type TierSettings } from '../../src/index.ts'
import { type BucketCall, MemoryBucket } from '../../src/memory-bucket.ts'

export interface LeaderOptions {
  readonly config?: Partial<LogConfig>
  readonly settings?: Partial<TierSettings>
  /** A previous leader of the same partition. */
  readonly after?: TieredLeader
  readonly cacheDisk?: FileSystem
}

/** Stores topic histories in a separate bucket, so that they do not affect call counts or trigger injected failures. */
function withNotesApart(bucket: Bucket): Bucket {
  const notes = new MemoryBucket()
  const of = (key: string): Bucket => (key.includes('/history-') ? notes : bucket)
  return {
    put: (key, body, options) => of(key).put(key, body, options),
    get: (key, range) => of(key).get(key, range),
    list: (prefix, after) => of(prefix).list(prefix, after),
    delete: (key) => of(key).delete(key)
  }
}

/**
 * A real log with an in-memory bucket. By default, each batch from `write` becomes a segment, and only the last segment
 * stays local.
 */
export class TieredLeader {
  readonly time: ManualTime
  readonly bucket: MemoryBucket
  readonly calls: BucketCall[] = []
  readonly logger = new RecordingLogger()
  readonly metrics = recordingMetrics()
  readonly log: PartitionLog
  readonly manager: RemoteLogManager
  /** A hook that can fail or delay a call before the call takes effect. */
  before: (call: BucketCall) => unknown = () => {}
  /** The error code that followers return when they receive a new log start offset. */
  startCode: number = ErrorCode.NONE

  private constructor(
    log: PartitionLog,
    time: ManualTime,
    { settings, after, cacheDisk = memoryFileSystem() }: LeaderOptions
  ) {
    this.log = log
    this.time = time
    this.bucket = new MemoryBucket(after?.bucket.objects)
    this.bucket.intercept = async (call, perform) => {
      this.calls.push(call)
      await this.before(call)
      return perform()
    }
    const image = new MetadataStore()
    image.replay(1, termRecords(image, '0123456789abcdef', 1))
    const ports = {
      bucket: withNotesApart(this.bucket),
      nodeId: BrokerId(1),
      image,
      clock: time,
      scheduler: time,
      logger: this.logger,
      metrics: this.metrics.metrics
    }
    this.manager = new RemoteLogManager(
      {
        ...ports,
        random: seededRandom(after === undefined ? 1 : 2),
        fileSystem: cacheDisk,
        clockSkewMs: () => 0,
        cacheDirectory: '/cache',
        deleteRecords: async ({ offset }) => {
          await log.setLogStartOffset(Offset(offset))
          return { errorCode: this.startCode, lowWatermark: log.logStartOffset }
        }
      },
      { ...defaultBrokerConfig, ...settings }
    )
    this.manager.becomeLeader(log, 9)
  }

  static async start(options: LeaderOptions = {}): Promise<TieredLeader> {
    const time = new ManualTime()
    time.nowMs = options.after?.time.nowMs ?? time.nowMs
    const config = {
      ...smallLog,
      'segment.bytes': 200,
      'remote.storage.enable': true,
      'local.retention.bytes': 1,
      ...options.config
    }
    // Disable the periodic check, so that the test controls when local retention runs.
    const logs = await openLogs(memoryFileSystem(), { time, 'log.retention.check.interval.ms': 2 ** 40 })
    return new TieredLeader(await logs.open(orders, config), time, options)
  }

  get cold(): ColdRecords {
    return this.manager.coldRecordsOf(this.log)!
  }

  get report(): TierReport {
    return this.manager.reports()[0]!
  }

  /** Returns the offset range of each object, such as `0-2`. */
  get objects(): string[] {
    return [...this.bucket.objects]
      .flatMap(([key, { length }]) => parseObject({ key, sizeBytes: length }) ?? [])
      .sort((left, right) => left.endOffset - right.endOffset || left.baseOffset - right.baseOffset)
      .map(({ baseOffset, endOffset }) => `${baseOffset}-${endOffset - 1}`)
  }

  /** Writes and commits single-record batches. */
  async write(
    count: number,
    { bytes = 80, fill = 'x', ...batch }: Parameters<typeof append>[2] & { bytes?: number; fill?: string } = {}
  ): Promise<void> {
    for (let left = count; left > 0; left--)
      append(this.log, [fill.repeat(bytes)], { timestamp: this.time.nowMs, ...batch })
    await this.commit()
  }

  async commit(): Promise<void> {
    await flushed(this.log)
    this.log.setHighWatermark(this.log.logEndOffset)
  }

  /** Advances the clock and waits for all resulting work to finish. */
  async pass(ms = 0): Promise<void> {
    this.time.advance(ms)
    for (let quiet = 0, seen = -1; quiet < 200; quiet = seen === this.calls.length ? quiet + 1 : 0) {
      seen = this.calls.length
      await yieldToEventLoop()
    }
  }

  /** Runs one round of tiering, and then applies local retention. */
  async round(): Promise<void> {
    await this.pass(30_000)
    await this.log.applyRetention()
  }

  /** Reads in the same way as a fetch. */
  async read(from: number, options: Partial<Parameters<ColdRecords['read']>[1]> = {}): Promise<LogRead> {
    const { log } = this
    const wanted = { maxBytes: 1 << 20, upTo: log.highWatermark, minOneBatch: true, ...options }
    if (from >= log.localStartOffset) return log.read(Offset(from), wanted)
    await this.cold.prepare(Offset(from))
    return this.cold.read(Offset(from), wanted)
  }

  async readAll(maxBytes?: number): Promise<Buffer> {
    const parts: Buffer[] = []
    for (let from: number = this.log.logStartOffset; from < this.log.highWatermark;) {
      const { records, nextOffset } = await this.read(from, maxBytes === undefined ? {} : { maxBytes })
      if (records.length === 0) throw new Error(`nothing at offset ${from}`)
      parts.push(records)
      from = nextOffset
    }
    return Buffer.concat(parts)
  }

  /**
   * Counts calls to the bucket. A leader reads the stored start offset before its first upload, and that is not
   * counted.
   */
  count(kind: BucketCall['kind']): number {
    return this.calls.filter((call) => call.kind === kind && !(kind !== 'put' && call.key.includes('/start-'))).length
  }

  metric(name: string): number | undefined {
    this.metrics.scrape()
    return this.metrics.values.get(name)
  }
}
