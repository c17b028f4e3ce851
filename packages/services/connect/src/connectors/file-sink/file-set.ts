import { entryOf } from '@gregor/base'
import { type FileFormat, type FormatSettings, openFormat, type Row } from '../../formats/write/index.ts'
import type { SinkRecord } from '../../kit/index.ts'
import type { Layout } from './layout.ts'
import { OpenFile, signatureOf } from './open-file.ts'
import type { Spool } from './ports.ts'
import { fileFinder, type Plan, type PlannedFile } from './progress.ts'
import type { SinkSettings } from './settings.ts'

/** These two limits keep a plan well below the size limit of a record in the state topic. */
const FILES_MAX = 1000
const RUNS_MAX = 200_000

/** The files that hold one range of a partition's offsets. They are closed together. */
export interface FileSet {
  readonly first: number
  readonly files: ReadonlyMap<string, OpenFile>
  readonly gaps: readonly number[]
  readonly sizeBytes: number
  readonly formatSettings: FormatSettings
  readonly format: FileFormat
  /** Set if a previous task has already committed a plan for these files. */
  readonly plan?: Plan
}

export interface FileSetParts {
  readonly settings: SinkSettings
  readonly format: FileFormat
  readonly layout: Layout
  readonly spool: Spool
}

/** A record that has passed every check, so that adding it cannot fail. */
export interface PreparedRecord {
  readonly record: SinkRecord
  readonly row: Row
  readonly directory: string
  readonly timeMs: number
}

/** A file set that grows until it reaches a limit. */
export class GrowingSet implements FileSet {
  readonly first: number
  readonly files = new Map<string, OpenFile>()
  readonly formatSettings: FormatSettings
  readonly format: FileFormat
  /** The monotonic time at which the files are closed even if no further record arrives. */
  readonly deadlineMs: number
  sizeBytes = 0
  isFull = false
  readonly #parts: FileSetParts
  #firstTimeMs = NaN
  #records = 0
  #runs = 0
  #last: OpenFile | undefined
  #next: number
  readonly #gaps: number[] = []

  constructor(parts: FileSetParts, first: number, deadlineMs: number) {
    this.#parts = parts
    this.first = this.#next = first
    this.deadlineMs = deadlineMs
    this.formatSettings = parts.settings.format
    this.format = parts.format
  }

  /** Offsets after the last record can be part of the set's range too. */
  get gaps(): readonly number[] {
    return [...this.#gaps, this.#next]
  }

  /** Whether a record with this time belongs to the next set. */
  endsBefore(timeMs: number): boolean {
    return timeMs - this.#firstTimeMs >= this.#parts.settings.limits.spanMs
  }

  add({ record, row, directory, timeMs }: PreparedRecord): OpenFile {
    const { settings, layout, spool } = this.#parts
    const key = settings.separatesSchemas ? `${directory}\n${signatureOf(row.schema)}` : directory
    const file = entryOf(this.files, key, () => new OpenFile(`${directory}/${layout.fileNameOf(record)}`, spool))
    const { offset } = record.origin
    const followsGap = offset > this.#next
    if (followsGap) this.#gaps.push(this.#next)
    this.#next = offset + 1
    const startsRun = followsGap || file !== this.#last
    if (startsRun) this.#runs++
    this.#last = file
    if (Number.isNaN(this.#firstTimeMs)) this.#firstTimeMs = timeMs
    this.sizeBytes += file.add(row, startsRun ? offset : undefined)
    this.isFull =
      ++this.#records >= settings.limits.records ||
      file.sizeBytes >= settings.limits.fileBytes ||
      this.files.size >= FILES_MAX ||
      this.#runs + this.#gaps.length >= RUNS_MAX
    return file
  }
}

/** Rebuilds the files that a previous task planned but did not write, from records that are consumed again. */
export class PlannedSet implements FileSet {
  readonly first: number
  readonly plan: Plan
  readonly gaps: readonly number[]
  readonly files = new Map<string, OpenFile>()
  readonly formatSettings: FormatSettings
  readonly format: FileFormat
  sizeBytes = 0
  readonly #missing: ReadonlySet<PlannedFile>
  readonly #spool: Spool
  readonly #fileOf: (offset: number) => PlannedFile | undefined

  constructor(first: number, plan: Plan, missing: ReadonlySet<PlannedFile>, spool: Spool) {
    this.first = first
    this.plan = plan
    this.gaps = plan.gaps ?? []
    this.formatSettings = plan.format
    this.format = openFormat(plan.format)
    this.#missing = missing
    this.#spool = spool
    this.#fileOf = fileFinder(plan)
  }

  /**
   * Whether a previous task has already handled this offset, either by writing its file or by excluding the offset from
   * the plan.
   */
  isDone(offset: number): boolean {
    if (offset >= this.plan.end) return false
    const planned = this.#fileOf(offset)
    return planned === undefined || !this.#missing.has(planned)
  }

  add({ record, row }: PreparedRecord): OpenFile {
    const planned = this.#fileOf(record.origin.offset)!
    const file = entryOf(this.files, planned.path, () => new OpenFile(planned.path, this.#spool))
    this.sizeBytes += file.add(row)
    return file
  }
}
