import type { SourceOffset } from '../../kit/index.ts'
import type { FileEntry, Transport } from '../../transports/index.ts'
import { type Progress, progressOf } from './progress.ts'
import { StableFile } from './stable-file.ts'

const WATCH_MS = 86_400_000
/** Each file costs a request, so the files take turns. */
const FILES_PER_POLL = 50

export interface MovedFile {
  readonly name: string
  readonly path: string
  readonly progress: Progress
  readonly movedMs: number
}

export const isMoved = ({ partition }: SourceOffset): boolean => 'movedFrom' in partition

export const isExpired = ({ movedMs }: MovedFile, nowMs: number): boolean => nowMs - movedMs >= WATCH_MS

/** With `after.read=delete`, a file has a hidden name in the directory for as long as it is watched. */
export const awaitsDeletion = ({ path }: MovedFile): boolean => /^\.[^/]*$/.test(path)

const partitionOf = ({ path, name }: MovedFile) => ({ file: path, movedFrom: name })

/**
 * The files that were moved in the last day, each of which has an offset. An upload that still has its file open
 * continues to write at the new path.
 */
export class MovedFiles {
  readonly #transport: Transport
  /** By path, with the file that has waited longest for its turn first. */
  readonly #files = new Map<string, MovedFile>()
  /** For each name, the last file whose end may have been cut. */
  readonly #cut = new Map<string, MovedFile>()

  constructor(transport: Transport, offsets: readonly SourceOffset[]) {
    this.#transport = transport
    const files = offsets.map((offset): MovedFile => {
      const [path, { movedMs = 0, ...progress }] = progressOf(offset)
      return { name: String(offset.partition['movedFrom']), path, progress, movedMs }
    })
    for (const file of files.sort((a, b) => a.movedMs - b.movedMs)) this.add(file)
  }

  add(file: MovedFile): SourceOffset {
    this.#files.set(file.path, file)
    if (file.progress.mayBeCut === 1) this.#cut.set(file.name, file)
    return { partition: partitionOf(file), offset: { ...file.progress, movedMs: file.movedMs } }
  }

  forget(file: MovedFile): SourceOffset {
    this.#files.delete(file.path)
    if (this.#cut.get(file.name) === file) this.#cut.delete(file.name)
    return { partition: partitionOf(file), offset: null }
  }

  /** Returns the files to look at now. Each file gets a last look before it is forgotten. */
  takeDue(nowMs: number): MovedFile[] {
    const due = [...this.#files.values()].filter((file, at) => at < FILES_PER_POLL || isExpired(file, nowMs))
    for (const file of due) {
      this.#files.delete(file.path)
      this.#files.set(file.path, file)
    }
    return due
  }

  async stateOf({ path, progress }: MovedFile): Promise<'same' | 'grown' | 'gone'> {
    const version = await this.#transport.stat(path)
    if (version?.size === progress.size) return 'same'
    if (version === undefined || version.size < progress.size) return 'gone'
    const file = new StableFile(this.#transport, { ...version, name: path })
    return progress.line === 0 || (await file.continues(progress)) ? 'grown' : 'gone'
  }

  /** Returns the moved file whose last line this new file completes. A sender that lost its connection starts again. */
  async completedBy(entry: FileEntry): Promise<MovedFile | undefined> {
    const moved = this.#cut.get(entry.name)
    if (moved === undefined || entry.size <= moved.progress.size) return undefined
    const file = new StableFile(this.#transport, entry)
    return (await file.extendsLine(moved.progress)) && (await file.continues(moved.progress)) ? moved : undefined
  }
}
