/**
 * The ports through which drivers use the operating system. Adapters in the `io/` folders implement them, and the simulator has
 * its own implementations. Other code must not call Date.now, Math.random, setTimeout, node:fs, node:net …
 */

/** Time. */
export interface Clock {
  /** Milliseconds with fractions since an arbitrary time; never goes back. For durations and deadlines. */
  monotonicMs(): number
  /** Milliseconds since 1970; may jump. Only for timestamps of records and for people, and for beats (`untilNextTick`). */
  wallMs(): number
}

/** Random numbers. */
export interface Random {
  /** An integer in 0 … `below` - 1. */
  int(below: number): number
  /** `count` random bytes. */
  bytes(count: number): Uint8Array
}

/** A timer that has been set; `cancel` is idempotent. */
export interface Timer {
  cancel(): void
}

/** Timers. */
export interface Scheduler {
  /** Calls `task` once, after at least `delayMs`, however long that is; Infinity = never. */
  after(delayMs: number, task: () => void): Timer
  /** Calls `task` after the current turn of the event loop (setImmediate): use it to combine work. */
  defer(task: () => void): void
}

/** A structured log like pino: first the fields, then the message. */
export interface Logger {
  trace(fields: object, message: string): void
  debug(fields: object, message: string): void
  info(fields: object, message: string): void
  warn(fields: object, message: string): void
  error(fields: object, message: string): void
  /** A logger that adds `fields` to each line. */
  child(fields: object): Logger
}

/** An open file. Positions are absolute; concurrent calls for disjoint ranges are allowed. Errors reject with Node's `code`. */
export interface FileHandle {
  /** Fills `target` from `position`; resolves with the number of bytes read, which is smaller only at the end of the file. */
  read(target: Uint8Array, position: number): Promise<number>
  /** Writes all of `chunks`, one after the other, at `position`. */
  write(chunks: readonly Uint8Array[], position: number): Promise<void>
  /** fdatasync: resolves when all completed writes are durable. */
  sync(): Promise<void>
  truncate(size: number): Promise<void>
  size(): Promise<number>
  close(): Promise<void>
}

/**
 * 'read' opens read-only, the others for reading and writing; 'create' creates a missing file. 'durable' does so too, and each
 * write is durable when it resolves (O_DSYNC): a write and a sync in one.
 */
export type OpenMode = 'read' | 'write' | 'create' | 'durable'

/** Files and folders. Paths are absolute. Errors reject with Node's `code` (ENOENT, ENOSPC, EIO …). */
export interface FileSystem {
  open(path: string, mode: OpenMode): Promise<FileHandle>
  readFile(path: string): Promise<Buffer>
  /** Replaces `path` by `content` atomically and durably: temporary file, sync, rename, sync of the folder. */
  replaceFile(path: string, content: Uint8Array | string): Promise<void>
  rename(from: string, to: string): Promise<void>
  /** Removes a file; also resolves when it does not exist. */
  remove(path: string): Promise<void>
  /** Removes a folder with its content; also resolves when it does not exist. */
  removeDirectory(path: string): Promise<void>
  /** Creates a folder durably, with missing parents. */
  makeDirectory(path: string): Promise<void>
  /** Names in a folder, sorted. */
  list(path: string): Promise<string[]>
  /** Size in bytes and type, or undefined when it does not exist. */
  stat(
    path: string
  ): Promise<{ readonly size: number; readonly folder: boolean; readonly modifiedMs: number } | undefined>
  /** Makes created, renamed and removed files of a folder durable. */
  syncDirectory(path: string): Promise<void>
  /** Free bytes of the disk that holds a folder. */
  freeBytes(path: string): Promise<number>
  /** The size of that disk. */
  totalBytes(path: string): Promise<number>
}
