import type { Transport } from '../../transports/index.ts'
import type { Progress } from './progress.ts'
import { StableFile } from './stable-file.ts'

const WATCH_MS = 3_600_000
/** Each file costs a request at each poll. */
const FILES_MAX = 20

interface MovedFile {
  readonly name: string
  readonly path: string
  readonly progress: Progress
  readonly movedMs: number
}

/** The files that were moved last. An upload that still has its file open continues to write at the new path. */
export class MovedFiles {
  readonly #files = new Set<MovedFile>()

  add(file: MovedFile): void {
    this.#files.add(file)
    if (this.#files.size > FILES_MAX) this.#files.delete(this.#files.values().next().value!)
  }

  /** Yields the files that have grown, and forgets them. */
  async *grown(transport: Transport, nowMs: number): AsyncGenerator<MovedFile> {
    for (const moved of this.#files) {
      const { path, progress, movedMs } = moved
      const version = nowMs - movedMs < WATCH_MS ? await transport.stat(path) : undefined
      if (version?.size === progress.size) continue
      this.#files.delete(moved)
      if (version === undefined || version.size < progress.size) continue
      if (progress.line === 0 || (await new StableFile(transport, { ...version, name: path }).continues(progress)))
        yield moved
    }
  }
}
