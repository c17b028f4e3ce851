import { randomUUID } from 'node:crypto'
import { mkdir, rm, statfs } from 'node:fs/promises'
import { join } from 'node:path'
import type { Logger } from '@gregor/base'

export interface SpillDirectory {
  readonly path: string
  readonly freeBytes: number
}

/** Hands out a directory for the temporary files of each query. DuckDB creates it only if the query spills. */
export class SpillDirectories {
  readonly #root: string
  readonly #logger: Logger
  readonly #prepared: Promise<unknown>

  constructor(cacheDirectory: string, logger: Logger) {
    this.#root = join(cacheDirectory, 'sql')
    this.#logger = logger
    // Remove any directories that were left behind if the broker was killed.
    this.#prepared = this.remove(this.#root)
  }

  async next(): Promise<SpillDirectory> {
    await this.#prepared
    // Queries that do not spill still work if the disk is full.
    await mkdir(this.#root, { recursive: true, mode: 0o700 }).catch(() => {})
    const { bavail, bsize } = await statfs(this.#root).catch(() => ({ bavail: 0, bsize: 0 }))
    return { path: join(this.#root, randomUUID()), freeBytes: bavail * bsize }
  }

  async remove(directory: string): Promise<void> {
    await rm(directory, { recursive: true, force: true, maxRetries: 3 }).catch((error: unknown) =>
      this.#logger.warn({ directory, error }, 'Cannot remove the temporary files of an SQL query')
    )
  }
}
