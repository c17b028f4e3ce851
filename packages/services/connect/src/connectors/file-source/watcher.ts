import { asError, compilePattern, type Pattern } from '@gregor/base'
import { DataLossError, type SourceBatch, type SourceOffset } from '../../kit/index.ts'
import type { FileEntry } from '../../transports/index.ts'
import { awaitsDeletion, isExpired, isMoved, type MovedFile, MovedFiles } from './moved-files.ts'
import { isSameVersion, offsetOf, type Progress, progressOf } from './progress.ts'
import { QuietFiles, quietMsOf } from './quiet-files.ts'
import { type Reading, readFile, wholeFile } from './read-file.ts'
import { StableFile } from './stable-file.ts'

/** The temporary names that editors, browsers and transfer programs use while they are writing a file. */
const unfinishedName = /^\.|^~\$|\.(?:tmp|part|filepart|partial|crdownload)$/i
/**
 * The offset of a missing file is kept this long. A network share that is briefly unmounted lists no files, and without
 * the offsets, all files would be read again once the share is back.
 */
const FORGET_AFTER_MS = 600_000
const FILES_PER_COMMIT = 200
const NAMES_SHOWN = 5

/**
 * Lists a directory repeatedly, and reads the files that have stopped changing. Such a file may be an upload that has
 * paused. So until it is quiet, nothing is read that more bytes could change, and the file is not removed.
 */
export class Watcher {
  readonly #reading: Reading
  readonly #afterRead: string
  readonly #matches: Pattern
  /** The latest yielded position of each file. Files are removed only after all of these have been committed. */
  readonly #progress: Map<string, Progress>
  readonly #listed: QuietFiles
  readonly #moved: MovedFiles
  /** False if an upload cannot continue: the user has said so, or a footer has ended the file. */
  readonly #watchesMoved: boolean
  #missingSinceMs = new Map<string, number>()
  #cleanUpError: string | null = null

  constructor(reading: Reading, offsets: readonly SourceOffset[]) {
    const { config, clock } = reading.context
    this.#reading = reading
    this.#listed = new QuietFiles(clock, quietMsOf(config))
    this.#afterRead = config.string('after.read')
    this.#matches = compilePattern(config.string('file.pattern')) as Pattern
    const stored = offsets.filter(({ offset }) => offset !== null)
    this.#progress = new Map(stored.filter((offset) => !isMoved(offset)).map(progressOf))
    this.#moved = new MovedFiles(reading.transport, stored.filter(isMoved))
    this.#watchesMoved = quietMsOf(config) > 0 && config.string('format') !== 'parquet'
  }

  async *batches(): AsyncGenerator<SourceBatch> {
    const { context, transport } = this.#reading
    while (!context.stopping.aborted) {
      this.#cleanUpError = null
      yield* this.#watchMoved()
      const isWanted = (name: string): boolean => !unfinishedName.test(name) && this.#matches(name)
      const { files, skipped } = await transport.list((name) => this.#progress.has(name) || isWanted(name))
      this.#listed.list(files)
      const wanted = files.filter(({ name }) => isWanted(name))
      yield* this.#forgetMissing(new Set(skipped))
      yield* this.#cleanUp(wanted)
      this.#report(wanted, skipped)
      // Skip empty files, because an upload often starts by creating one.
      const ready = wanted.filter(
        (file) => file.size > 0 && this.#listed.isStable(file.name) && this.#stateOf(file) === 'reading'
      )
      const rank = ({ name }: FileEntry): number => (this.#progress.get(name)?.state === 'reading' ? 0 : 1)
      ready.sort((a, b) => rank(a) - rank(b) || a.modifiedMs - b.modifiedMs || (a.name < b.name ? -1 : 1))
      for (let at = 0; at < ready.length && !context.stopping.aborted; at += FILES_PER_COMMIT) {
        const isWaiting = yield* this.#read(ready.slice(at, at + FILES_PER_COMMIT))
        this.#report(wanted, skipped)
        if (isWaiting) break
      }
      await context.pause(context.config.number('poll.interval.ms'))
    }
  }

  #stateOf(file: FileEntry): Progress['state'] {
    const progress = this.#progress.get(file.name)
    return isSameVersion(progress, file) ? progress!.state : 'reading'
  }

  #isQuiet(file: FileEntry): boolean {
    const progress = this.#progress.get(file.name)
    return this.#listed.isQuiet(file.name) || (progress?.quiet === 1 && isSameVersion(progress, file))
  }

  #set(name: string, progress: Progress | undefined): SourceOffset {
    if (progress === undefined) this.#progress.delete(name)
    else this.#progress.set(name, progress)
    return offsetOf(name, progress)
  }

  /** Returns true if a file has to become quiet first. The later files then wait too, so that they keep their order. */
  async *#read(files: readonly FileEntry[]): AsyncGenerator<SourceBatch, boolean> {
    const { stopping } = this.#reading.context
    let count = 0
    for (const file of files) {
      if (stopping.aborted || !(yield* this.#readFile(file))) break
      count++
    }
    if (stopping.aborted) return true
    if (count > 0) yield* this.#commit([])
    yield* this.#cleanUp(files.slice(0, count))
    return count < files.length
  }

  /** Returns false if the rest of the file can be read only when it is quiet. */
  async *#readFile(file: FileEntry): AsyncGenerator<SourceBatch, boolean> {
    const { name } = file
    const mayGrow = !this.#isQuiet(file)
    if (mayGrow && this.#listed.isCut(name)) return false
    const cut = this.#progress.has(name) ? undefined : await this.#moved.completedBy(file)
    if (cut !== undefined) {
      yield* this.#commit([this.#set(name, cut.progress), this.#moved.forget(cut)])
      if (awaitsDeletion(cut)) await this.#reading.transport.remove(cut.path)
    }
    for await (const step of readFile(this.#reading, file, this.#progress.get(name), mayGrow)) {
      if (step === 'cut') {
        this.#listed.noteCut(name)
        return false
      }
      yield { records: step.records, offsets: [this.#set(name, step.progress)] }
    }
    return true
  }

  /** Returns a file to the directory if its upload has continued after it was moved. */
  async *#watchMoved(): AsyncGenerator<SourceBatch> {
    const { context, transport } = this.#reading
    const nowMs = context.clock.wallMs()
    const offsets: SourceOffset[] = []
    for (const moved of this.#moved.takeDue(nowMs)) {
      if (context.stopping.aborted) break
      const { name, path, progress } = moved
      const state = await this.#moved.stateOf(moved)
      if (state === 'grown') {
        if (this.#progress.has(name) || (await transport.stat(name)) !== undefined) {
          this.#cleanUpError = `${path} has grown since it was read. Its rest is read once there is no other ${name}.`
          continue
        }
        // Without its position, the file would be read from its start.
        yield* this.#commit([this.#set(name, progress)])
        if (context.stopping.aborted) break
        const isBack = await transport.rename(path, name)
        yield { records: [], offsets: [isBack ? this.#moved.forget(moved) : this.#set(name, undefined)] }
      } else if (state === 'gone' || isExpired(moved, nowMs)) {
        try {
          if (state === 'same' && awaitsDeletion(moved)) await transport.remove(path)
          offsets.push(this.#moved.forget(moved))
        } catch (error) {
          this.#noteUnremoved(path, error)
        }
      }
    }
    if (offsets.length > 0) yield { records: [], offsets }
  }

  /** Waits until these offsets and all earlier batches are committed, or the task stops. */
  async *#commit(offsets: readonly SourceOffset[]): AsyncGenerator<SourceBatch> {
    const { stopping } = this.#reading.context
    let wake!: () => void
    const committed = new Promise<void>((resolve) => (wake = resolve))
    stopping.addEventListener('abort', wake)
    try {
      yield { records: [], offsets, onCommitted: wake }
      if (!stopping.aborted) await committed
    } finally {
      stopping.removeEventListener('abort', wake)
    }
  }

  /**
   * If a file cannot be removed, its position is kept so that it is not read again. The removal is retried after the
   * next listing.
   */
  async *#cleanUp(files: readonly FileEntry[]): AsyncGenerator<SourceBatch> {
    const { context, transport } = this.#reading
    const offsets: SourceOffset[] = []
    const onError = async (file: FileEntry, error: unknown): Promise<void> => {
      this.#noteUnremoved(file.name, error)
      // Fail fast if the server is down. Otherwise, each remaining file would wait for the timeout.
      await transport.stat(file.name)
      offsets.push(...(await this.#noteContent(file)))
    }
    const leaving = new Map<FileEntry, MovedFile | undefined>()
    for (const file of files.filter((other) => this.#stateOf(other) === 'done')) {
      if (context.stopping.aborted) break
      if (this.#afterRead === 'leave' || !this.#isQuiet(file)) offsets.push(...(await this.#noteContent(file)))
      else
        await this.#moveOf(file).then(
          (move) => leaving.set(file, move),
          (error: unknown) => onError(file, error)
        )
    }
    // A task that fails right after a move must not leave the file unwatched.
    if (this.#watchesMoved && leaving.size > 0)
      yield* this.#commit(Array.from(leaving.values(), (move) => this.#moved.add(move!)))
    for (const [file, move] of leaving) {
      if (context.stopping.aborted) break
      const { name } = file
      try {
        if (isSameVersion(await transport.stat(name), file)) {
          if (move === undefined) await transport.remove(name)
          else if (!(await transport.rename(name, move.path))) throw new Error(`${move.path} exists.`)
          this.#listed.remove(name)
          offsets.push(this.#set(name, undefined))
        }
      } catch (error) {
        await onError(file, error)
      }
      // A move may have succeeded even though its answer was lost.
      if (this.#watchesMoved && this.#listed.has(name) && (await transport.stat(name)) !== undefined)
        offsets.push(this.#moved.forget(move!))
    }
    if (offsets.length > 0) yield { records: [], offsets }
  }

  #noteUnremoved(path: string, error: unknown): void {
    this.#cleanUpError = `${path} was read, but cannot be removed: ${asError(error).message}`
  }

  /**
   * Stores the checksum of a finished Parquet file that stays in the directory. Other files already have a checksum in
   * their position. If the read fails, it is retried after the next listing.
   */
  async #noteContent(entry: FileEntry): Promise<SourceOffset[]> {
    const progress = this.#progress.get(entry.name)!
    if (progress.line === 0 || (progress.checksum ?? progress.blockChecksum ?? progress.fileChecksum) !== undefined)
      return []
    const file = new StableFile(this.#reading.transport, entry)
    try {
      const fileChecksum = await file.checksum()
      await file.check()
      return [this.#set(entry.name, { ...progress, fileChecksum })]
    } catch {
      return []
    }
  }

  /** Returns undefined if the file can be deleted at once. If its name is taken, a timestamp is added to the name. */
  async #moveOf({ name }: FileEntry): Promise<MovedFile | undefined> {
    const { context, transport } = this.#reading
    const movedMs = Math.floor(context.clock.wallMs())
    const to = (path: string): MovedFile => ({ name, path, progress: this.#progress.get(name)!, movedMs })
    if (this.#afterRead === 'delete') return this.#watchesMoved ? to(`.${name}.${movedMs}.read`) : undefined
    const directory = context.config.string('move.directory')
    const isTaken = (await transport.stat(`${directory}/${name}`)) !== undefined
    return to(`${directory}/${isTaken ? name.replace(/(?:\.[^.]*)?$/, (end) => `.${movedMs}${end}`) : name}`)
  }

  async *#forgetMissing(skipped: ReadonlySet<string>): AsyncGenerator<SourceBatch> {
    const { context } = this.#reading
    const nowMs = context.clock.monotonicMs()
    const earlier = this.#missingSinceMs
    this.#missingSinceMs = new Map()
    for (const [name, { state, line }] of this.#progress) {
      if (this.#listed.has(name) || skipped.has(name)) continue
      const sinceMs = earlier.get(name) ?? nowMs
      this.#missingSinceMs.set(name, sinceMs)
      if (state === 'reading' && line > 0) {
        // A program that replaces a file may delete it first.
        if (!earlier.has(name)) continue
        await context.reject(
          wholeFile(name),
          new DataLossError(
            `The file disappeared after its first ${line} lines had been read. Put it back, or stop the connector and remove the offset of that file to continue without the rest.`
          )
        )
      } else if (this.#afterRead === 'leave' && nowMs - sinceMs < FORGET_AFTER_MS) continue
      yield { records: [], offsets: [this.#set(name, undefined)] }
    }
  }

  #report(files: readonly FileEntry[], skipped: readonly string[]): void {
    const shown = (names: readonly string[]): string | null =>
      names.length === 0
        ? null
        : `${JSON.stringify(names.slice(0, NAMES_SHOWN)).slice(1, -1)}${names.length > NAMES_SHOWN ? ` and ${names.length - NAMES_SHOWN} more` : ''}`
    const present = files.filter(({ name }) => this.#listed.has(name))
    const namesIn = (state: Progress['state']): string[] =>
      present.filter((file) => this.#stateOf(file) === state).map(({ name }) => name)
    this.#reading.context.report({
      waitingFiles: namesIn('reading').length,
      unreadableFiles: shown(namesIn('failed')),
      skippedFiles: shown(skipped),
      cleanUpError: this.#cleanUpError
    })
  }
}
