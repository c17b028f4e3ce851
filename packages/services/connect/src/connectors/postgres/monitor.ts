import { RecordError } from '@gregor/data'
import type { TaskContext } from '../../kit/index.ts'
import type { Database } from './catalog.ts'
import { abridged } from './publication.ts'
import { readSlot } from './slot.ts'
import { slotFigures, unmeasuredSlot } from './slot-figures.ts'
import { TableFormat, type TableShape } from './table-format.ts'

const REPORT_INTERVAL_MS = 5000

/** Reports the lag and the size of the slot, and which columns and rows the connector skips. */
export class Monitor {
  readonly #context: TaskContext
  readonly #database: Database
  readonly #skippedColumns = new Set<string>()
  #readUntilMs: number | undefined

  constructor(context: TaskContext, database: Database) {
    this.#context = context
    this.#database = database
  }

  /**
   * Polls the slot until `until` aborts. This runs independently of the reads, because the slot retains the most WAL
   * while the connector is blocked on writing.
   */
  async watchSlot(until: AbortSignal): Promise<void> {
    const { config, clock, report } = this.#context
    while (!until.aborted) {
      const figures = await readSlot(this.#database, config).then(
        (slot) => slotFigures(slot, this.#readUntilMs, clock.wallMs()),
        unmeasuredSlot
      )
      if (figures.slotLagBytes === 0) this.noteReadUntil(clock.wallMs())
      if (!until.aborted) report(figures)
      await this.#context.pause(REPORT_INTERVAL_MS, until)
    }
  }

  /** Everything that the database committed before this time has been written. */
  noteReadUntil(wallMs: number): void {
    this.#readUntilMs = Math.max(this.#readUntilMs ?? 0, wallMs)
  }

  formatOf(shape: TableShape): TableFormat {
    const format = new TableFormat(this.#context.config, shape)
    for (const name of format.skippedColumns) this.#skippedColumns.add(name)
    if (format.skippedColumns.length > 0) this.#context.report({ skippedColumns: abridged([...this.#skippedColumns]) })
    return format
  }

  /** If a row cannot be converted, treats it as a bad record and applies `errors.tolerance`. */
  reject(place: string, row: unknown, error: unknown): Promise<void> {
    if (!(error instanceof RecordError)) throw error
    return this.#context.reject({ place, bytes: Buffer.from(JSON.stringify(row)) }, error)
  }
}
