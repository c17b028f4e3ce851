import type { Random } from '@gregor/base'
import {
  baseOffsetOf,
  buildEndTransactionBatch,
  buildRecordBatch,
  type ControlRecordType,
  lastOffsetOf,
  type NewBatch
} from '@gregor/protocol'
import type { LogConfig, LogManager, LogManagerOptions, PartitionLog } from '../../src/index.ts'
import { at, epoch, openLogs, orders, smallLog } from './logs.ts'
import { type RecordingDisk, recordingDisk } from './recording-disk.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'

/** The state that recovery must restore if the power fails at a given moment. */
export interface Expected {
  /** The stamped batches in order, excluding those that have been truncated. */
  readonly batches: readonly Buffer[]
  readonly flushedOffset: number
  /** The lower and upper bounds for the log start offset. */
  readonly startOffsets: readonly [number, number]
  /** Set during a truncation or reset. Records at or above this offset may be gone. */
  readonly cuttingTo: number | undefined
  /** Set during a reset. While it is set, the log may be empty, with this offset as its start offset. */
  readonly resettingTo: number | undefined
  /** True if the logs were closed after the last append. They may then report a clean shutdown. */
  readonly maySayClean: boolean
}

/** The disk operations of a workload, and the expected state after each of them. */
export interface Recording {
  readonly operations: RecordingDisk['operations']
  readonly moments: readonly { readonly after: number; readonly expected: Expected }[]
  readonly config: LogConfig
  readonly options: Partial<LogManagerOptions>
}

/** A test log on a disk that records every operation. The class tracks which data may be lost in a crash. */
export class RecordedLog {
  readonly time = new ManualTime()
  readonly #disk: RecordingDisk
  readonly #config: LogConfig
  readonly #options: Partial<LogManagerOptions>
  readonly #moments: { after: number; expected: Expected }[] = []
  readonly #sequences = new Map<number, number>()
  #expected: Expected = {
    batches: [],
    flushedOffset: 0,
    startOffsets: [0, 0],
    cuttingTo: undefined,
    resettingTo: undefined,
    maySayClean: false
  }
  #manager!: LogManager
  #epoch = 0
  #appended = 0
  log!: PartitionLog

  private constructor(config: Partial<LogConfig>, options: Partial<LogManagerOptions>, random: Random | undefined) {
    this.#disk = recordingDisk(random === undefined ? {} : { random })
    this.#config = { ...smallLog, 'segment.bytes': 600, 'index.interval.bytes': 100, ...config }
    this.#options = options
  }

  static async start(
    config: Partial<LogConfig> = {},
    options: Partial<LogManagerOptions> & { readonly interleave?: Random } = {}
  ): Promise<RecordedLog> {
    const { interleave, ...others } = options
    const recorded = new RecordedLog(config, others, interleave)
    // The broker would treat an empty log dir as lost.
    for (const dir of options.directories ?? []) {
      await recorded.#disk.makeDirectory(dir)
      await recorded.#disk.replaceFile(`${dir}/meta.properties`, 'version=1')
    }
    await recorded.#open()
    return recorded
  }

  recording(): Recording {
    return {
      operations: this.#disk.operations,
      moments: this.#moments,
      config: this.#config,
      options: { ...this.#options, time: this.time } as Partial<LogManagerOptions>
    }
  }

  get endOffset(): number {
    return this.log.logEndOffset
  }

  /** Appends a batch with one record per value, using out-of-order timestamps. */
  append(values: readonly string[], batch: Partial<NewBatch> & { readonly producer?: number } = {}): void {
    const { producer = 0, ...others } = batch
    const records = values.map((value, index) => ({
      key: Buffer.from(value.split('=')[0]!),
      value: value.endsWith('=') ? null : Buffer.from(value),
      timestamp: 1_700_000_000_000 + ((this.#appended * 7 + index * 3) % 50) * 10
    }))
    this.#appended++
    const baseSequence = this.#sequences.get(producer) ?? 0
    const bytes = buildRecordBatch({ producerId: producer, producerEpoch: 0, baseSequence, ...others, records })
    this.#sequences.set(producer, baseSequence + values.length)
    this.#expect({ batches: [...this.#expected.batches, bytes], maySayClean: false })
    const appended = this.log.appendAsLeader(bytes, { leaderEpoch: epoch(this.#epoch), origin: 'client' })
    if (!appended.ok) throw new Error(`append refused: ${appended.error.message}`)
  }

  end(producer: number, type: ControlRecordType): void {
    const timestamp = 1_700_000_000_000 + ((this.#appended++ * 7) % 50) * 10
    const bytes = buildEndTransactionBatch({
      type,
      producerId: producer,
      producerEpoch: 0,
      coordinatorEpoch: 0,
      timestamp
    })
    this.#expect({ batches: [...this.#expected.batches, bytes], maySayClean: false })
    const appended = this.log.appendAsLeader(bytes, { leaderEpoch: epoch(this.#epoch), origin: 'coordinator' })
    if (!appended.ok) throw new Error(`marker refused: ${appended.error.message}`)
  }

  /** Resolves when everything appended so far is flushed. */
  async flushed(): Promise<void> {
    while (this.log.flushedOffset < this.log.logEndOffset) {
      if (this.log.failure !== undefined) throw this.log.failure
      await new Promise(setImmediate)
    }
  }

  /** Like a follower, the log learns of the next epoch only from its batches, and does not save it right away. */
  followEpoch(): void {
    this.#epoch++
  }

  beginEpoch(): void {
    this.#epoch++
    this.log.startEpoch(epoch(this.#epoch))
  }

  async truncate(offset: number): Promise<void> {
    const left = this.#expected.batches.filter((batch) => lastOffsetOf(batch) < offset)
    const first = this.#expected.batches.find((batch) => lastOffsetOf(batch) >= offset)
    this.#expect({ cuttingTo: first === undefined ? offset : Math.min(offset, baseOffsetOf(first)) })
    await this.log.truncateTo(at(offset))
    this.#cutDone(left)
  }

  async reset(offset: number): Promise<void> {
    this.#expect({
      cuttingTo: 0,
      resettingTo: offset,
      startOffsets: [0, Math.max(offset, this.#expected.startOffsets[1])]
    })
    await this.log.resetTo(at(offset))
    this.#cutDone([])
  }

  #cutDone(batches: readonly Buffer[]): void {
    const { flushedOffset, logStartOffset } = this.log
    this.#expect({
      batches,
      flushedOffset,
      cuttingTo: undefined,
      resettingTo: undefined,
      startOffsets: [logStartOffset, logStartOffset]
    })
    this.#sequences.clear()
    for (const { producerId, lastSequence } of this.log.activeProducers())
      this.#sequences.set(producerId, lastSequence + 1)
    this.beginEpoch()
  }

  async raiseStart(offset: number): Promise<void> {
    const [least, most] = this.#expected.startOffsets
    this.#expect({ startOffsets: [least, Math.max(most, offset)] })
    await this.log.setLogStartOffset(at(offset))
    this.#noteStart()
  }

  async retain(): Promise<void> {
    this.#expect({ startOffsets: [this.#expected.startOffsets[0], this.log.highWatermark] })
    await this.log.applyRetention()
    this.#noteStart()
  }

  #noteStart(): void {
    this.#expect({ startOffsets: [this.log.logStartOffset, this.log.logStartOffset] })
  }

  /** Marks all flushed records as replicated. */
  replicated(): void {
    this.log.setHighWatermark(this.log.flushedOffset)
  }

  /** Advances the time, and waits for any resulting checkpoints, removals and compaction. */
  async pass(ms: number): Promise<void> {
    this.time.advance(ms)
    for (let before = -1; before !== this.#disk.operations.length;) {
      before = this.#disk.operations.length
      for (let turn = 0; turn < 10; turn++) await new Promise(setImmediate)
    }
  }

  /** Starts moving the log to another log dir. */
  async move(dir: string, moveBytesPerSecond = Infinity): Promise<void> {
    this.#manager.configureDirs({ cordoned: [], moveBytesPerSecond })
    const error = await this.#manager.moveReplica(orders, dir)
    if (error !== 0) throw new Error(`cannot move to ${dir}: ${error}`)
  }

  async restart(): Promise<void> {
    this.#expect({ maySayClean: true })
    await this.#manager.close({ brokerEpoch: 7 })
    this.#expect({ flushedOffset: this.log.flushedOffset })
    await this.#open()
  }

  async close(): Promise<void> {
    this.#expect({ maySayClean: true })
    await this.#manager.close({ brokerEpoch: 7 })
    this.#expect({})
  }

  async #open(): Promise<void> {
    this.#manager = await openLogs(this.#disk, { ...this.#options, time: this.time })
    this.log = await this.#manager.open(orders, this.#config)
    this.log.onProgress(({ flushedOffset }) => {
      // While a truncation is in progress, the code that runs the truncation is responsible for updating the expected
      // state.
      if (this.#expected.cuttingTo === undefined) this.#expect({ flushedOffset })
    })
    this.#expect({})
  }

  #expect(change: Partial<Expected>): void {
    this.#expected = { ...this.#expected, ...change }
    this.#moments.push({ after: this.#disk.operations.length, expected: this.#expected })
  }
}
