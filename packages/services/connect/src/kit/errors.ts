/** Data that the connector had not read is gone. The message says what was lost and how to continue. */
export class DataLossError extends Error {
  override readonly name = 'DataLossError'
}
