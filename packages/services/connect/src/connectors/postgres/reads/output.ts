import { RecordError } from '@gregor/data'
import type { Config, ConnectRecord, SourceBatch } from '../../../kit/index.ts'
import type { Tuple } from '../pgoutput.ts'
import type { Position } from '../position.ts'
import type { TableFormat } from '../table-format.ts'
import { layoutOf } from './layout.ts'
import type { Schedule } from './schedule.ts'

export interface FormattedTable {
  readonly oid: number
  readonly format: TableFormat
  /** Set for the changes of an outbox, which must not be skipped. */
  readonly isOutbox?: boolean
}

/** Ends the task before its position passes a change of an outbox. */
export const outboxError = (reason: string): RecordError =>
  new RecordError(`${reason} The connector waits at this change of an outbox table, so that no event is lost.`)

/** The records of a batch. It remembers their rows, in case one of the records is refused. */
export class Output {
  readonly records: ConnectRecord[] = []
  readonly #tables: FormattedTable[] = []
  readonly #rows: (Tuple | null)[] = []

  add(record: ConnectRecord, table: FormattedTable, row: Tuple | null): void {
    this.records.push(record)
    this.#tables.push(table)
    this.#rows.push(row)
  }

  originOf(record: ConnectRecord): { table: FormattedTable; row: Tuple | null } {
    const index = this.records.indexOf(record)
    return { table: this.#tables[index]!, row: this.#rows[index] ?? null }
  }
}

/** Returns the key by which a row can be read again, if it has one. */
export function suspectOf(config: Config, { format }: FormattedTable, row: Tuple | null): string[] | undefined {
  const { keyIndexes, project } = layoutOf(config, format.shape)
  const key = row ? keyIndexes.map((index) => project(row)[index]) : []
  return key.length > 0 && key.every((text) => typeof text === 'string') ? key : undefined
}

export const batchOf = (config: Config, output: Output, schedule: Schedule, position: Position): SourceBatch => ({
  records: output.records,
  offsets: schedule.takeOffsets(position),
  onRefused(record, reason) {
    const { table, row } = output.originOf(record)
    if (table.isOutbox) throw outboxError(reason)
    schedule.stop(table.oid, reason, suspectOf(config, table, row))
    return schedule.takeOffsets(position)
  }
})
