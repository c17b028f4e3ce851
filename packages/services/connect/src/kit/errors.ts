import { RecordError } from '@gregor/data'

/** Data that the connector had not read is gone. The message says what was lost and how to continue. */
export class DataLossError extends Error {
  override readonly name = 'DataLossError'
}

/**
 * One table cannot be read or written, through no fault of a record, while other tables may work. The message names the
 * table, the cause and what to do. `errors.tolerance` does not apply.
 */
export class TableError extends Error {
  override readonly name = 'TableError'
  /** Set for a cause that usually goes away by itself, such as a lock. */
  readonly isBrief: boolean

  constructor(message: string, options?: ErrorOptions & { readonly isBrief?: boolean }) {
    super(message, options)
    this.isBrief = options?.isBrief ?? false
  }
}

/** A record breaks a constraint, but it may only have come before another record, such as that of its parent row. */
export class OrderError extends RecordError {
  /** Set if the record is known to be right, so that it never becomes a dead letter. */
  isAwaited = false
}
