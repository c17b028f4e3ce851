import { dirname } from 'node:path'
import { entryFile } from '@gregor/base'
import type { DirectorySurvey, SurveyedDirectory } from '@gregor/log'
import { WorkerThread } from './worker-thread.ts'

/** For each file: its name, size and modification time, and the number of leading bytes that were read. */
export type SurveyedNames = readonly (readonly [string, number, number, number])[]

/** `heads` contains the leading bytes of all files, concatenated. */
export interface SurveyReply {
  readonly found: readonly (SurveyedNames | undefined)[]
  readonly heads: Uint8Array
}

const IDLE_MS = 1000

/** Reads partition directories, using one worker thread per log directory. */
export class SurveyThreads implements DirectorySurvey {
  readonly logsMin = 100
  readonly #entry: URL
  readonly #threads = new Map<string, WorkerThread<readonly string[], SurveyReply>>()

  constructor(entry = entryFile(import.meta.url, 'survey-worker')) {
    this.#entry = entry
  }

  readonly read: DirectorySurvey['read'] = async (directories) => {
    const { found, heads } = await this.#threadOf(dirname(directories[0]!)).ask(directories, [])
    let at = 0
    const take = (length: number): Uint8Array => heads.subarray(at, (at += length))
    return found.map((names) => names && directoryOf(names, take))
  }

  async close(): Promise<void> {
    await Promise.all(Array.from(this.#threads.values(), (thread) => thread.close()))
  }

  #threadOf(dir: string): WorkerThread<readonly string[], SurveyReply> {
    const thread = this.#threads.get(dir) ?? new WorkerThread<readonly string[], SurveyReply>(this.#entry, IDLE_MS)
    this.#threads.set(dir, thread)
    return thread
  }
}

function directoryOf(names: SurveyedNames, take: (length: number) => Uint8Array): SurveyedDirectory {
  return new Map(names.map(([name, size, modifiedMs, length]) => [name, { size, modifiedMs, head: take(length) }]))
}
