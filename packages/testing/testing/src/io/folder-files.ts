import { rmSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { FileHandle, FileSystem } from '@gregor/base'
import { nodeFileSystem, wrapFileSystem } from '@gregor/log'
import type { SimDisk, SimProcess } from '@gregor/simulator/world'

/** A folder for the logs of a cluster, removed at the latest when this process ends. */
export interface TemporaryFolder {
  readonly path: string
  remove(): Promise<void>
}

export async function makeTemporaryFolder(): Promise<TemporaryFolder> {
  const path = await mkdtemp(join(tmpdir(), 'gregor-testing-'))
  const removeNow = (): void => rmSync(path, { recursive: true, force: true })
  process.once('exit', removeNow)
  return {
    path,
    remove: async () => {
      await rm(path, { recursive: true, force: true })
      process.off('exit', removeNow)
    }
  }
}

/** The files of this host as one process of a broker sees them. */
export class FolderFiles {
  readonly fileSystem: FileSystem
  readonly #process: SimProcess
  readonly #open = new Set<FileHandle>()
  readonly #underway = new Set<Promise<unknown>>()

  /** `disk` says what is wrong with them. */
  constructor(process: SimProcess, disk: SimDisk) {
    this.#process = process
    const files = { ...nodeFileSystem, open: this.#openFile }
    this.fileSystem = wrapFileSystem(files, async (operation, work) => {
      await disk.before(process, operation)
      return this.#whileAlive(work)
    })
  }

  /** The process has ended: closes what it had open, once everything that it had begun is done. */
  async close(): Promise<void> {
    await Promise.allSettled(this.#underway)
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

  /** A dead process begins nothing, and never learns what became of what it had begun. */
  async #whileAlive<Value>(work: () => Promise<Value>): Promise<Value> {
    if (this.#process.dead) return never()
    const underway = work()
    this.#underway.add(underway)
    try {
      return await underway
    } finally {
      this.#underway.delete(underway)
      if (this.#process.dead) await never()
    }
  }
}

function never(): Promise<never> {
  return new Promise(() => {})
}
