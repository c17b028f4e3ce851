import { rmSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { FileHandle, FileSystem } from '@gregor/base'
import { nodeFileSystem, wrapFileSystem } from '@gregor/log'
import type { SimDisk, SimProcess } from '@gregor/simulator/world'

/** A directory for a cluster's logs. It is removed when this process exits, if it still exists. */
export interface TemporaryDirectory {
  readonly path: string
  remove(): Promise<void>
}

export async function makeTemporaryDirectory(): Promise<TemporaryDirectory> {
  const path = await mkdtemp(join(tmpdir(), 'gregor-testing-'))
  const removeNow = (): void => removeAtExit(path)
  process.once('exit', removeNow)
  return {
    path,
    remove: async () => {
      await rm(path, { recursive: true, force: true })
      process.off('exit', removeNow)
    }
  }
}

const REMOVE_ATTEMPTS_MAX = 1000

/**
 * The thread pool keeps running queued operations during the exit event, so new files can appear during the removal.
 * The `maxRetries` option does not help, because Node 20 does not list the directory again when it retries.
 */
function removeAtExit(path: string): void {
  for (let attempt = 1; ; attempt++) {
    try {
      return rmSync(path, { recursive: true, force: true })
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOTEMPTY' || attempt === REMOVE_ATTEMPTS_MAX) throw error
    }
  }
}

/** The host's file system, as seen by one broker process. */
export class DirectoryFiles {
  readonly fileSystem: FileSystem
  readonly #process: SimProcess
  readonly #open = new Set<FileHandle>()
  readonly #inFlight = new Set<Promise<unknown>>()

  /** `disk` is the source of the injected disk faults. */
  constructor(process: SimProcess, disk: SimDisk) {
    this.#process = process
    const files = { ...nodeFileSystem, open: this.#openFile }
    this.fileSystem = wrapFileSystem(files, async (operation, work) => {
      await disk.before(process, operation)
      return this.#whileAlive(work)
    })
  }

  /** Called after the process has exited. Waits for the process's pending operations, and then closes its files. */
  async close(): Promise<void> {
    await Promise.allSettled(this.#inFlight)
    await Promise.all(Array.from(this.#open, (file) => file.close()))
  }

  readonly #openFile: FileSystem['open'] = async (path, mode) => {
    const inner = await nodeFileSystem.open(path, mode)
    const file = {
      ...inner,
      close: async () => {
        this.#open.delete(file)
        await inner.close()
      }
    }
    this.#open.add(file)
    return file
  }

  /** A dead process starts no new operations and never sees the results of pending ones. */
  async #whileAlive<Value>(work: () => Promise<Value>): Promise<Value> {
    if (this.#process.dead) return never()
    const inFlight = work()
    this.#inFlight.add(inFlight)
    try {
      return await inFlight
    } finally {
      this.#inFlight.delete(inFlight)
      if (this.#process.dead) await never()
    }
  }
}

function never(): Promise<never> {
  return new Promise(() => {})
}
