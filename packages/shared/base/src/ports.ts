/**
 * The interfaces through which drivers access the operating system. The adapters in the `io/` directories implement
 * them. The simulator has its own implementations. Other code must not use Date.now, Math.random, setTimeout, node:fs,
 * node:net and the like.
 */

export interface Clock {
  /** Fractional milliseconds since an arbitrary origin. Never decreases. Use it for durations and deadlines. */
  monotonicMs(): number
  /**
   * Milliseconds since 1970. The wall clock can jump, so use this value only for record timestamps, for display and for
   * `untilNextTick`.
   */
  wallMs(): number
}

export interface Random {
  /** Returns an integer from 0 to `below` - 1. */
  int(below: number): number
  bytes(count: number): Uint8Array
}

/** A pending timer. `cancel` is idempotent. */
export interface Timer {
  cancel(): void
}

export interface Scheduler {
  /** Calls `task` once, after at least `delayMs`. Delays of any length are supported, and Infinity means never. */
  after(delayMs: number, task: () => void): Timer
  /** Calls `task` after the current event-loop iteration (setImmediate). Use it to batch work. */
  defer(task: () => void): void
}

/** A structured logger in the style of pino: the fields come first, then the message. */
export interface Logger {
  trace(fields: object, message: string): void
  debug(fields: object, message: string): void
  info(fields: object, message: string): void
  warn(fields: object, message: string): void
  error(fields: object, message: string): void
  child(fields: object): Logger
}

/** An open file. Calls on disjoint ranges may run concurrently. A failed call rejects with a Node error `code`. */
export interface FileHandle {
  /**
   * Resolves with the number of bytes read. `target` is filled completely unless the end of the file is reached. The
   * hint 'uncached' means that the data is unlikely to be read again soon.
   */
  read(target: Uint8Array, position: number, hint?: 'uncached'): Promise<number>
  /**
   * Writes all of `chunks` at `position`. The hint 'uncached' means that the data is unlikely to be read soon. With that
   * hint, the file must be changed only through this handle, and only by one call at a time.
   */
  write(chunks: readonly Uint8Array[], position: number, hint?: 'uncached'): Promise<void>
  /** fdatasync: resolves when all completed writes are durable. */
  sync(): Promise<void>
  truncate(size: number): Promise<void>
  size(): Promise<number>
  /**
   * Whether `sendTo` could send the entire range now. A file implements either all of `isSendable`, `readSendable` and
   * `sendTo`, or none of them.
   */
  isSendable?(position: number, length: number): Promise<boolean>
  /**
   * Reads on the event loop, so call it only for a range that `isSendable` has just accepted. Resolves with the number
   * of bytes read, which is 0 if the call fails.
   */
  readSendable?(target: Uint8Array, position: number): Promise<number>
  /**
   * Sends as much of a range as possible without copying it. Resolves with the number of bytes sent. That number is 0
   * if the call fails or if it would block on the socket or the disk.
   */
  sendTo?(socket: SocketDescriptor, position: number, length: number): Promise<number>
  close(): Promise<void>
}

/** Returns the descriptor of a non-blocking socket, or undefined once the socket has been closed. */
export type SocketDescriptor = () => number | undefined

/**
 * 'read' opens a file read-only, and the other modes open it for reading and writing. 'create' also creates a missing
 * file. 'durable' is like 'create', but each write is durable when it resolves (O_DSYNC).
 */
export type OpenMode = 'read' | 'write' | 'create' | 'durable'

/** Files and directories. Paths are absolute. A failed call rejects with a Node error `code`, such as ENOENT. */
export interface FileSystem {
  open(path: string, mode: OpenMode): Promise<FileHandle>
  readFile(path: string): Promise<Buffer>
  /** Replaces a file atomically and durably: writes and syncs a temporary file, renames it, and syncs the directory. */
  replaceFile(path: string, content: Uint8Array | string): Promise<void>
  rename(from: string, to: string): Promise<void>
  /** Removes a file. Succeeds even if it does not exist. */
  remove(path: string): Promise<void>
  /** Removes a directory and its contents. Succeeds even if the directory does not exist. */
  removeDirectory(path: string): Promise<void>
  /** Durably creates a directory and any missing parents. */
  makeDirectory(path: string): Promise<void>
  /** Returns the names of a directory's entries, sorted. */
  list(path: string): Promise<string[]>
  /** Returns the size in bytes and the type, or undefined if the path does not exist. */
  stat(
    path: string
  ): Promise<{ readonly size: number; readonly folder: boolean; readonly modifiedMs: number } | undefined>
  /** Makes file creations, renames and removals in a directory durable. */
  syncDirectory(path: string): Promise<void>
  /** Returns the number of free bytes on the disk that contains `path`. */
  freeBytes(path: string): Promise<number>
  /**
   * Returns the size of the disk that contains `path`, and how much of it is used by files. Blocks that the file system
   * reserves are part of the total, but are neither used nor free.
   */
  diskSize(path: string): Promise<{ readonly totalBytes: number; readonly usedBytes: number }>
}
