/**
 * Thrown if a record can never be processed because of its content, for example a value that violates a constraint. Any
 * other error is treated as a failure of the target: the task restarts, and no record goes to the dead letter topic.
 */
export class RecordError extends Error {
  override readonly name = 'RecordError'
}

/** Data that the connector had not read is gone. The message says what was lost and how to continue. */
export class DataLossError extends Error {
  override readonly name = 'DataLossError'
}
