import { asError } from '@gregor/base'

export interface FileVersion {
  readonly size: number
  readonly modifiedMs: number
}

export interface FileEntry extends FileVersion {
  readonly name: string
}

export interface Listing {
  readonly files: FileEntry[]
  /** The names of symbolic links, and names that cannot be used safely, such as those with a line break. */
  readonly skipped: string[]
}

export type Chunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>

/**
 * A directory on this host or on a server. Paths are relative to the directory, and use `/`. A transport connects when
 * it is first used and after it has lost its connection. It fails an operation if the server is silent for too long.
 */
export interface Transport {
  /** Names the directory in messages. It contains no secret. */
  readonly label: string
  /** Lists the regular files whose names pass `isWanted`. Does not recurse into subdirectories. */
  list(isWanted: (name: string) => boolean): Promise<Listing>
  /** Returns undefined if the file does not exist. */
  stat(path: string): Promise<FileVersion | undefined>
  /** Yields the bytes from `start` up to `end`, or fewer if the file is shorter. */
  read(path: string, start: number, end: number): AsyncIterable<Buffer>
  /** Creates or replaces a file, and creates its parent directories. */
  write(path: string, chunks: Chunks): Promise<void>
  /** Creates the parent directories of `to`. Returns false, and changes nothing, if `to` exists. */
  rename(from: string, to: string): Promise<boolean>
  /** Succeeds if the file does not exist. */
  remove(path: string): Promise<void>
  close(): void
}

/** A failure that can be fixed by changing one config key. */
export class SettingError extends Error {
  override readonly name = 'SettingError'
  readonly key: string

  constructor(key: string, message: string) {
    super(message)
    this.key = key
  }
}

/**
 * Writes a file under a hidden temporary name and renames it, so that readers never see a partial file. Returns false
 * if the file already exists. Writers that may run at the same time must use different tags.
 */
export async function publish(transport: Transport, path: string, chunks: Chunks, tag: string): Promise<boolean> {
  const temporary = temporaryPath(path, tag)
  await transport.write(temporary, chunks)
  if (await transport.rename(temporary, path)) return true
  await transport.remove(temporary)
  return false
}

export const temporaryPath = (path: string, tag: string): string =>
  path.replace(/[^/]*$/, (name) => `.${name}.${tag}.tmp`)

/** Wraps a library error in an error that names the operation and the directory. */
export const failureOf = ({ label }: Transport, action: string, cause: unknown): Error =>
  cause instanceof SettingError
    ? cause
    : new Error(`Cannot ${action} in ${label}: ${asError(cause).message}`, { cause })
