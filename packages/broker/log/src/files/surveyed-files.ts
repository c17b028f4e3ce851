import { basename, dirname } from 'node:path'
import type { FileHandle, FileSystem, OpenMode } from '@gregor/base'
import { Coalesced } from '../concurrency.ts'

/** A file as a survey found it. */
export interface SurveyedFile {
  readonly size: number
  readonly modifiedMs: number
  /** Its first bytes: all of a small file, none of some in a folder with many. */
  readonly head: Uint8Array
}

/** The files in a folder by name, in the order of the names. */
export type SurveyedDirectory = ReadonlyMap<string, SurveyedFile>

/** Reads folders of logs at once, before the logs are opened. */
export interface DirectorySurvey {
  /** Undefined for a folder that cannot be read as a whole. All folders are in one log dir. */
  readonly read: (directories: readonly string[]) => Promise<readonly (SurveyedDirectory | undefined)[]>
  /** In a log dir with fewer logs than this, a survey costs more than it saves. */
  readonly logsMin: number
}

/** What of a log dir is being surveyed. */
interface Queue {
  readonly wanted: Set<string>
  readonly reads: Coalesced
}

/**
 * Answers reads of a log's folder from a survey while the log is opened. That takes some twenty small reads, and each by itself
 * costs ten times as much. Nobody else changes the folder, since its log dir is locked; what this process changes is read from
 * the disk again.
 */
export class SurveyedFiles {
  readonly fileSystem: FileSystem
  readonly #inner: FileSystem
  readonly #survey: DirectorySurvey | undefined
  readonly #directories = new Map<string, SurveyedDirectory>()
  /** By log dir: a disk that hangs holds up no other. */
  readonly #queues = new Map<string, Queue>()

  constructor(inner: FileSystem, survey: DirectorySurvey | undefined) {
    this.#inner = inner
    this.#survey = survey
    this.fileSystem = {
      ...inner,
      open: (path, mode) => this.#open(path, mode),
      readFile: async (path) => {
        const file = this.#find(path)
        return file !== undefined && file.head.length === file.size ? Buffer.from(file.head) : inner.readFile(path)
      },
      list: async (path) => [...(this.#directories.get(path)?.keys() ?? (await inner.list(path)))],
      stat: async (path) => {
        const directory = this.#directories.get(dirname(path))
        if (directory === undefined) return inner.stat(path)
        const file = directory.get(basename(path))
        return file && { size: file.size, folder: false, modifiedMs: file.modifiedMs }
      },
      replaceFile: (path, content) => this.#changing(path).replaceFile(path, content),
      rename: (from, to) => this.#changing(from, to).rename(from, to),
      remove: (path) => this.#changing(path).remove(path),
      removeDirectory: (path) => this.#changing(path).removeDirectory(path),
      makeDirectory: (path) => this.#changing(path).makeDirectory(path)
    }
  }

  /** Runs work that reads much of a folder. `logs`: how many there are in its log dir. */
  async during<Value>(
    directory: string,
    { logs }: { readonly logs: number },
    work: () => Promise<Value>
  ): Promise<Value> {
    const survey = this.#survey
    if (survey === undefined || logs < survey.logsMin) return work()
    try {
      const queue = this.#queueOf(dirname(directory), survey)
      queue.wanted.add(directory)
      // Without an answer the folder is read file by file, which also tells what is wrong.
      await queue.reads.run().catch(() => undefined)
      return await work()
    } finally {
      this.#directories.delete(directory)
    }
  }

  #queueOf(dir: string, survey: DirectorySurvey): Queue {
    const known = this.#queues.get(dir)
    if (known !== undefined) return known
    const wanted = new Set<string>()
    const reads = new Coalesced(async () => {
      const directories = [...wanted]
      wanted.clear()
      for (const [index, found] of (await survey.read(directories)).entries())
        if (found !== undefined) this.#directories.set(directories[index]!, found)
    })
    const queue = { wanted, reads }
    this.#queues.set(dir, queue)
    return queue
  }

  #find(path: string): SurveyedFile | undefined {
    return this.#directories.get(dirname(path))?.get(basename(path))
  }

  /** The disk, for a change of these files or folders. */
  #changing(...paths: readonly string[]): FileSystem {
    for (const path of paths) {
      this.#directories.delete(path)
      this.#directories.delete(dirname(path))
    }
    return this.#inner
  }

  async #open(path: string, mode: OpenMode): Promise<FileHandle> {
    if (mode !== 'read' && mode !== 'write') return this.#changing(path).open(path, mode)
    return this.#find(path) === undefined ? this.#inner.open(path, mode) : this.#openLater(path, mode)
  }

  /** A file that is opened only for what the survey does not answer. */
  #openLater(path: string, mode: OpenMode): FileHandle {
    let opened: Promise<FileHandle> | undefined
    const open = (): Promise<FileHandle> => (opened ??= this.#inner.open(path, mode))
    const change = (): Promise<FileHandle> => {
      this.#changing(path)
      return open()
    }
    return {
      read: async (target, position) => {
        const file = this.#find(path)
        const end = Math.min(position + target.length, file?.size ?? Infinity)
        if (file === undefined || end > file.head.length) return (await open()).read(target, position)
        const part = file.head.subarray(position, end)
        target.set(part)
        return part.length
      },
      write: async (chunks, position) => (await change()).write(chunks, position),
      truncate: async (size) => (await change()).truncate(size),
      // The process before this one may have left it in the page cache only.
      sync: async () => (await open()).sync(),
      size: async () => this.#find(path)?.size ?? (await open()).size(),
      close: async () => (await opened)?.close()
    }
  }
}
