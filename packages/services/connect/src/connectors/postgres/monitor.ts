import { RecordError } from '@gregor/data'
import type { TaskContext } from '../../kit/index.ts'
import type { Database } from './catalog.ts'
import { abridged } from './publication.ts'
import { readSlot } from './slot.ts'
import { TableFormat, type TableShape } from './table-format.ts'

const REPORT_INTERVAL_MS = 5000

/** Reports how much WAL the slot retains, and which columns and rows the connector skips. */
export class Monitor {
  readonly #context: TaskContext
  readonly #database: Database
  readonly #skippedColumns = new Set<string>()

  constructor(context: TaskContext, database: Database) {
    this.#context = context
    this.#database = database
  }

  /**
   * Polls the slot until `until` aborts. This runs independently of the reads, because the slot retains the most WAL
   * while the connector is blocked on writing.
   */
  async watchSlot(until: AbortSignal): Promise<void> {
    while (!until.aborted) {
      const slot = await readSlot(this.#database, this.#context.config).catch(() => undefined)
      if (!until.aborted) this.#context.report({ slotRetainedBytes: slot?.retainedBytes ?? null })
      await this.#context.pause(REPORT_INTERVAL_MS, until)
    }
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
