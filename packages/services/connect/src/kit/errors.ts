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
}
