import type { FileSystem, Logger } from '@gregor/base'
import { RESUME_MARGIN_PERCENT } from '@gregor/config'
import { errorCode } from '../errors.ts'
import type { DiskSpaceState } from '../types.ts'

/** With less free space than this, even a checkpoint file may not fit. */
const EXHAUSTED_BYTES = 4 * 1024 * 1024

/**
 * A log dir measures the disk again once it has used this share of the free space. Other brokers or log dirs may be
 * writing to the same disk, and together they can use up the whole reserve between two periodic measurements.
 */
const UNMEASURED_SHARE_MAX = 1 / 128

/** The share of the reserve that followers must leave free. */
const FOLLOWER_RESERVE_SHARE = 1 / 2

export interface DiskSpaceOptions {
  readonly fileSystem: FileSystem
  readonly path: string
  /** `log.dir.reserved.bytes`. A value of 0 disables the reserve. */
  readonly reservedBytes: number
  /** Whether writes are waiting for disk space. A disk with free space can still hit a quota or run out of inodes. */
  readonly isFull: () => boolean
  readonly logger: Logger
}

/**
 * Tracks the free disk space of a log dir. When free space falls below a reserve, produce requests are rejected. The
 * reserve ensures that deletions, retention, compaction, metadata changes and restarts still work. Followers may use
 * half of the reserve, because their leaders have already accepted the records. Coordinators may use three quarters, so
 * that consumers can still commit offsets after a follower has used up its share.
 */
export class DiskSpace {
  readonly #options: DiskSpaceOptions
  /** The free space at the last measurement, minus the bytes that were unwritten then or have been taken since. */
  #freeBytes = Infinity
  #isLow = false
  #unwrittenBytes = 0
  /** The total of all `take` calls, and the total at which the disk is measured again. */
  #takenBytes = 0
  #measureAtBytes = Infinity

  constructor(options: DiskSpaceOptions) {
    this.#options = options
  }

  get freeBytes(): number {
    return Math.max(0, this.#freeBytes)
  }

  get isFull(): boolean {
    return this.#options.isFull()
  }

  /** Whether the next write is likely to fail. Another program can use up the reserve while no write is waiting. */
  get isExhausted(): boolean {
    return this.isFull || this.#freeBytes < Math.min(EXHAUSTED_BYTES, this.#options.reservedBytes / 2)
  }

  get room(): DiskSpaceState {
    if (this.isFull) return 'full'
    return this.#isLow ? 'short' : 'enough'
  }

  /** Whether produce requests are being rejected for lack of disk space. */
  get isShort(): boolean {
    return this.room !== 'enough'
  }

  /** Measures the free space if a reserve is configured. */
  async measure(): Promise<void> {
    const { fileSystem, path, reservedBytes, logger } = this.#options
    if (reservedBytes === 0) return
    const storedBytes = this.#takenBytes - this.#unwrittenBytes
    try {
      const measuredBytes = await fileSystem.freeBytes(path)
      this.#freeBytes = measuredBytes - (this.#takenBytes - storedBytes)
    } catch (error) {
      logger.warn({ folder: path, code: errorCode(error), error }, 'cannot measure the free space of a disk')
      return
    }
    this.#measureAtBytes = this.#takenBytes + Math.max(this.#freeBytes, reservedBytes) * UNMEASURED_SHARE_MAX
    this.#updateState()
  }

  /** Bytes that were appended but have not been written to files yet. */
  get unwrittenBytes(): number {
    return this.#unwrittenBytes
  }

  /** Accounts for appended bytes that will be written later. */
  append(bytes: number): void {
    this.#unwrittenBytes += bytes
    this.take(bytes)
  }

  /** Called when appended bytes have been written or discarded. */
  wrote(bytes: number): void {
    this.#unwrittenBytes -= bytes
  }

  /** Subtracts the bytes that are about to be written from the free space. */
  take(bytes: number): void {
    this.#freeBytes -= bytes
    this.#takenBytes += bytes
    if (this.#freeBytes < this.#options.reservedBytes) this.#updateState()
    if (this.#takenBytes < this.#measureAtBytes) return
    this.#measureAtBytes = Infinity
    void this.measure()
  }

  /** Returns the reason for rejecting produce requests, or undefined if they are accepted. */
  clientRefusal(): string | undefined {
    if (this.isFull) return this.#explainFull()
    if (!this.#isLow) return undefined
    return this.#explain(`writes resume at ${this.#resumeBytes} free bytes; reads and deletes still work`)
  }

  /** Like `clientRefusal`, but for records that a follower copies. */
  followerRefusal(): string | undefined {
    return this.#refusalBelow(FOLLOWER_RESERVE_SHARE, 'half of the reserve is used up')
  }

  /** Measures how many more bytes followers may write. */
  async roomForFollowers(): Promise<number> {
    const { fileSystem, path, reservedBytes } = this.#options
    return (await fileSystem.freeBytes(path)) - this.#unwrittenBytes - reservedBytes * FOLLOWER_RESERVE_SHARE
  }

  /** Like `clientRefusal`, but for committed offsets, transaction markers and other records of coordinators. */
  coordinatorRefusal(): string | undefined {
    return this.#refusalBelow(1 / 4, 'three quarters of the reserve are used up')
  }

  #refusalBelow(reserveShare: number, state: string): string | undefined {
    if (this.isFull) return this.#explainFull()
    return this.#freeBytes < this.#options.reservedBytes * reserveShare ? this.#explain(state) : undefined
  }

  get #resumeBytes(): number {
    return Math.ceil((this.#options.reservedBytes * (100 + RESUME_MARGIN_PERCENT)) / 100)
  }

  #updateState(): void {
    const { path, reservedBytes, logger } = this.#options
    const { freeBytes } = this
    const fields = { folder: path, freeBytes, reservedBytes, resumeBytes: this.#resumeBytes }
    if (!this.#isLow && freeBytes < reservedBytes) {
      this.#isLow = true
      logger.warn(
        fields,
        'the disk is nearly full: produce requests are rejected until there is free space; delete files, or shorten retention'
      )
    } else if (this.#isLow && freeBytes >= this.#resumeBytes) {
      this.#isLow = false
      logger.info(fields, 'the disk has free space again: records are accepted')
    }
  }

  #explainFull(): string {
    return `earlier records are waiting for space because the disk of ${this.#options.path} is full or a quota is used up; free some space or shorten topic retention, and then try again`
  }

  #explain(state: string): string {
    const { path, reservedBytes } = this.#options
    const free = Math.floor(this.freeBytes)
    return (
      `the disk of ${path} has ${free} bytes left, and log.dir.reserved.bytes requires ${reservedBytes} bytes to stay free (${state}); ` +
      `free some space, or shorten the retention of topics, and try again`
    )
  }
}
