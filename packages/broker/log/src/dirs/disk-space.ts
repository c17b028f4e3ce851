import type { FileSystem, Logger } from '@gregor/base'
import { errorCode } from '../errors.ts'
import type { DiskSpaceState } from '../types.ts'

/**
 * Records are accepted again when the free space is this much larger than the reserve, so that the state does not flap.
 */
const RESUME_FACTOR = 1.1

export interface DiskSpaceOptions {
  readonly fileSystem: FileSystem
  /** The log dir. */
  readonly path: string
  /** `log.dir.reserved.bytes`; 0 = no reserve. */
  readonly reservedBytes: number
  /** Whether writes are waiting for room now. A quota, or the number of files, may be used up while bytes are free. */
  readonly isFull: () => boolean
  readonly logger: Logger
}

/**
 * The free space on the disk of a log dir. A part of it is reserved: when less is free, records of producers are refused,
 * so that deletes, retention, compaction, metadata changes and a restart still work on a full disk. Writes of leaders and
 * coordinators are small or already agreed upon, and may use half of the reserve.
 */
export class DiskSpace {
  readonly #options: DiskSpaceOptions
  /** As last measured, less what was appended since. */
  #freeBytes = Infinity
  #isLow = false
  #unwrittenBytes = 0

  constructor(options: DiskSpaceOptions) {
    this.#options = options
  }

  get freeBytes(): number {
    return this.#freeBytes
  }

  /** Whether writes are waiting for room now. */
  get isFull(): boolean {
    return this.#options.isFull()
  }

  get room(): DiskSpaceState {
    if (this.isFull) return 'full'
    return this.#isLow ? 'short' : 'enough'
  }

  /** Whether records of producers are refused. */
  get isShort(): boolean {
    return this.room !== 'enough'
  }

  /** Measures the free space, if some is reserved. */
  async measure(): Promise<void> {
    const { fileSystem, path, reservedBytes, logger } = this.#options
    if (reservedBytes === 0) return
    try {
      this.#freeBytes = await fileSystem.freeBytes(path)
    } catch (error) {
      logger.warn({ folder: path, code: errorCode(error), error }, 'cannot measure the free space of a disk')
      return
    }
    this.#updateState()
  }

  /** Bytes that were appended and are not in files yet. */
  get unwrittenBytes(): number {
    return this.#unwrittenBytes
  }

  /** Bytes were appended, and will be written. */
  append(bytes: number): void {
    this.#unwrittenBytes += bytes
    this.take(bytes)
  }

  /** Appended bytes were written, or never will be. */
  wrote(bytes: number): void {
    this.#unwrittenBytes -= bytes
  }

  /** Subtracts bytes that are about to be written. */
  take(bytes: number): void {
    this.#freeBytes -= bytes
    if (this.#freeBytes < this.#options.reservedBytes) this.#updateState()
  }

  /** Why records of a producer are refused now; undefined = they are not. */
  clientRefusal(): string | undefined {
    if (this.isFull) return this.#explainFull()
    return this.#isLow ? this.#explain('reads and deletes still work') : undefined
  }

  /** The same for what leaders and coordinators write. */
  ownRefusal(): string | undefined {
    const { reservedBytes } = this.#options
    if (this.isFull) return this.#explainFull()
    return this.#freeBytes < reservedBytes / 2 ? this.#explain('half of the reserve is used up') : undefined
  }

  #updateState(): void {
    const { path, reservedBytes, logger } = this.#options
    const freeBytes = this.#freeBytes
    const fields = { folder: path, freeBytes, reservedBytes }
    if (!this.#isLow && freeBytes < reservedBytes) {
      this.#isLow = true
      logger.warn(
        fields,
        'the disk is nearly full: produce requests are rejected until there is free space; delete files, or shorten retention'
      )
    } else if (this.#isLow && freeBytes >= reservedBytes * RESUME_FACTOR) {
      this.#isLow = false
      logger.info(fields, 'the disk has free space again: records are accepted')
    }
  }

  #explainFull(): string {
    return `the disk of ${this.#options.path} is full, or a quota is used up, and earlier records are waiting for space; free some space, or shorten the retention of topics, and try again`
  }

  #explain(state: string): string {
    const { path, reservedBytes } = this.#options
    const free = Math.max(0, Math.floor(this.#freeBytes))
    return (
      `the disk of ${path} has ${free} bytes left, and log.dir.reserved.bytes keeps ${reservedBytes} free (${state}); ` +
      `free some space, or shorten the retention of topics, and try again`
    )
  }
}
