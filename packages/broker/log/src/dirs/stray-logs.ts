import { join } from 'node:path'
import type { FileSystem } from '@gregor/base'
import { lastOffsetOf } from '@gregor/protocol'
import { Coalesced } from '../concurrency.ts'
import { ignoreMissing } from '../errors.ts'
import { LOG_SUFFIX, offsetFileName, parseOffsetFileName, parseStrayDirectory } from '../layout.ts'
import { scanBatches } from '../segment/batch-scan.ts'
import type { StrayLog } from '../types.ts'

interface Known {
  readonly log: StrayLog
  /** The segments from which the offsets were read. */
  readonly segments: string | undefined
}

/**
 * The stray directories of a log dir that contain records. The directories are the only state, so they are reported
 * after a restart too, and until an operator removes them.
 */
export class StrayLogs {
  readonly #fileSystem: FileSystem
  readonly #dir: string
  readonly #known = new Map<string, Known>()
  readonly #refreshing = new Coalesced(async () => {
    // A directory that cannot be read is still reported.
    for (const [name, known] of this.#known) await this.#refresh(name, known).catch(() => undefined)
  })

  constructor(fileSystem: FileSystem, dir: string) {
    this.#fileSystem = fileSystem
    this.#dir = dir
  }

  get all(): StrayLog[] {
    return Array.from(this.#known.values(), ({ log }) => log)
  }

  /** Takes entries of the log dir, and ignores those that are not stray directories. */
  note(names: readonly string[]): void {
    const { size } = this.#known
    for (const name of names) {
      const partition = parseStrayDirectory(name)
      if (partition === undefined || this.#known.has(name)) continue
      this.#known.set(name, { log: { partition, path: join(this.#dir, name) }, segments: undefined })
    }
    if (this.#known.size > size) void this.refresh()
  }

  /** Reads the offsets of new directories, and forgets the directories that have no records any more. */
  refresh(): Promise<void> {
    return this.#refreshing.run()
  }

  async #refresh(name: string, { log, segments }: Known): Promise<void> {
    const names = (await ignoreMissing(this.#fileSystem.list(log.path))) ?? []
    const bases = names.flatMap((file) => parseOffsetFileName(file, LOG_SUFFIX) ?? [])
    if (bases.join() === segments) return
    for (const base of bases.toReversed()) {
      const last = await this.#lastOffsetIn(join(log.path, offsetFileName(base, LOG_SUFFIX)))
      if (last === undefined) continue
      this.#known.set(name, { log: { ...log, offsets: { first: bases[0]!, last } }, segments: bases.join() })
      return
    }
    this.#known.delete(name)
  }

  async #lastOffsetIn(path: string): Promise<number | undefined> {
    const file = await this.#fileSystem.open(path, 'read')
    let last: number | undefined
    const visit = (buffer: Buffer, at: number): boolean => {
      last = lastOffsetOf(buffer, at)
      return true
    }
    try {
      await scanBatches(file, { from: 0, to: await file.size(), visit, needsRecords: () => false })
    } finally {
      await file.close()
    }
    return last
  }
}
